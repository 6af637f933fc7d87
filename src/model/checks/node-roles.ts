import { joinNames } from '../basics/format.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, unmeasuredCluster } from './check.ts';

const hasNoNodes = (members: readonly MemberView[]): boolean =>
  members.every(({ sample }) => sample.node === undefined);

/** Where the members run on the nodes of a role, each such node should have one. Some clusters are built otherwise, so it is only information. */
export const nodeRolesCheck: Check = {
  id: 'node-roles',
  title: 'members and control-plane nodes',
  reads: 'member list; the nodes with the role etcd, or where no member has it, control-plane',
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
      ...(unused.length === 0 ? [] : [`no member is known on ${nodesText(unused)} with the role ${role}`]),
      ...members.flatMap(({ label, role: vote, sample: { node } }) => {
        if (node === undefined) return vote === 'unstarted' ? [] : [`no node is known for the member ${label}`];
        return names.includes(node.name) ? [] : [`the node of the member ${label} does not have the role ${role}`];
      }),
    ];
    if (said.length === 0) return [];
    return {
      severity: 'info',
      text: said.join('; '),
      remedy:
        'Nothing while a node joins or leaves, or if the cluster is built so. Else finish what was begun: a node that is gone for good has to leave both Kubernetes and etcd.',
      source: 'the labels node-role.kubernetes.io of the nodes in etcd',
    };
  },
  unmeasured: ({ controlPlane, members }) =>
    controlPlane?.roleNodes !== undefined || hasNoNodes(members)
      ? []
      : unmeasuredCluster('the roles of the nodes were not read'),
  notApplicable: (members) => (hasNoNodes(members) ? 'no member is known to run on a node' : undefined),
};

const mostNames = 5;

function nodesText(names: readonly string[]): string {
  if (names.length === 1) return `the node ${names[0]}`;
  return names.length > mostNames ? `${names.length} nodes` : `the nodes ${joinNames(names)}`;
}
