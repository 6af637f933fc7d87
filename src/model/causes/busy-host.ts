import type { CheckId } from '../basics/check-id.ts';
import { formatDuration, namesOf, plural } from '../basics/format.ts';
import { isBeyondBound, worseSeverity } from '../basics/severity.ts';
import { pickHealthySuccessor } from '../maintenance/successor.ts';
import { isLate } from '../sample/lateness.ts';
import type { Finding } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';
import {
  type CauseContext,
  type CauseRow,
  detail,
  missingMember,
  type PossibleCause,
  slowLeader,
} from './cause-row.ts';
import { leastWaitedSeconds, limitShortage, waitedNow } from './cpu-limit.ts';
import { findingsOf, onlyOne } from './evidence.ts';
import { guessedShortage, measuredShortage } from './host-shortage.ts';
import { inferredShortage } from './late-answers.ts';
import { overload } from './overload.ts';
import type { Shortage } from './shortage.ts';
import { diskChecks, memberConsequences } from './slow-disk.ts';

/** Members respond slowly or time out because their hosts starve them. A busy host alone is not a problem. */
export const busyHost: CauseRow = {
  id: 'busy-host',
  title: 'resource starvation',
  states: ['too-few-voters'],
  reads:
    'cpuWaitSeconds, cpuThrottledPerSecond, majorFaultsPerSecond, hostCpuRatio, hostCpuStolenRatio and hostSwapPagesPerSecond of a slow member; for remote members, the response times of Status and /metrics',
  chart: 'slow-requests',
  find: (context) => {
    const starved = context.view.members.flatMap((member) => assessMember(context, member) ?? []);
    // One member's likely shortage is the best guess for another member that is equally slow.
    const likely = starved.find(({ shortage }) => shortage.lacks === 'likely-cpu')?.shortage;
    const groups = Map.groupBy(starved, ({ shortage }) =>
      shortage.lacks === 'cpu-or-network' ? (likely ?? shortage).what : shortage.what,
    );
    return [...groups].flatMap(([summary, group]) => explainGroup(context, summary, group) ?? []);
  },
};

type Starved = {
  readonly member: MemberView;
  readonly shortage: Shortage;
  readonly isMeasured: boolean;
  readonly support: readonly Finding[];
  /** The member times out for lack of CPU time. */
  readonly isSilent: boolean;
  /** The member is slow now, even if no check has reported that yet. */
  readonly isLateNow: boolean;
};

function assessMember(context: CauseContext, member: MemberView): Starved | undefined {
  const { moment } = context;
  const { id, sample } = member;
  const isSlow = moment.last((past) => isLate(past.member(id) ?? sample), slowWindowSeconds) !== undefined;
  const hasSymptoms = findingsOf(context, symptomChecks, id).length + findingsOf(context, ['peer-rtt-p99']).length > 0;
  if (!isSlow && !hasSymptoms && !sample.host?.etcdThrottles) return undefined;
  const { shortage, isMeasured, isGuess } = pickShortage(context, member);
  if (shortage === undefined) return undefined;
  const diskFindings = findingsOf(context, diskChecks, id);
  if (diskFindings.length > 0 && !shortage.looksLikeSlowDisk) return undefined;
  const isWeak = isGuess || shortage.isSlight === true;
  const support = [...findingsOf(context, isWeak ? memberConsequences : latencyChecks, id), ...diskFindings];
  if (isWeak && (support.length === 0 || hasOtherReason(context))) return undefined;
  const isStopped = isMeasured && waitedNow(moment, member) < leastWaitedSeconds;
  const isSlowNow = isSlow && !isWeak && shortage.lacks !== 'memory' && shortage.endedSeconds === undefined;
  const isTimingOut = isSlowNow && !isStopped && sample.statusError?.kind === 'timeout';

  // A member that is down for another reason gets its own cause.
  if (member.access === 'down' && !isTimingOut) return undefined;
  if (isSlowNow) support.unshift(...findTimeouts(context, member, isTimingOut));
  return { member, shortage, isMeasured, support, isSilent: isTimingOut, isLateNow: isSlowNow };
}

function pickShortage(context: CauseContext, member: MemberView) {
  const measured = measuredShortage(context, member) ?? limitShortage(context.moment, member);
  if (measured) return { shortage: measured, isMeasured: true, isGuess: false };
  const inferred = inferredShortage(context.moment, member);
  const guessed = inferred?.needsNoFinding ? undefined : guessedShortage(member);
  return { shortage: guessed ?? inferred, isMeasured: false, isGuess: guessed !== undefined };
}

const findTimeouts = (context: CauseContext, { id, sample }: MemberView, isTimingOut: boolean): Finding[] => [
  ...(isTimingOut ? findingsOf(context, ['member-down'], id) : []),
  ...(sample.metricsError?.kind === 'timeout' ? findingsOf(context, ['metrics-unavailable'], id) : []),
];

/** Look-back window for slow responses. */
const slowWindowSeconds = 10;
const latencyChecks: readonly CheckId[] = [...memberConsequences, 'peer-rtt-p99'];
const symptomChecks: readonly CheckId[] = [...latencyChecks, ...diskChecks];

function explainGroup(context: CauseContext, summary: string, starved: readonly Starved[]): PossibleCause | undefined {
  const ongoing = starved.filter(({ shortage }) => shortage.endedSeconds === undefined);
  const group = ongoing.length > 0 ? ongoing : starved;
  const first = group.find(({ shortage }) => shortage.what === summary) ?? group[0];
  const members = group.map(({ member }) => member);
  const support = starved.flatMap((entry) => entry.support);
  const slowLinks = starved.some(({ shortage }) => shortage.isSlight) ? [] : findRttFindings(context, starved);
  const isClear = group.some(({ isLateNow: isSlowNow, shortage }) => isSlowNow && shortage.needsNoFinding);
  if (first === undefined || (support.length + slowLinks.length === 0 && !isClear)) return undefined;
  const { shortage, isMeasured } = first;
  const isOver = ongoing.length === 0;
  const timedOut = group.filter(({ isSilent: isTimingOut }) => isTimingOut).map(({ member }) => member);
  const isOtherDown = context.view.members.some((member) => member.access === 'down' && !timedOut.includes(member));
  const isLeader = members.some(({ role }) => role === 'leader');
  const consequences = [
    ...slowLinks,
    ...(isLeader && !isOtherDown ? findingsOf(context, [...slowLeader, ...memberConsequences]) : []),
    ...(timedOut.length > 0 && !isOtherDown ? findingsOf(context, timeoutConsequences) : []),
    ...(isOver ? [] : members.flatMap(({ id }) => findingsOf(context, ['no-new-entry'], id))),
  ];
  const worst = [...support, ...consequences].map(({ severity }) => severity).reduce(worseSeverity, 'warning');
  const successor = pickHealthySuccessor(context.view);
  const mainReasons = new Set(group.flatMap((entry) => entry.shortage.evidence.slice(0, 1)));
  const canMove =
    isLeader && !isOver && timedOut.length === 0 && successor !== undefined && !members.includes(successor);
  return {
    about: onlyOne(members),
    confidence: isMeasured ? 'high' : 'medium',
    // A member that is down ranks first.
    severity: isOtherDown ? 'warning' : worst,
    ...formatHeadline(context, members, shortage),
    effect: isOver || timedOut.length > 0 ? undefined : describeEffect(members, isLeader),
    dont: timedOut.length > 0 ? 'take a voter down: etcd is starved, not frozen' : undefined,
    support,
    consequences,
    evidence: [
      ...shortage.evidence,
      ...[...mainReasons].filter((reason) => !shortage.evidence.includes(reason)).map(detail),
      ...support.map(({ subjectName, text }) => detail(members.length > 1 ? `${subjectName}: ${text}` : text)),
    ],
    against: support.some(({ check }) => diskChecks.includes(check))
      ? 'not only the disk: fsync latency includes this wait'
      : undefined,
    steps: isOver
      ? ["Wait a minute: etcd's metrics still include that period"]
      : [...shortage.steps, canMove && context.commands.moveLeader(successor, 'takes this host out of the write path')],
  };
}

const timeoutConsequences = [...missingMember, 'quorum-lost', 'nothing-committed', 'endpoint-down', 'stale'] as const;

/** The RTT findings whose slow links all involve a starved member. */
function findRttFindings(context: CauseContext, starved: readonly Starved[]): readonly Finding[] {
  const isStarved = (id: string) => starved.some(({ member }) => member.id === id);
  return findingsOf(context, ['peer-rtt-p99']).filter(
    ({ subject }) =>
      isStarved(subject) ||
      Object.entries(context.view.rtt[subject] ?? {}).every(([to, rtt]) => isStarved(to) || !isBeyondBound(rtt.level)),
  );
}

function formatHeadline(
  { view }: CauseContext,
  members: readonly MemberView[],
  shortage: Shortage,
): Pick<PossibleCause, 'headline' | 'brief'> {
  const { lacks, what, endedSeconds } = shortage;
  const isAll = members.length > 2 && members.length === view.members.length;
  const subject = isAll ? `All ${members.length} members` : namesOf(members);
  const starved = `${lacks === 'likely-cpu' ? 'probably ' : ''}starved of CPU`;
  if (lacks === 'memory') return { headline: `etcd on ${namesOf(members)} is short of memory: ${what}.` };
  if (endedSeconds !== undefined) {
    const state = lacks === 'cpu-or-network' ? 'responded slowly' : `${plural(members, 'was', 'were')} ${starved}`;
    return { headline: `${subject} ${state} until ${formatDuration(Math.round(endedSeconds))} ago.` };
  }
  const brief = `${subject} ${lacks === 'cpu-or-network' ? `${plural(members, 'responds', 'respond')} slowly` : `${plural(members, 'is', 'are')} ${starved}`}`;
  return { headline: lacks === 'likely-cpu' ? `${brief}.` : `${brief}: ${what}.`, brief };
}

function describeEffect(members: readonly MemberView[], isLeader: boolean): string {
  if (members.length > 1) return 'Requests are slow and can fail.';
  return isLeader ? 'It is the leader, so every write is slow.' : 'Its clients see slow responses.';
}

/** A measured disk, network or load problem outweighs a guess. So does a healthy member on an equally busy host. */
const hasOtherReason = (context: CauseContext): boolean =>
  findingsOf(context, [...diskChecks, 'peer-rtt-p99', 'peer-disconnected', 'no-new-entry']).length > 0 ||
  findingsOf(context, ['write-load', 'unusual-writes']).length > 0 ||
  context.view.members.some(
    (member) => guessedShortage(member) && findingsOf(context, memberConsequences, member.id).length === 0,
  ) ||
  [overload.find(context)].flat().length > 0;
