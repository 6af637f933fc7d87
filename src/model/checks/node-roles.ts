import { joinNames } from '../basics/format.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, unmeasuredCluster } from './check.ts';

const hasNoNodes = (members: readonly MemberView[]): boolean =>
  members.every(({ sample }) => sample.node === undefined);

/** Where the members run on the nodes of a role, each such node should have one. Some clusters are built otherwise, so it is only information. */
export const nodeRolesCheck: Check = {
  id: 'node-roles',
  title: 'members and control-plane nodes',
  reads: 'member list; nodes with the etcd role, or else the control-plane role',
  evaluate: ({ controlPlane, members }) => {
    if (
      controlPlane?.roleNodes === undefined ||
      members.some(({ sample }) => sample.nodePending || sample.isNodeEncrypted)
    )
      return [];
    const { role, names } = controlPlane.roleNodes;
    if (names.length === 0) return [];
    const used = members.flatMap(({ sample }) => sample.node?.name ?? []);
    const unused = names.filter((name) => !used.includes(name));
    const said = [
      ...(unused.length === 0 ? [] : [`no member was found on ${nodesText(unused)} with the ${role} role`]),
      ...members.flatMap(({ label, role: vote, sample: { node } }) => {
        if (node === undefined) return vote === 'unstarted' ? [] : [`no node was found for member ${label}`];
        return names.includes(node.name) ? [] : [`the node of member ${label} does not have the ${role} role`];
      }),
    ];
    if (said.length === 0) return [];
    return {
      severity: 'info',
      text: said.join('; '),
      remedy:
        'No action is needed while a node joins or leaves, or if this is by design. Otherwise remove a permanently lost node from both Kubernetes and etcd.',
      source: 'the node-role.kubernetes.io labels of the nodes in etcd',
    };
  },
  unmeasured: ({ controlPlane, members }) =>
    controlPlane?.roleNodes !== undefined || hasNoNodes(members) ? [] : unmeasuredCluster('node roles were not read'),
  notApplicable: (members) => (hasNoNodes(members) ? 'no member is known to run on a Kubernetes node' : undefined),
};

const mostNames = 5;

function nodesText(names: readonly string[]): string {
  if (names.length === 1) return `node ${names[0]}`;
  return names.length > mostNames ? `${names.length} nodes` : `nodes ${joinNames(names)}`;
}
