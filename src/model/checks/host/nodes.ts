import { joinNames, plural } from '../../../util/format.ts';
import { timings } from '../../core/timings.ts';
import { estimateMaxDowntime, findCordonConflict, findRebootBlocker } from '../../maintenance/cordons.ts';
import { isNamedAfterNode, type MemberlessNode, maxScannedNodes } from '../../sample/kubernetes-sample.ts';
import type { Facts } from '../../view/facts.ts';
import {
  findPlannedReboot,
  findPlannedStop,
  formatRebootDowntime,
  formatRebootProgress,
  isDownUndrained,
  measureRebootSeconds,
} from '../../view/nodes/reboots.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, markUnmeasured } from '../check.ts';

const nodeCheckDefaults: Pick<Check, 'unmeasured' | 'notApplicable'> = {
  unmeasured: ({ members }) =>
    members.flatMap(({ id, label, sample: { nodeProblem: text } }) =>
      text === undefined ? [] : [{ subject: id, subjectName: label, text }],
    ),
  notApplicable: (members) => (members.some(({ sample }) => sample.node) ? undefined : 'no Kubernetes node was found'),
};

/** This finding inhibits `member-down`. If it ends before the member is back, `member-down` fires. */
export const plannedRebootCheck: Check = {
  id: 'planned-reboot',
  title: 'planned reboot',
  unit: 'seconds',
  runbook: 'member-down',
  inputs: 'Status of each member, its node and the maintenance lock',
  thresholdNote: 'seconds of downtime, learned unless set',
  levels: {},
  neverAlerts: true,
  omitsEvents: true,
  ...nodeCheckDefaults,
  notApplicable: (members, facts) => (facts.lock ? undefined : nodeCheckDefaults.notApplicable?.(members, facts)),
  evaluateMember: (member, { thresholds }, facts) => {
    const stop = findPlannedStop(facts, member);
    if (stop === undefined) return undefined;
    const value = measureRebootSeconds(facts, stop);
    const threshold = thresholds.critical ?? thresholds.warning ?? estimateMaxDowntime(facts);
    if (value > threshold || findRebootBlocker(facts, member) !== undefined) return undefined;
    const measurement = { severity: 'warning', value, threshold, unit: 'seconds' } as const;
    const reboot = findPlannedReboot(facts, member);
    if (reboot === undefined)
      return {
        ...measurement,
        text: `holds the maintenance lock, and has been down ${formatRebootDowntime(facts, stop)}`,
        remedy: 'Wait until it is back. Do not take another voter down.',
        source: 'it took the maintenance lock before it went down',
      };
    return {
      ...measurement,
      text: isDownUndrained(reboot)
        ? `has been down ${formatRebootDowntime(facts, reboot)}, and its node is not drained`
        : `is rebooting as planned, down ${formatRebootProgress(facts, reboot)}`,
      remedy: 'Wait until it is back, then uncordon its node. Do not take another voter down.',
      source: 'its node was cordoned before it went down',
    };
  },
};

/** The earliest warning of a quorum loss, because it fires before any member is down. */
export const nodesCordonedCheck: Check = {
  id: 'nodes-cordoned',
  title: 'second node cordoned',
  alertText: 'the nodes of several voters are cordoned',
  alertRemedy: 'Run kubectl get nodes, and finish the maintenance of one node before you reboot the next.',
  runbook: 'member-down',
  states: ['no-tolerance', 'cordons'],
  inputs: 'the nodes of the voters',
  ...nodeCheckDefaults,
  evaluate: (facts) => {
    const conflict = findCordonConflict(facts);
    if (conflict === undefined) return [];
    const { text, remedy, stopsWrites } = conflict;
    const severity = stopsWrites ? 'critical' : 'warning';
    return { severity, text, remedy, source: 'etcd fault tolerance: (n-1)/2 failures' };
  },
  formatCleared: () => 'at most one node is cordoned now',
};

const hasNoNodes = (members: readonly MemberView[]): boolean =>
  members.every(({ sample }) => sample.node === undefined);

/** Expects one member on each node with the role. Only info while the nodes are joining, leaving or not running. */
export const nodeRolesCheck: Check = {
  id: 'node-roles',
  title: 'members and control-plane nodes',
  alertText: 'the members do not match the control-plane nodes',
  alertRemedy: 'Compare etcdctl member list with kubectl get nodes.',
  runbook: 'membership',
  inputs: 'member list; nodes with the etcd role, or else the control-plane role; their leases and peer ports',
  evaluate: (facts) => {
    const { controlPlane, members } = facts;
    if (controlPlane?.roleNodes === undefined) return [];
    if (members.some(({ sample }) => sample.nodePending || sample.isNodeEncrypted)) return [];
    const { role, names } = controlPlane.roleNodes;
    if (names.length === 0) return [];
    const used = members.flatMap(({ sample }) => sample.node?.name ?? []);
    const unused = names.filter((name) => !used.includes(name));
    const mismatches = [
      ...(unused.length === 0 ? [] : [`no member was found on ${formatNodes(unused)} with the ${role} role`]),
      ...members.flatMap(({ label, role: memberRole, sample: { node } }) => {
        if (node === undefined) return memberRole === 'unstarted' ? [] : [`no node was found for member ${label}`];
        return names.includes(node.name) ? [] : [`the node of member ${label} does not have the ${role} role`];
      }),
    ];
    if (mismatches.length === 0) return [];
    const live = findLiveMemberlessNodes(facts);
    const isSplit = live.some(({ etcdUrl }) => etcdUrl !== undefined);
    const isReset = live.length === 0 && isOutnumbered(facts);
    const severity = isSplit ? 'critical' : 'warning';
    return {
      severity: live.length > 0 || isReset ? severity : 'info',
      text: isReset ? `etcd has only ${plural(members, '# member')}: ${mismatches[0]}` : mismatches.join('; '),
      remedy:
        live.length > 0 || isReset
          ? 'Compare the member list on each of these nodes (etcdoc check), then add the missing members (etcdoc rescue member NAME).'
          : 'Unless a node is joining or leaving, or this is by design, remove a permanently lost node from both Kubernetes and etcd (etcdoc rescue member NAME).',
      source: 'the node-role.kubernetes.io labels of the nodes in etcd',
    };
  },
  unmeasured: ({ controlPlane, members }) =>
    controlPlane?.roleNodes !== undefined || hasNoNodes(members)
      ? []
      : markUnmeasured(`node roles were not read (the limit is ${maxScannedNodes} nodes)`),
  notApplicable: (members) => (hasNoNodes(members) ? 'no member is known to run on a Kubernetes node' : undefined),
};

/** From the creation of a control-plane node until it has a member. This can include pulling etcd's image. */
const nodeJoinSeconds = 300;
/** The kubelet and the API server renew their leases every ten seconds. */
const renewalSeconds = 20;

/** The nodes that are running without a member, and are neither joining nor leaving. */
export function findLiveMemberlessNodes({ controlPlane, members }: Facts): readonly MemberlessNode[] {
  const { role, memberless } = controlPlane?.roleNodes ?? {};
  if (controlPlane === undefined || memberless === undefined) return [];
  // The member list is newer than the read of the nodes. A new member can be on any of them.
  if (members.some(({ sample }) => sample.node === undefined)) return [];
  const { readAt, components } = controlPlane;
  // An installer that names the members differently places them independently of the control plane.
  const isStacked = role === 'etcd' || members.every(({ sample }) => isNamedAfterNode(sample));
  return memberless.filter(({ name, cordoned, since = readAt, hadMember, kubeletAt = 0, etcdUrl }) => {
    if (members.some(({ sample }) => sample.node?.name === name)) return false;
    if (etcdUrl !== undefined) return true;
    const apiServers = components.filter(({ kind, host }) => kind === 'apiserver' && host === name);
    const renewedAt = Math.max(kubeletAt, ...apiServers.map((lease) => lease.renewedAt));
    const graceSeconds = hadMember ? timings.joinSeconds : nodeJoinSeconds;
    const isRenewed = Math.abs(readAt - renewedAt) <= renewalSeconds * 1000;
    return isStacked && !cordoned && isRenewed && renewedAt - since > graceSeconds * 1000;
  });
}

/** After a reset or a restore on one node, the others lose their API server too, so they renew no lease. */
function isOutnumbered({ controlPlane, members }: Facts): boolean {
  const { readAt = 0, roleNodes } = controlPlane ?? {};
  const silent = (roleNodes?.memberless ?? []).filter(
    ({ cordoned, kubeletAt }) => !cordoned && kubeletAt !== undefined && readAt - kubeletAt > renewalSeconds * 1000,
  );
  return silent.length >= members.length && members.every(({ sample }) => isNamedAfterNode(sample));
}

const maxNodeNames = 5;

function formatNodes(names: readonly string[]): string {
  if (names.length === 1) return `node ${names[0]}`;
  return names.length > maxNodeNames ? `${names.length} nodes` : `nodes ${joinNames(names)}`;
}
