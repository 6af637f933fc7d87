import { capitalised } from '../basics/capitalised.ts';
import { formatDuration } from '../basics/format.ts';
import type { Optional, Step } from '../basics/step.ts';
import { askedPlaces, type FailedPlace, hasFailed, thisHost } from '../commands/asked-places.ts';
import type { ErrorKind } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, missingMember } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
import { lacksOf } from './last-seen.ts';

/** No member answers: either all are down or the network from here is cut. Quorum is unknown then, not lost. */
export const noAnswer: CauseRow = {
  id: 'no-answer',
  title: 'no answer at all',
  reads: 'Status and /metrics of each member, and what fails at the endpoints',
  namedBy: ['endpoint-down', 'member-down', 'stale'],
  find: (context) => {
    const { members } = context.view;
    const started = members.filter(({ role }) => role !== 'unstarted');
    if (started.some(({ access }) => access !== 'down')) return [];
    const asked = askedPlaces(context.view).filter(hasFailed);
    const support = [
      ...findingsOf(context, ['endpoint-down']),
      ...started.flatMap(({ id }) => findingsOf(context, ['member-down'], id)),
    ];
    // A member that refuses our certificate, password or scheme has answered; other causes report that.
    if (support.length === 0 || !asked.some(({ error }) => countedErrors.has(error.kind))) return [];
    const failure = failureKindOf(asked);
    const lacks = lacksOf(context, started);
    return {
      confidence: failure === 'refused' ? 'medium' : 'low',
      severity: 'critical',
      headline: `${capitalised(whoDoesNotAnswer(context, asked))}.`,
      effect: 'Whether etcd works is not known from here.',
      dont: 'restore a snapshot or delete data before the members were started again',
      support,
      consequences: [...missingMember, 'stale', 'quorum-lost', 'metrics-unavailable', 'linearizable-read'],
      evidence: [...lacks.reasons, meaningOf(asked, failure), errorCounts(asked), lastAnswer(started)],
      steps: [...lacks.steps, ...stepsOf(context, asked, failure), lastStep(context)],
    };
  },
};

const countedErrors = new Set<ErrorKind>(['refused', 'timeout', 'dns', 'other']);

type FailureKind = 'refused' | 'silent' | 'unresolved' | 'mixed';

const failureKinds: Readonly<Partial<Record<ErrorKind, FailureKind>>> = {
  refused: 'refused',
  timeout: 'silent',
  dns: 'unresolved',
};

const meanings: Readonly<Record<FailureKind, string>> = {
  refused: 'connections are refused at once, so either etcd is stopped there, or these are not its addresses',
  silent: 'nothing answers or refuses, so either we are cut off from there, or the hosts or processes are frozen',
  unresolved: 'the names do not resolve here, which says nothing of etcd itself',
  mixed: 'either etcd is down there, or we cannot get to it',
};

/** Only a peer port that is silent, too, rules out a member that waits for its peers. */
function meaningOf(asked: readonly FailedPlace[], failure: FailureKind): string {
  const mayWait = asked.some(({ error, peerPort }) => error.kind === 'timeout' && peerPort?.state !== 'silent');
  if (!mayWait) return meanings[failure];
  return failure === 'silent'
    ? 'nothing answers or refuses: we are cut off from there, or etcd is frozen, or starting and waiting for its peers'
    : `${meanings[failure]}; what is silent may be frozen, or starting and waiting for its peers`;
}

function failureKindOf(asked: readonly FailedPlace[]): FailureKind {
  const all = new Set(asked.map(({ error }) => failureKinds[error.kind] ?? 'mixed'));
  return (all.size === 1 && [...all][0]) || 'mixed';
}

function whoDoesNotAnswer({ view }: CauseContext, asked: readonly FailedPlace[]): string {
  if (view.members.length > 0 && (view.clusterId !== undefined || view.endpoints.length === 0))
    return asked.length === 1 ? 'the only member does not answer' : `none of ${asked.length} members answers`;
  return asked.length === 1
    ? 'the one endpoint asked does not answer, and who else there is is not known'
    : `none of the ${asked.length} endpoints answers`;
}

/** "2 refused: connection refused (nothing listens on h:2379); 1 in silence: ...". */
function errorCounts(asked: readonly FailedPlace[]): string {
  const [only] = asked;
  if (only !== undefined && asked.length === 1) return only.error.text;
  const kinds = Map.groupBy(asked, ({ error }) => error.kind);
  return [...kinds]
    .map(([kind, ones]) => `${ones.length} ${words[kind] ?? kind}: ${ones[0]?.error.text ?? ''}`)
    .join('; ');
}

const words: Readonly<Partial<Record<ErrorKind, string>>> = {
  refused: 'refused',
  timeout: 'in silence',
  dns: 'by name',
  tls: 'by TLS',
};

function lastAnswer(members: readonly MemberView[]): string | undefined {
  const ages = members.flatMap(({ ageSeconds }) => ageSeconds ?? []);
  if (members.length === 0) return undefined;
  return ages.length === 0
    ? 'nobody has answered since we look'
    : `last answer of any ${formatDuration(Math.min(...ages))} ago`;
}

/**
 * When the host refuses the connection, look at its process first; otherwise find out first whether only we are cut
 * off.
 */
function stepsOf(context: CauseContext, asked: readonly FailedPlace[], failure: FailureKind): Optional<Step>[] {
  const [first] = asked;
  if (first === undefined) return [];
  const { label, host, port } = first;
  const process = [context.commands.state(first), context.commands.logs(first)];
  const here = label === thisHost;
  const path = {
    where: 'from here and from another host',
    command: `nc -vz ${host} ${port}`,
    remark: 'open there alone: only we are cut off',
  };
  if (failure === 'refused') return [...process, !here && path];
  if (failure === 'unresolved')
    return [
      { where: 'from here', command: `getent hosts ${host}`, remark: 'mend DNS, or give addresses with --endpoints' },
    ];
  return [!here && path, ...process];
}

function lastStep({ view }: CauseContext): string {
  const { needed, voters } = view.quorum;
  if (view.clusterId === undefined) return 'ask other members: --endpoints of one that answers finds the rest';
  return voters === 1
    ? 'start it with the data directory it has; restore nothing before that was tried'
    : `start members with the data directories they have, ${needed} of ${voters} voters are a quorum; delete and restore nothing before that was tried`;
}
