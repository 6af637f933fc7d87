import { formatDuration, joinLabels, joinNames, plural } from '../../../util/format.ts';
import { findLiveMemberlessNodes } from '../../checks/host/nodes.ts';
import { onHost } from '../../core/step.ts';
import type { MemberlessNode } from '../../sample/kubernetes-sample.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { adviseMemberAdd } from '../members/join-steps.ts';

/** A node that should run a member is up, but the member list does not have it. */
export const nodeWithoutMember: CauseDefinition = {
  id: 'node-without-member',
  title: 'node without a member',
  outranks: ['went-back'],
  states: ['unhealthy'],
  find: (context) => {
    const support = getFindings(context, ['node-roles']);
    const nodes = support.length > 0 ? findLiveMemberlessNodes(context.view) : [];
    const withEtcd = nodes.filter(({ etcdUrl }) => etcdUrl !== undefined);
    if (nodes.length === 0) return [];
    return { support, ...(withEtcd.length > 0 ? explainSplit(context, withEtcd) : explainMissing(context, nodes)) };
  },
};

type Explanation = Omit<PossibleCause, 'support'>;

function explainSplit(context: CauseContext, nodes: readonly MemberlessNode[]): Explanation {
  const names = joinNames(nodes.map(({ name }) => name));
  const { members } = context.view;
  return {
    confidence: 'medium',
    headline: `${names} ${plural(nodes, 'runs', 'run')} etcd outside this cluster.`,
    effect: 'API servers on the two sides can see different data.',
    dont: 'change a data directory or remove a member until you know which side has the data to keep',
    consequences: ['force-new-cluster', 'even-members'],
    evidence: [
      `this cluster has only ${joinLabels(members)}, but etcd responds at ${joinNames(nodes.flatMap(({ etcdUrl }) => etcdUrl ?? []))}`,
      'this happens if one node is started with --force-new-cluster, or restored alone',
    ],
    steps: [
      onHost(
        `on ${joinNames(
          nodes.map(({ name }) => name),
          'or',
        )}`,
        'etcdoc check',
        'shows the members and the revision of the other side',
      ),
      'Take a snapshot of both sides',
      { where: 'if the member lists differ', command: 'etcdoc help node-roles', remark: 'shows how to keep one side' },
    ],
  };
}

function explainMissing(context: CauseContext, nodes: readonly MemberlessNode[]): Explanation {
  const { controlPlane, members, at } = context.view;
  const names = joinNames(nodes.map(({ name }) => name));
  const describe = ({ name, hadMember, since = at }: MemberlessNode) =>
    `${name} has the ${controlPlane?.roleNodes?.role} role and renews its lease${hadMember ? `, ${formatDuration((at - since) / 1000)} after its member was removed` : ''}`;
  return {
    confidence: 'high',
    headline: `${plural(nodes, 'Node', 'Nodes')} ${names} ${plural(nodes, 'is running, but has', 'are running, but have')} no etcd member.`,
    consequences: ['even-members'],
    evidence: [...nodes.map(describe), `the member list has only ${joinLabels(members)}`],
    steps: [
      ...nodes.map(({ name }) => adviseMemberAdd(context, 'if it should be a member', name, [])),
      'If the node is being retired, drain it and finish its removal from Kubernetes',
    ],
  };
}
