import { parseUrlHost } from '../../../util/address.ts';
import { joinLabels } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import {
  areAllOnUnstartedHosts,
  describeUnlistedEndpoints,
  findUnlistedEndpoints,
  maxNamedEndpoints,
} from '../../checks/network/endpoints.ts';
import { getApiEndpoint } from '../../commands/endpoint.ts';
import { onHost } from '../../core/step.ts';
import { forcingSettings } from '../../maintenance/forced-start.ts';
import type { EndpointSample } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, pickLeaderOrVoter } from '../evidence.ts';
import { toLocalHost } from '../local/local-evidence.ts';
import { adviseMemberAdd } from '../members/join-steps.ts';

/** No member responds at some configured endpoints. Either the list is wrong or the cluster has dropped members. */
export const endpointsUnlisted: CauseDefinition = {
  id: 'endpoints-unlisted',
  title: 'endpoints not in the member list',
  diagnostic: 'health',
  isTitleRedundant: true,
  acceptsLocalReason: true,
  find: (context) => {
    const { view, moment } = context;
    const support = getFindings(context, ['unlisted-endpoint']);
    const areStillJoining = () =>
      getFindings(context, ['member-unstarted']).length > 0 && areAllOnUnstartedHosts(view, moment);
    if (support.length === 0 || areStillJoining()) return [];
    const unlisted = findUnlistedEndpoints(view, moment);
    const voter = pickLeaderOrVoter(view);
    // A DNS error or a response from another program does not suggest a former member.
    const possibleMembers = unlisted.filter(({ error }) => ['refused', 'timeout', 'other'].includes(error.kind));
    const explanation =
      view.quorum.voters === 1 && voter?.role === 'leader' && possibleMembers.length > 1
        ? explainSoleVoter(context, voter, unlisted)
        : explainWrongList(context, voter, unlisted);
    return {
      confidence: 'high',
      support,
      consequences: ['force-new-cluster'],
      ...(explainLocalMember(context, unlisted) ?? explanation),
    };
  },
};

type Explanation = Pick<
  PossibleCause,
  'headline' | 'brief' | 'effect' | 'evidence' | 'steps' | 'dont' | 'describeRemainder'
>;

/** The only endpoint is that of the etcd on this host, whose configured peers do not list it. */
function explainLocalMember(context: CauseContext, unlisted: readonly EndpointSample[]): Explanation | undefined {
  const { view, moment } = context;
  const { name, peerUrl } = moment.sample.localNode?.configured ?? {};
  if (name === undefined || unlisted.length !== view.explicitEndpoints?.length) return undefined;
  const evidence = [`its peers list only ${joinLabels(view.members)}`, ...listErrors(unlisted).map(detail)];
  return {
    headline: `${name}, the member on this host, is not in the member list.`,
    describeRemainder: () => ({ evidence, steps: [] }),
    evidence,
    steps: [
      context.commands.logs(toLocalHost(undefined)),
      adviseMemberAdd(context, 'if it should be a member', name, peerUrl ? [peerUrl] : []),
    ],
  };
}

function explainWrongList(
  { view, commands }: CauseContext,
  voter: MemberView | undefined,
  unlisted: readonly EndpointSample[],
): Explanation {
  const endpoints = view.members.flatMap((member) => (member.role === 'learner' ? [] : (getApiEndpoint(member) ?? [])));
  return {
    headline: `${describeUnlistedEndpoints(view, unlisted.length)}.`,
    describeRemainder: () => ({ evidence: listErrors(unlisted).map(detail), steps: [] }),
    evidence: [
      ...listErrors(unlisted),
      'either the address is wrong, or its member was removed',
      detail('clients with the same endpoint list see delays or errors'),
    ],
    steps: [
      `Correct the endpoint list, here and in your clients. The members are at ${endpoints.join(',')}`,
      voter && { ...commands.etcdctl(voter, 'member list'), remark: 'shows whether a member is missing' },
      'If a member is missing, keep its data directory until you are sure that this cluster has all data',
    ],
  };
}

/** The cluster has one voter, but the endpoints suggest three or more. */
function explainSoleVoter(context: CauseContext, voter: MemberView, unlisted: readonly EndpointSample[]): Explanation {
  const { view, commands } = context;
  const { label } = voter;
  const hosts = unlisted.map(({ endpoint }) => ({ label: parseUrlHost(endpoint) ?? endpoint, sample: { endpoint } }));
  const [first] = hosts;
  return {
    headline: `${label} is the only member: ${describeUnlistedEndpoints(view, unlisted.length)}.`,
    brief: `${label} is the only member`,
    effect: `Reads and writes work through ${label}. If it fails, etcd stops.`,
    dont: 'delete the data of the other nodes: they can hold writes that this member lacks',
    evidence: [
      voter.sample.flags?.forcesNewCluster
        ? `${label} was started with --force-new-cluster`
        : '--force-new-cluster and the restore of a snapshot each leave one member',
      ...listErrors(unlisted),
      'the endpoint list can also be out of date',
    ],
    steps: [
      commands.findSetting(`on ${label}`, forcingSettings, 'also check its unit') ??
        onHost(voter, 'ps -o args= -C etcd | grep -o force-new-cluster | sort', 'also check its config file'),
      'Remove that flag: with it, the member drops all other members at every start',
      commands.etcdoc('snapshot backup.db', undefined, voter),
      first && detail(commands.logs(first)),
      `Only if ${label} has all the data you need, add the other nodes again, one at a time`,
      ...listReAddSteps(context, voter, first?.sample.endpoint ?? ''),
    ],
  };
}

/** Assumes that a member on another host uses the same peer port as the voter. */
function listReAddSteps(context: CauseContext, voter: MemberView, endpoint: string): PossibleCause['steps'] {
  const [peerUrl = ''] = voter.sample.peerUrls;
  const [voterHost = '', host = ''] = [peerUrl, endpoint].map(parseUrlHost);
  const canReplaceHost =
    voterHost !== host && quoteShellArg(host) === host && ![voterHost, host].some((name) => name.includes(':'));
  const urls = canReplaceHost ? [peerUrl.replace(`//${voterHost}`, `//${host}`)] : [];
  return [detail(adviseMemberAdd(context, 'for each of them', '', urls))];
}

const listErrors = (unlisted: readonly EndpointSample[]): PossibleCause['evidence'] =>
  unlisted.map(({ endpoint, error }, index) => {
    const text = `${endpoint}: ${error.text}`;
    return index < maxNamedEndpoints ? text : detail(text);
  });
