import { formatTimes } from '../../util/format.ts';
import { describeUnreadLog, findRepeatedWarning, type RepeatedWarning } from '../checks/members/log-warning.ts';
import { listPolledTargets, type PolledTarget } from '../commands/polled-targets.ts';
import type { CheckId } from '../core/check-id.ts';
import { timings } from '../core/timings.ts';
import { getQuorumSize, hasNeverJoined } from '../sample/access.ts';
import type { LoggedWarning } from '../sample/log-sample.ts';
import type { Finding } from '../view/finding.ts';
import {
  type CauseContext,
  type CauseDefinition,
  connectionChecks,
  detail,
  listAllowedSteps,
  type PossibleCause,
} from './cause-definition.ts';
import { getFindings, listAffectedMembers } from './evidence.ts';
import { listLocalFacts } from './local-process.ts';
import { classifyConnectFailure } from './members/witnesses.ts';

/** A known reason in the local log, and the findings that it accounts for. */
type LoggedReason = { readonly warning: LoggedWarning; readonly findings: readonly Finding[] };

/** Returns undefined unless running members lack their peers, and the local etcd keeps logging why. */
export function findLoggedReason(context: CauseContext): LoggedReason | undefined {
  const warning = listWarnings(context).find(({ title }) => title !== undefined);
  if (warning === undefined || isOlderThanSymptoms(context)) return undefined;
  const targets = listPolledTargets(context.view);
  const gone = targets.filter(isGone);
  // No fix of the connections would give the others a quorum.
  if (targets.length - gone.length < getQuorumSize(targets.length)) return undefined;
  const findings = getFindings(context, connectionChecks).filter(
    ({ subject, severity }) => severity !== 'info' && !gone.some(({ id }) => id === subject),
  );
  return findings.length === 0 ? undefined : { warning, findings };
}

/** A member that waits for its peers accepts connections. One that is down or frozen has another problem. */
function isGone({ error, peerPort, member }: PolledTarget): boolean {
  // A member that has never joined has no client URL to try.
  if (error === undefined || (member && hasNeverJoined(member.sample))) return false;
  const isFrozen = peerPort?.state === 'silent' || member?.sample.host?.etcdProcess?.state === 'stopped';
  return isFrozen || classifyConnectFailure(error) !== 'silent';
}

/** A line that had its own alert while all members were connected, as from a port scanner, is not the reason. */
function isOlderThanSymptoms({ alerts, view }: CauseContext): boolean {
  const findStart = (checks: readonly CheckId[]) =>
    Math.min(
      ...alerts.flatMap(({ check, raisedAt, clearedAt }) =>
        checks.includes(check) && clearedAt === undefined ? raisedAt : [],
      ),
    );
  return findStart(['log-warning']) + timings.startSeconds * 1000 < Math.min(findStart(connectionChecks), view.at);
}

type Candidate = { readonly definition: CauseDefinition; readonly cause: PossibleCause };

/** The logged reason replaces every guess at its symptoms, unless a cause explains that reason. */
export function applyLoggedReason(context: CauseContext, candidates: readonly Candidate[]): readonly Candidate[] {
  const reason = findLoggedReason(context);
  if (reason === undefined) return candidates;
  const { warning, findings } = reason;
  const logFindings = getFindings(context, ['log-warning']).filter(({ subject }) => subject === warning.memberId);
  const explaining = candidates.filter(
    ({ definition }) => definition.explainsLog?.includes(warning.finding?.kind ?? '') ?? false,
  );
  const guesses = candidates.filter(
    ({ definition, cause }) =>
      needsReason(definition, cause) && cause.support.some((finding) => findings.includes(finding)),
  );
  return candidates.map((candidate) => {
    if (!(explaining.length > 0 ? explaining : guesses).includes(candidate)) return candidate;
    const cause = explaining.length > 0 ? candidate.cause : replaceGuess(context, candidate.cause, warning);
    return {
      ...candidate,
      cause: { ...cause, consequences: [...(cause.consequences ?? []), ...findings, ...logFindings] },
    };
  });
}

/** Whether a cause only guesses the reason for a problem, or names none. */
export const needsReason = (
  { lacksReason }: CauseDefinition,
  { confidence, severity, isLogged }: PossibleCause,
): boolean => severity !== 'info' && !isLogged && (confidence !== 'high' || lacksReason === true);

/** These also fail clients, and a cluster without peers. */
const shortages = ['open-files', 'disk-full'];

function describeSymptom({ view }: CauseContext, { about }: PossibleCause, { finding }: LoggedWarning): string {
  if (shortages.includes(finding?.kind ?? '')) return 'The local etcd is failing';
  if (about === undefined && view.clusterId !== undefined) return 'Members cannot connect';
  return `${about?.label ?? 'The local etcd'} cannot connect to its peers`;
}

function replaceGuess(context: CauseContext, cause: PossibleCause, warning: LoggedWarning): PossibleCause {
  return {
    ...cause,
    isLogged: true,
    confidence: 'high',
    headline: `${describeSymptom(context, cause, warning)}: ${warning.title}.`,
    brief: `etcd logs: ${warning.title}`,
    // The evidence of a weak guess only lists possible reasons.
    evidence: [
      quote(warning),
      ...listLocalFacts(context, cause.support),
      ...cause.evidence.map((item) => (cause.confidence === 'low' ? detail(item) : item)),
    ],
    against: undefined,
    cpuSymptom: undefined,
    steps: [warning.advice, ...listAllowedSteps(cause).map(detail)],
  };
}

/** Quotes what the local etcd keeps logging. A sure cause omits the lines that only repeat what the checks measure. */
export function quoteLocalLog(context: CauseContext, isSure: boolean): string | undefined {
  const warning = listWarnings(context).find(({ finding }) => finding !== undefined || !isSure);
  if (warning !== undefined) return quote(warning);
  return isSure ? undefined : describeUnreadLog(context.moment);
}

const quote = ({ count, text }: LoggedWarning): string =>
  `the local etcd logged this at least ${formatTimes(count)}: ${text}`;

/** etcd 3.4 logs etcdoc's own probes of the peer port as rejected connections, but fewer than this in a minute. */
const minRejections = 20;

const listWarnings = ({ moment }: CauseContext): readonly LoggedWarning[] =>
  moment.sample.diagnostics?.warnings?.filter(
    ({ count, finding }) => finding?.kind !== 'tls-refused' || count >= minRejections,
  ) ?? [];

/** The repeated warning about TLS connections to the client port that is behind a `log-warning` finding. */
export const findRejectedClient = (context: CauseContext): RepeatedWarning | undefined =>
  listAffectedMembers(context, getFindings(context, ['log-warning']))
    .map((member) => findRepeatedWarning(context.moment, context.view, member))
    .find((warning) => warning?.finding.client !== undefined);
