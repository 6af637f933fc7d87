import { parseUrlHost } from '../../../util/address.ts';
import { joinNames, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { formatTargetNames, listPolledTargets, type PolledTarget } from '../../commands/polled-targets.ts';
import { onHost } from '../../core/step.ts';
import type { Facts } from '../../view/facts.ts';
import { type CauseDefinition, detail } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { listWaitingEffects } from '../members/member-starting.ts';

/** Members are running, but their peers cannot look up the names in their peer URLs. */
export const peerNameUnresolved: CauseDefinition = {
  id: 'peer-name-unresolved',
  title: 'peer name does not resolve',
  alertRemedy: 'Check that the names in the peer URLs resolve on every member.',
  isInferred: true,
  outranks: ['member-starting'],
  explainsLog: ['name-not-resolved'],
  diagnostic: 'logs',
  find: (context) => {
    const { view, commands } = context;
    const failed = listUnresolvedNames(view);
    if (failed.length === 0) return [];
    const targets = listPolledTargets(view);
    // The name of a pod that is not running does not resolve either, but that is a consequence.
    const affected = targets.filter(
      (target) => isRunning(target) && listPeerHosts(target, targets).some((host) => failed.includes(host)),
    );
    const [first] = affected;
    const waiting = targets.filter((target) => target.error !== undefined && isRunning(target));
    const support = [
      ...waiting.flatMap(({ id }) => getFindings(context, ['member-down'], id)),
      ...getFindings(context, ['endpoint-down', 'peer-disconnected', 'no-leader', 'quorum-lost']),
    ];
    if (first === undefined || support.length === 0) return [];
    const names = failed.filter((host) => affected.some((target) => listPeerHosts(target, targets).includes(host)));
    const subject = `The peer ${plural(names, 'name')} of ${formatTargetNames(affected)}`;
    return {
      about: affected.length === 1 ? first.member : undefined,
      confidence: 'high',
      headline: `${subject} ${plural(names, 'does', 'do')} not resolve.`,
      effect:
        waiting.length === targets.length ? 'The members serve no clients until they reach each other.' : undefined,
      dont: 'restart a member that works, remove one, or delete data',
      support,
      consequences: listWaitingEffects(context, waiting),
      evidence: [
        `${joinNames(failed)} ${plural(failed, 'does', 'do')} not resolve on this host`,
        'members connect to each other at the names in their peer URLs',
      ],
      against: `not down: ${formatTargetNames(affected)} ${plural(affected, 'accepts', 'accept')} client connections`,
      steps: [
        `Make ${joinNames(names)} resolve on every member: fix DNS or /etc/hosts. etcd reconnects without a restart`,
        onHost('on each member', `getent hosts ${names.map(quoteShellArg).join(' ')}`, 'must print every name'),
        'For pods, check the cluster DNS, and that their headless Service has publishNotReadyAddresses: true',
        detail(commands.logs(first)),
      ],
    };
  },
};

/** Omits names that are possibly only unknown outside the members' network. */
function listUnresolvedNames({ members, endpoints }: Facts): readonly string[] {
  const ports = [...members.map(({ sample }) => sample.peerPort), ...endpoints.map(({ peerPort }) => peerPort)];
  const newest = ports.reduce((best, port) => (port && port.at >= (best?.at ?? 0) ? port : best), undefined);
  return newest?.unresolved?.isConclusive ? newest.unresolved.names : [];
}

const isRunning = ({ error, peerPort }: PolledTarget): boolean =>
  error === undefined || peerPort?.clientState === 'silent' || peerPort?.clientState === 'answers';

/** Without a member list, the peer ports can list the members. */
function listPeerHosts({ sample, name }: PolledTarget, targets: readonly PolledTarget[]): readonly string[] {
  const listed = targets.flatMap(({ peerPort }) => peerPort?.members ?? []).find((peer) => peer.name === name);
  return (sample.peerUrls ?? listed?.peerUrls ?? []).flatMap((url) => parseUrlHost(url) ?? []);
}
