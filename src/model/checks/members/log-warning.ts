import { isLoopback } from '../../../util/address.ts';
import { formatDuration, formatTimes } from '../../../util/format.ts';
import { findLoggedAdvice } from '../../commands/log-advice.ts';
import { timings } from '../../core/timings.ts';
import { listEpisodes } from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import type { LoggedWarning, WarningFinding } from '../../sample/log-sample.ts';
import type { Facts } from '../../view/facts.ts';
import { isUnavailable } from '../../view/members/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, isSubjectDown, markUnmeasured } from '../check.ts';

/** A member can serve etcdoc while it rejects its real clients or its peers, and only its log shows that. */
export const logWarningCheck: Check = {
  id: 'log-warning',
  title: 'repeated warning in the local log',
  alertText: 'etcd keeps logging the same warning',
  alertRemedy: 'Run etcdoc diagnose logs on the host of this member.',
  runbook: 'errors-reported-by-etcd',
  diagnostic: 'logs',
  inputs: 'the last minute of the server log of a local member',
  effect: "etcd serves etcdoc's requests, but other clients or peers can be affected.",
  clearSeconds: 20,
  evaluateMember: (member, { moment }, facts) => {
    const warning = findRepeatedWarning(moment, facts, member);
    if (warning === undefined) return undefined;
    const { kind, severity, summary, client, isTransient } = warning.finding;
    const isOutage = isApiServer(client, facts) && facts.totals.putsPerSecond === 0;
    return {
      severity: isOutage ? 'critical' : severity,
      isDirectEvidence: !isTransient,
      logged: { kind, isAboutClient: client !== undefined },
      value: warning.count,
      unit: 'count',
      text: `${summary} (repeated in its log)`,
      shorter: [summary],
      remedy:
        findLoggedAdvice(warning) ?? 'etcdoc does not know this message. Read it in context with etcdoc diagnose logs.',
      evidence: [describeRepeats(warning), ...(client === undefined ? [] : [describeClient(client, facts)])],
      source: 'the server log',
    };
  },
  unmeasured: (_, { moment }) => {
    if (moment.sample.diagnostics?.warnings !== undefined) return [];
    const text = describeUnreadLog(moment);
    return markUnmeasured(text === undefined ? 'no server log is readable on this host' : { text, isNotable: true });
  },
  isInconclusive: isSubjectDown,
};

type RepeatedWarning = LoggedWarning & { readonly finding: WarningFinding };

/** One event, such as an election or a port scan, is logged less often and for less time than this. */
const sustained = { count: 10, seconds: 20, periods: 3, criticalSeconds: 10 };

/** Returns the most important warning that a serving member has kept repeating since it started. */
function findRepeatedWarning(moment: Moment, facts: Facts, member: MemberView): RepeatedWarning | undefined {
  const warnings = moment.sample.diagnostics?.warnings;
  if (!warnings?.length || member.access === 'down') return undefined;
  return warnings.find((warning): warning is RepeatedWarning => {
    const { memberId, count, finding } = warning;
    if ((memberId ?? moment.sample.localEtcd?.memberId) !== member.id || finding === undefined) return false;
    const since = Math.max(
      finding.firstAt,
      finding.isTransient ? findCalmSince(moment, facts) : 0,
      member.startedAt ?? 0,
    );
    // `diagnose logs` reports these from their first line on.
    if (finding.severity === 'critical') return finding.lastAt - since >= sustained.criticalSeconds * 1000;
    const isLasting = finding.lastAt - since >= sustained.seconds * 1000;
    return isLasting && count >= sustained.count && finding.periods >= sustained.periods;
  });
}

export function describeUnreadLog({ sample }: Moment): string | undefined {
  const error = sample.diagnostics?.logError;
  return error && `the log of the local etcd could not be read: ${error}`;
}

const describeRepeats = ({ count, text, finding: { firstAt, lastAt } }: RepeatedWarning): string =>
  `logged at least ${formatTimes(count)} in ${formatDuration((lastAt - firstAt) / 1000)}: ${text}`;

const isApiServer = (address: string | undefined, { controlPlane }: Facts): boolean =>
  controlPlane !== undefined && address !== undefined && isLoopback(address);

/** Any program on the host can be the client, so the API server is suspected only if it can be in trouble. */
const describeClient = (address: string, facts: Facts): string =>
  isApiServer(address, facts) && !areApiServersAlive(facts)
    ? 'the client is on this host, so it is probably the API server'
    : `the last connection came from ${address}`;

function areApiServersAlive({ controlPlane, totals }: Facts): boolean {
  const servers = controlPlane?.components.filter(({ kind }) => kind === 'apiserver') ?? [];
  return totals.putsPerSecond !== 0 && servers.length > 0 && servers.every(({ lives }) => lives);
}

/** Since when all members have been serving, in wall ms. An outage or alarm makes etcd log all kinds of errors. */
function findCalmSince(moment: Moment, { members, alarms, quorum }: Facts): number {
  if (alarms.length > 0 || quorum.healthy < quorum.voters || members.some(isUnready)) return Number.POSITIVE_INFINITY;
  const changes = members.flatMap(({ id, startedAt = 0 }) => [
    startedAt,
    listEpisodes(moment, id).at(-1)?.end?.at ?? 0,
  ]);
  return Math.max(...changes) + timings.startSeconds * 1000;
}

/** A learner fails its readiness probe. */
const isUnready = (member: MemberView): boolean => isUnavailable(member) || member.role === 'learner';
