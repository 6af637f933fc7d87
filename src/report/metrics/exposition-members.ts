import { ownMetricIds, readingOf } from '../../model/metrics/own-metrics.ts';
import { type MetricId, metricIds, registry } from '../../model/metrics/registry.ts';
import { labelOf, lacksAddress, seesLeader } from '../../model/sample/access.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { type Family, gaugeFamily, states } from './exposition-family.ts';
import { metricName } from './exposition-names.ts';

/** The two labels of every series about a member; names are not unique, ids are. */
const memberLabels = ({ sample, id }: MemberView) => ({ member: labelOf(sample), member_id: id });

/** Whether each member answered; also for members that have no other series because they do not. */
export function upFamily(view: ClusterView, silent: boolean): Family {
  return gaugeFamily(
    'etcdoc_up',
    'Whether the member responded to the last poll, over gRPC or with its metrics.',
    view.members.map((member) => [
      memberLabels(member),
      lacksAddress(member.sample) && !silent ? undefined : !silent && member.access !== 'down',
    ]),
  );
}

/** Every metric of the registry and what else is known of each member that answers. */
export function memberFamilies(view: ClusterView): readonly Family[] {
  // A member that does not answer has no numbers: old ones would look current.
  const answering = view.members.filter(({ access }) => access !== 'down');
  const each = (name: string, help: string, value: (member: MemberView) => number | boolean | undefined) =>
    gaugeFamily(
      name,
      help,
      answering.map((member) => [memberLabels(member), value(member)]),
    );
  return [
    ...metricIds.map((id) => each(metricName(id), helpOf(id), ({ readings }) => readings[id].value)),
    gaugeFamily(
      'etcdoc_own_metric',
      'The metrics defined in the config file, each in its base unit.',
      ownMetricIds(view).flatMap((id) =>
        answering.map((member) => [{ ...memberLabels(member), metric: id }, readingOf(member, id).value] as const),
      ),
    ),
    pairs(view, answering),
    each('etcdoc_is_leader', 'Whether the member is the leader.', ({ role }) => role === 'leader'),
    each('etcdoc_sees_leader', 'Whether the member sees a leader.', ({ sample }) => seesLeader(sample)),
    each('etcdoc_is_learner', 'Whether the member is a learner.', ({ role }) => role === 'learner'),
    each(
      'etcdoc_serving_certificate_not_after_timestamp_seconds',
      "Expiry time of the member's serving certificate.",
      ({ sample }) => (sample.servingCertNotAfter === undefined ? undefined : sample.servingCertNotAfter / 1000),
    ),
    each(
      'etcdoc_scrape_duration_seconds',
      "Duration of the last scrape of the member's metrics.",
      ({ sample }) => sample.metrics?.seconds,
    ),
    each('etcdoc_scrape_bytes', "Size of the member's metrics page.", ({ sample }) => sample.metrics?.bytes),
    gaugeFamily(
      'etcdoc_member_info',
      'Version and endpoint of the member; always 1.',
      answering.map((member) => [
        { ...memberLabels(member), version: member.version ?? '', endpoint: member.sample.endpoint },
        1,
      ]),
    ),
    gaugeFamily(
      'etcdoc_member_access',
      'What is reachable: gRPC and metrics (full), one of the two, or nothing (down).',
      view.members.flatMap((member) =>
        states('access', ['full', 'api-only', 'metrics-only', 'down'], member.access, memberLabels(member)),
      ),
    ),
    gaugeFamily(
      'etcdoc_member_level',
      "The member's worst severity level.",
      view.members.flatMap((member) =>
        states('level', ['ok', 'warning', 'critical', 'unknown'], member.level, memberLabels(member)),
      ),
    ),
  ];
}

function pairs(view: ClusterView, answering: readonly MemberView[]): Family {
  return gaugeFamily(
    'etcdoc_peer_pair_rtt_p99_seconds',
    'Round-trip time from one member to another, as measured by the first.',
    answering.flatMap((from) =>
      view.members.flatMap((to) => {
        const value = view.rtt[from.id]?.[to.id]?.value;
        return [[{ ...memberLabels(from), peer: labelOf(to.sample), peer_id: to.id }, value] as const];
      }),
    ),
  );
}

function helpOf(id: MetricId): string {
  const { title, help, needs, sinceVersion } = registry[id];
  const since = sinceVersion === undefined ? '' : ` Needs etcd ${sinceVersion} or later.`;
  return `${title}: ${help}${needs === undefined || help.includes(needs) ? '' : ` Needs ${needs}.`}${since}`;
}
