import { dayTime } from '../../model/basics/clock.ts';
import { formatInteger, formatValue } from '../../model/basics/format.ts';
import { hasNoQuota } from '../../model/basics/reading.ts';
import { withSeveritySign } from '../../model/basics/severity-words.ts';
import { hostMetrics } from '../../model/metrics/registry/host.ts';
import { type MetricId, registry } from '../../model/metrics/registry.ts';
import { type Access, refusesStatus } from '../../model/sample/access.ts';
import { alarmName, noMember } from '../../model/sample/alarms.ts';
import type { MetricsSample } from '../../model/sample/sample.ts';
import { controlPlaneLines } from '../../model/view/control-plane.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Look, PaneContext } from '../pane.ts';
import { duration, unknownWords } from '../widgets/figure.ts';
import { foreign } from '../widgets/row.ts';
import type { Field } from './fields.ts';

export function stateFields(member: MemberView, view: ClusterView, look: Look): Field[] {
  const alarms = view.alarms.filter(({ memberId }) => [member.id, noMember].includes(memberId)).map(alarmName);
  return [
    ['state', `${member.health}${member.trouble ? `: ${foreign(member.trouble, look)}` : ''}`],
    ['role', member.role],
    ...nodeFields(member, view, look),
    ['alarms', alarms.join(', ') || (member.sample.status ? 'none' : 'unknown')],
  ];
}

export function identityFields(member: MemberView, view: ClusterView, look: Look): Field[] {
  const { sample } = member;
  return [
    ['id', `${foreign(member.id, look)}${view.clusterId ? ` in cluster ${foreign(view.clusterId, look)}` : ''}`],
    [
      'version',
      `${foreign(member.version, look)}${sample.status?.storageVersion ? ` (storage ${foreign(sample.status.storageVersion, look)})` : ''}`,
    ],
    ['client URLs', list(sample.clientUrls, look)],
    ['peer URLs', list(sample.peerUrls, look)],
    ['Status errors', sample.status ? list(sample.status.errors, look) || 'none' : ''],
  ];
}

function nodeFields({ sample: { node, nodeProblem } }: MemberView, { at }: ClusterView, look: Look): Field[] {
  if (node === undefined) return nodeProblem === undefined ? [] : [['node', foreign(nodeProblem, look)]];
  const { name, cordoned, ready, kubeletAt } = node;
  const said = [
    foreign(name, look),
    cordoned && 'cordoned',
    ready !== undefined && (ready ? 'ready' : 'not ready'),
    kubeletAt !== undefined && `kubelet last seen ${duration(Math.max(0, at - kubeletAt) / 1000)} ago`,
  ];
  return [['node', said.filter(Boolean).join(', ')]];
}

/** How it was reached, where its metrics came from, and what was tried in vain. */
export function accessFields(member: MemberView, { look, now }: PaneContext): Field[] {
  const { sample } = member;
  const { metrics, statusError, metricsError, linearizable, servingCertNotAfter } = sample;
  const status = sample.status
    ? `responded in ${formatValue(sample.status.rttSeconds, 'seconds')}`
    : errorText(statusError, look);
  const read =
    linearizable === undefined
      ? 'not queried'
      : linearizable.seconds === undefined
        ? errorText(linearizable.error, look)
        : formatValue(linearizable.seconds, 'seconds');
  const age = linearizable === undefined ? '' : `, ${duration((now - linearizable.at) / 1000)} ago`;
  return [
    ['access', accessText(member)],
    ['endpoint', foreign(sample.endpoint, look)],
    ['Status', status],
    ['linearizable read', `${read}${age}`],
    [
      'metrics from',
      metrics
        ? `${metricsFrom(metrics, member.relayAgeSeconds, look)}  ${formatValue(metrics.bytes, 'bytes')} in ${formatValue(metrics.seconds, 'seconds')}`
        : ['nowhere', errorText(metricsError, look)].filter(Boolean).join(': '),
    ],
    ['last response', member.ageSeconds === undefined ? 'never' : `${duration(member.ageSeconds)} ago`],
    ['serving certificate', certificateWords(servingCertNotAfter, now)],
  ];
}

export function raftFields(member: MemberView, look: Look): Field[] {
  const status = member.sample.status;
  const index = status
    ? `${formatInteger(status.raftIndex)}  applied ${formatInteger(status.appliedIndex)}  term ${status.term}`
    : '';
  return [
    ['raft index', index],
    ['revision', status ? formatInteger(status.revision) : ''],
    ['leader id', foreign(status?.leaderId, look)],
    ...metricFields(member, [
      'raftIndexLag',
      'applyBacklog',
      'dbSizeBytes',
      'dbInUseBytes',
      'quotaBytes',
      'quotaUsedRatio',
    ]),
  ];
}

export function processFields(member: MemberView, { now }: PaneContext): Field[] {
  const uptime =
    member.startedAt === undefined ? member.readings.uptimeSeconds?.value : (now - member.startedAt) / 1000;
  const since = member.startedAt === undefined ? '' : ` since ${dayTime(member.startedAt)}`;
  return [
    ['uptime', uptime === undefined ? '' : `${duration(uptime)}${since}`],
    ...metricFields(member, ['cpuCores', 'residentBytes', 'openFdsRatio']),
  ];
}

const hostMetricIds = Object.keys(hostMetrics) as readonly MetricId[];

/** What is known of its host; one line where nothing is. */
export function hostFields(member: MemberView, look: Look): Field[] {
  const { host } = member.sample;
  if (host === undefined) return [['not read', 'needs etcdoc on that host']];
  const daemon = host.from && `the etcdoc daemon at ${foreign(URL.parse(host.from)?.host ?? host.from, look)}`;
  const known = hostMetricIds.filter((id) => member.readings[id].value !== undefined);
  return [['read', daemon ? `by ${daemon}` : 'here'], ...metricFields(member, known)];
}

/** API servers, scheduler and controller manager of the cluster; none where etcd has no such leases. */
export const controlPlaneFields = ({ controlPlane, at }: ClusterView, look: Look): Field[] =>
  controlPlaneLines(controlPlane, at).map(([title, text]) => [title, foreign(text, look)]);

function metricFields(member: MemberView, metrics: readonly MetricId[]): Field[] {
  return metrics.map((id) => {
    const reading = member.readings[id];
    const { title, unit } = registry[id];
    if (reading?.value === undefined || !Number.isFinite(reading.value)) {
      const why = unknownWords(reading?.unknown);
      if (why !== undefined && hasNoQuota(reading)) return [title, why];
      return [title, why ? `- (${why})` : '-'];
    }
    const text = unit === 'cores' ? `${(reading.value * 100).toFixed(1)}%` : formatValue(reading.value, unit);
    return [title, withSeveritySign(text, reading.level)];
  });
}

const accessWords: Readonly<Record<Access, string>> = {
  full: 'full: gRPC and metrics',
  'api-only': 'api-only: gRPC is reachable, metrics are not',
  'metrics-only': 'metrics-only: metrics are reachable, gRPC is not',
  down: 'down: gRPC and metrics are unreachable',
};

function accessText({ access, sample }: MemberView): string {
  if (refusesStatus(sample)) return `${access}: gRPC is reachable but rejects this user`;
  return sample.metrics?.relay && access === 'full' ? relayed : accessWords[access];
}

const relayed = 'full: gRPC, and metrics from the etcdoc daemon on its host';

/** The page itself, or the daemon that gave it on, how old it is then, and where the daemon read it. */
function metricsFrom({ from, relay }: MetricsSample, ageSeconds: number | undefined, look: Look): string {
  if (relay === undefined) return foreign(from, look);
  const daemon = `the etcdoc daemon at ${foreign(URL.parse(from)?.host ?? from, look)}, ${duration(ageSeconds)} old`;
  return `${daemon}; it scrapes ${foreign(relay.from, look)} every ${duration(relay.everySeconds)}`;
}

function certificateWords(notAfter: number | undefined, now: number): string {
  if (notAfter === undefined) return 'not seen';
  const left = (notAfter - now) / 1000;
  return `${left > 0 ? `expires in ${duration(left)}` : `EXPIRED ${duration(-left)} ago`}, ${dayTime(notAfter)}`;
}

function errorText(error: { readonly kind: string; readonly text: string } | undefined, look: Look): string {
  return error ? `${error.kind}: ${foreign(error.text, look)}` : '';
}

function list(texts: readonly string[], look: Look): string {
  return texts.map((text) => foreign(text, look)).join('  ');
}
