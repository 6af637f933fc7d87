import { joinLabels, joinLabelsWithCommas, joinNames, plural } from '../../util/format.ts';
import { type GateResult, gateResults, type Refusal } from '../core/gate-result.ts';
import { timings } from '../core/timings.ts';
import { findApiServerLease, isOnMemberHost } from '../sample/kubernetes-sample.ts';
import type { Facts } from '../view/facts.ts';
import { describeShortfall, isOverdue } from '../view/nodes/node-return.ts';
import { findOpenMaintenance, findPlannedReboot, listCordonedVoters } from '../view/nodes/reboots.ts';
import type { MemberView } from '../view/view.ts';
import { waitAndRetry } from './cluster-problems.ts';
import { type ConditionRules, type DrainContext, markGap, markUnchecked } from './condition.ts';

const { proof, routineProof, no, wait, unknown, pending } = gateResults;

/** One node at a time: the nodes of the other voters must be uncordoned and back before a member goes down. */
export const nodeRules = {
  'api-servers': { findObjections: (context) => [checkLastApiServer(context)], prove: proveApiServers },
  'node-readiness': {
    // A reboot can be the cure for a broken node, so two of them must not block each other.
    findObjections: (context) =>
      isBroken(context.member) || findReboot(context) ? [] : context.others.map(checkShortfall),
    prove: proveReadiness,
  },
  cordons: { findObjections: checkCordons, prove: proveCordons },
} as const satisfies Readonly<Record<string, ConditionRules>>;

const notAllReady = 'not all other nodes are known to be ready';
const noNodes = markGap('no node or API server was found in etcd');

function proveReadiness({ facts: { controlPlane }, others }: DrainContext): GateResult {
  const isBack = ({ shortfall, access }: MemberView) => !shortfall && access !== 'down';
  if (others.every((other) => other.sample.node?.ready && isBack(other)))
    return routineProof('the nodes of the other voters are ready');
  if (others.some(({ sample }) => sample.node)) return markUnchecked(notAllReady);
  if (others.every((other) => findApiServerLease(controlPlane?.components ?? [], other.sample) && isBack(other)))
    return routineProof('the API servers of the other voters are running');
  return controlPlane ? markUnchecked(notAllReady) : noNodes;
}

const findReboot = ({ facts, others }: DrainContext): MemberView | undefined =>
  others.find((other) => findPlannedReboot(facts, other) !== undefined);

export function checkPlannedReboot(context: DrainContext): Refusal | undefined {
  const label = findReboot(context)?.label;
  if (label === undefined) return undefined;
  return { ...wait('reboot', `${label} is rebooting as planned`, waitAndRetry), brief: `${label} is rebooting` };
}

function checkCordons({ facts, member, others }: DrainContext): readonly Refusal[] {
  const cordoned = listCordonedVoters(facts).filter(({ id }) => id !== member.id && !facts.waitingIds?.includes(id));
  if (cordoned.length > 0) return cordoned.map((other) => refuseCordon(facts, other));
  const lacksLeases = facts.controlPlane === undefined && facts.isHistoryShort;
  const isPending = others.some(({ sample }) => sample.nodePending || (lacksLeases && sample.node?.kubeletAt));
  return isPending ? [pending('nodes-pending', 'the nodes have not been read yet')] : [];
}

function refuseCordon(facts: Facts, cordoned: MemberView): Refusal {
  const remedy = `finish the maintenance of ${cordoned.label} and uncordon its node`;
  if (findOpenMaintenance(facts, cordoned)?.backAt !== undefined)
    return wait('still-cordoned', `${cordoned.label} is still cordoned`, remedy);
  return wait('cordoned', `${cordoned.label} is cordoned`, remedy);
}

function proveCordons({ facts, others }: DrainContext): GateResult {
  const unread = others.filter(({ sample }) => sample.node === undefined);
  if (unread.length === 0) {
    const cordoned = others.filter(({ sample }) => sample.node?.cordoned);
    if (cordoned.length === 0) return proof('no other node is cordoned');
    return proof(`${joinLabels(cordoned)} ${plural(cordoned, 'is', 'are')} cordoned, but not in maintenance`);
  }
  const [problem] = unread.flatMap(({ sample }) => sample.nodeProblem ?? []);
  if (problem === undefined && unread.length === others.length)
    return facts.controlPlane ? markUnchecked('no node was found in etcd') : noNodes;
  const reason = `a cordon of ${joinLabelsWithCommas(unread)} would not be seen (${problem ?? 'no node was found'})`;
  return markUnchecked(reason, 'cordons');
}

/** A node that only lacks its first renewal is probably about to be back. */
const isBroken = ({ shortfall }: MemberView): boolean =>
  shortfall !== undefined && (!shortfall.isSinceRestart || isOverdue(shortfall));

function checkShortfall({ label, shortfall }: MemberView): Refusal | undefined {
  if (shortfall === undefined) return undefined;
  const reason = describeShortfall(shortfall, label);
  if (!isOverdue(shortfall)) return wait('node-not-ready', reason, 'wait until that node is back, then try again');
  const remedy = `check the ${joinNames(shortfall.programs) || 'kubelet'} on ${label}, or reboot that node`;
  return no('node-not-ready', reason, remedy, { isTransient: shortfall.seconds < timings.rebootSeconds });
}

/** The running API servers by where they are, and the hosts of the dead ones. */
type ApiServers = {
  readonly running: number;
  /** Undefined if neither a name nor an address shows whether one of them is on the member's host. */
  readonly isOwnRunning: boolean | undefined;
  readonly down: readonly string[];
};

/** Also counts the API servers on nodes without a member, and the dead leases that fit no node. */
function locateApiServers({ facts: { controlPlane, members }, member }: DrainContext): ApiServers {
  const missing = members.filter(({ shortfall }) => shortfall?.programs.includes('API server'));
  const isOn = (hosts: readonly MemberView[]) => (lease: { readonly host?: string | undefined }) =>
    hosts.some(({ sample }) => isOnMemberHost(lease.host ?? '', sample));
  const leases = controlPlane?.components.filter(({ kind }) => kind === 'apiserver') ?? [];
  const named = leases.filter((lease) => !isOn(missing)(lease));
  const hosts = new Set(named.flatMap(({ host, lives }) => (lives && host ? [host] : [])));
  const dead = named.flatMap(({ host }) => (host === undefined || hosts.has(host) ? [] : host));
  const byName = [...hosts].map((host) => ({ host }));
  const byAddress = controlPlane?.addressLeases?.filter((lease) => !isOn(missing)(lease)) ?? [];
  // An address expires within seconds of its API server's death, and a lease only after most of a minute.
  const alive = byAddress.length > 0 && byAddress.length < byName.length ? byAddress : byName;
  const isOwn = isOn([member]);
  const isElsewhere = (list: typeof alive) => list.length > 0 && list.every((one) => !isOwn(one) && isOn(members)(one));
  const isRuledOut = missing.includes(member) || named.some(isOwn) || [alive, byAddress].some(isElsewhere);
  return {
    running: alive.length,
    isOwnRunning: alive.some(isOwn) || byAddress.some(isOwn) || (isRuledOut ? false : undefined),
    down: [...missing.map(({ label }) => label), ...new Set(dead)],
  };
}

/** A cluster that has only one API server is not blocked. */
function checkLastApiServer(context: DrainContext): Refusal | undefined {
  const { facts, member } = context;
  const { running, isOwnRunning, down } = locateApiServers(context);
  if (running !== 1 || down.length === 0 || isOwnRunning === false) return undefined;
  const others = `${plural(down, 'the one', 'those')} on ${joinNames(down)} ${plural(down, 'is', 'are')} down`;
  const remedy = 'bring another API server back first';
  if (isOwnRunning) {
    const refusal = no('last-api-server', `it runs the last API server: ${others}`, remedy, { isTransient: true });
    return { ...refusal, brief: `${member.label} runs the last API server` };
  }
  // An external etcd has no node, and a dedicated etcd node has another address than the API server.
  if (member.sample.node === undefined || facts.controlPlane?.addressLeases?.length) return undefined;
  const refusal = unknown('last-api-server', `it possibly runs the last API server: ${others}`, remedy);
  return { ...refusal, brief: `${member.label} possibly runs the last API server` };
}

function proveApiServers(context: DrainContext): GateResult {
  const { controlPlane, members } = context.facts;
  const subject = 'API servers';
  if (controlPlane?.problem)
    return markUnchecked(`the API servers are not verified (${controlPlane.problem})`, subject);
  const { running, isOwnRunning } = locateApiServers(context);
  if (running === 0)
    return members.some(({ sample }) => sample.node)
      ? markUnchecked('no running API server was found in etcd', subject)
      : noNodes;
  const remaining = isOwnRunning === false ? running : running - 1;
  const atLeast = isOwnRunning === undefined ? 'at least ' : '';
  if (remaining > 0) return proof(`${atLeast}${plural(remaining, '# API server')} would remain`);
  if (isOwnRunning) return markUnchecked('it runs the only API server, so Kubernetes stops with it', subject);
  return markUnchecked('one API server is running, and its host is not identified', subject);
}
