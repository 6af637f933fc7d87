import { type Optional, onHost, type Step } from '../basics/step.ts';
import { areAllAwaited, namedEndpoints, unlistedEndpoints, unlistedText } from '../checks/unlisted-endpoints.ts';
import { shellWord } from '../commands/command-line.ts';
import { endpointOf, hostIn } from '../commands/endpoint.ts';
import type { EndpointSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, type Detailed, detail, type PossibleCause } from './cause-row.ts';
import { findingsOf, leaderOrVoter } from './evidence.ts';
import { addSteps } from './join-steps.ts';
import { explainExit, withExitReason } from './logged-exit.ts';

/** Endpoints that a person gave, and at which no member answers: the list is wrong, or the cluster has forgotten members. */
export const endpointsUnlisted: CauseRow = {
  id: 'endpoints-unlisted',
  title: 'endpoints not in the member list',
  diagnostic: 'health',
  isTitleRedundant: true,
  reads: 'the given endpoints, their errors, and the member list',
  namedBy: ['unlisted-endpoint'],
  find: (context) => {
    const { view, moment } = context;
    const support = findingsOf(context, ['unlisted-endpoint']);
    const isAwaited = () => findingsOf(context, ['member-unstarted']).length > 0 && areAllAwaited(view, moment);
    if (support.length === 0 || isAwaited()) return [];
    const unlisted = unlistedEndpoints(view, moment);
    const voter = leaderOrVoter(view);
    // A name that does not resolve, or another program, is no sign of a member that has ended.
    const mayHaveRun = unlisted.filter(({ error }) => ['refused', 'timeout', 'other'].includes(error.kind));
    const told =
      view.quorum.voters === 1 && voter?.role === 'leader' && mayHaveRun.length > 1
        ? leftAlone(context, voter, unlisted)
        : wrongList(context, voter, unlisted);
    const cause: PossibleCause = { confidence: 'high', support, consequences: ['force-new-cluster'], ...told };
    // After a forced new cluster, the other nodes can hold newer data, and that warning must stay.
    return told.dont === undefined ? withExitReason(explainExit(context, []), cause) : cause;
  },
};

type Told = Pick<PossibleCause, 'headline' | 'brief' | 'effect' | 'evidence' | 'steps' | 'dont'>;

/** The cluster may be as it is meant to be. */
function wrongList(
  { view, commands }: CauseContext,
  voter: MemberView | undefined,
  unlisted: readonly EndpointSample[],
): Told {
  const own = view.members.flatMap((member) => (member.role === 'learner' ? [] : (endpointOf(member) ?? [])));
  return {
    headline: `${unlistedText(view, unlisted.length)}.`,
    evidence: [
      ...errorsOf(unlisted),
      'either the address is wrong, or its member was removed',
      detail('clients with the same endpoint list see delays or errors'),
    ],
    steps: [
      `Correct the endpoint list, here and in your clients. The members are at ${own.join(',')}`,
      voter && { ...commands.etcdctl(voter, 'member list'), remark: 'shows whether a member is missing' },
      'If a member is missing, keep its data directory until you are sure that this cluster has all data',
    ],
  };
}

/** One voter, where a person expects three or more. */
function leftAlone(context: CauseContext, voter: MemberView, unlisted: readonly EndpointSample[]): Told {
  const { view, commands } = context;
  const { label } = voter;
  const places = unlisted.map(({ endpoint }) => ({ label: hostIn(endpoint) ?? endpoint, sample: { endpoint } }));
  const [first] = places;
  return {
    headline: `${label} is the only member: ${unlistedText(view, unlisted.length)}.`,
    brief: `${label} is the only member`,
    effect: `Reads and writes work through ${label}. If it fails, etcd stops.`,
    dont: 'delete the data of the other nodes: they can hold writes that this member lacks',
    evidence: [
      voter.sample.flags?.forcesNewCluster
        ? `${label} was started with --force-new-cluster`
        : `${label} was possibly started with --force-new-cluster, or restored from a snapshot`,
      ...errorsOf(unlisted),
      'or the other members were removed and the endpoint list is out of date',
    ],
    steps: [
      onHost(voter, 'ps -o args= -C etcd | grep -o force-new-cluster | sort', 'also check its config file'),
      'Remove that flag: with it, the member drops all other members at every start',
      commands.etcdoc('snapshot backup.db', undefined, voter),
      first && detail(commands.logs(first)),
      `Only if ${label} has all the data you need, move the data directories of the other nodes aside and add them one at a time`,
      ...addAgain(context, voter, first?.sample.endpoint ?? ''),
    ],
  };
}

/** On a host of its own a member has the peer port that the voter has. */
function addAgain(context: CauseContext, voter: MemberView, endpoint: string): readonly Optional<Detailed<Step>>[] {
  const [peerUrl = ''] = voter.sample.peerUrls;
  const [own = '', host = ''] = [peerUrl, endpoint].map(hostIn);
  const isPlain = own !== host && shellWord(host) === host && ![own, host].some((one) => one.includes(':'));
  return addSteps(context, '', isPlain ? [peerUrl.replace(`//${own}`, `//${host}`)] : []).map(detail);
}

/** Most errors name the address themselves. */
const errorsOf = (unlisted: readonly EndpointSample[]): readonly Optional<Detailed<string>>[] =>
  unlisted.map(({ endpoint, error }, at) => {
    const text = `${endpoint}: ${error.text}`;
    return at < namedEndpoints ? text : detail(text);
  });
