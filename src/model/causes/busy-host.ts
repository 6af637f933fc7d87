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

/** Members are late, or silent, because their hosts do not let them run. A busy host alone is no fault. */
export const busyHost: CauseRow = {
  id: 'busy-host',
  title: 'resource starvation',
  states: ['too-few-voters'],
  reads:
    'cpuWaitSeconds, cpuThrottledPerSecond, majorFaultsPerSecond, hostCpuRatio, hostCpuStolenRatio and hostSwapPagesPerSecond of a slow member; for remote members, the response times of Status and /metrics',
  chart: 'slow-requests',
  find: (context) => {
    const short = context.view.members.flatMap((member) => shortOf(context, member) ?? []);
    // What is likely of one member is the best guess for another that is as late.
    const likely = short.find(({ shortage }) => shortage.lacks === 'cpu, probably')?.shortage;
    const groups = Map.groupBy(short, ({ shortage }) =>
      shortage.lacks === 'cpu, or a network' ? (likely ?? shortage).what : shortage.what,
    );
    return [...groups].flatMap(([what, group]) => causeOf(context, what, group) ?? []);
  },
};

/** A member with what it lacks, and the findings that this accounts for. */
type Short = {
  readonly member: MemberView;
  readonly shortage: Shortage;
  readonly isMeasured: boolean;
  readonly support: readonly Finding[];
  /** Whether it gives no answer in time, for want of CPU time. */
  readonly isSilent: boolean;
  /** Whether it is late now, also where no check has found that yet. */
  readonly isLateNow: boolean;
};

function shortOf(context: CauseContext, member: MemberView): Short | undefined {
  const { moment } = context;
  const { id, sample } = member;
  const isSlow = moment.last((then) => isLate(then.member(id) ?? sample), lateSeconds) !== undefined;
  const hasSigns = findingsOf(context, signs, id).length + findingsOf(context, ['peer-rtt-p99']).length > 0;
  if (!isSlow && !hasSigns && !sample.host?.etcdThrottles) return undefined;
  const measured = measuredShortage(context, member) ?? limitShortage(moment, member);
  const inferred = measured === undefined ? inferredShortage(moment, member) : undefined;
  const guessed = measured === undefined && !inferred?.needsNoFinding ? guessedShortage(member) : undefined;
  const shortage = measured ?? guessed ?? inferred;
  if (shortage === undefined) return undefined;
  const ofDisk = findingsOf(context, diskChecks, id);
  if (ofDisk.length > 0 && !shortage.looksLikeSlowDisk) return undefined;
  const isWeak = guessed !== undefined || shortage.isSlight === true;
  const support = [...findingsOf(context, isWeak ? memberConsequences : slowSigns, id), ...ofDisk];
  if (isWeak && (support.length === 0 || hasOtherReason(context))) return undefined;
  const isStopped = measured !== undefined && waitedNow(moment, member) < leastWaitedSeconds;
  const isLateNow = isSlow && !isWeak && shortage.lacks !== 'memory' && shortage.endedSeconds === undefined;
  const isSilent = isLateNow && !isStopped && sample.statusError?.kind === 'timeout';
  const missed = [
    ...(isSilent ? findingsOf(context, ['member-down'], id) : []),
    ...(isLateNow && sample.metricsError?.kind === 'timeout' ? findingsOf(context, ['metrics-unavailable'], id) : []),
  ];
  // One that is gone for another reason has that one.
  if (member.access === 'down' && !isSilent) return undefined;
  return {
    member,
    shortage,
    isMeasured: measured !== undefined,
    support: [...missed, ...support],
    isSilent,
    isLateNow,
  };
}

/** So long a late answer counts. */
const lateSeconds = 10;
const slowSigns: readonly CheckId[] = [...memberConsequences, 'peer-rtt-p99'];
const signs: readonly CheckId[] = [...slowSigns, ...diskChecks];

function causeOf(context: CauseContext, what: string, all: readonly Short[]): PossibleCause | undefined {
  const lasting = all.filter(({ shortage }) => shortage.endedSeconds === undefined);
  const group = lasting.length > 0 ? lasting : all;
  const first = group.find(({ shortage }) => shortage.what === what) ?? group[0];
  const members = group.map(({ member }) => member);
  const support = all.flatMap((one) => one.support);
  const trips = all.some(({ shortage }) => shortage.isSlight) ? [] : roundTripsTo(context, all);
  const isClear = group.some(({ isLateNow, shortage }) => isLateNow && shortage.needsNoFinding);
  if (first === undefined || (support.length + trips.length === 0 && !isClear)) return undefined;
  const { shortage, isMeasured } = first;
  const isOver = lasting.length === 0;
  const silent = group.filter(({ isSilent }) => isSilent).map(({ member }) => member);
  const isOtherAway = context.view.members.some((member) => member.access === 'down' && !silent.includes(member));
  const leads = members.some(({ role }) => role === 'leader');
  const consequences = [
    ...trips,
    ...(leads && !isOtherAway ? findingsOf(context, [...slowLeader, ...memberConsequences]) : []),
    ...(silent.length > 0 && !isOtherAway ? findingsOf(context, ofSilence) : []),
    ...(isOver ? [] : members.flatMap(({ id }) => findingsOf(context, ['no-new-entry'], id))),
  ];
  const worst = [...support, ...consequences].map(({ severity }) => severity).reduce(worseSeverity, 'warning');
  const successor = pickHealthySuccessor(context.view);
  const ofOthers = new Set(group.flatMap((one) => one.shortage.evidence.slice(0, 1)));
  const mayMove = leads && !isOver && silent.length === 0 && successor !== undefined && !members.includes(successor);
  return {
    about: onlyOne(members),
    confidence: isMeasured ? 'high' : 'medium',
    // A member that is gone is told first.
    severity: isOtherAway ? 'warning' : worst,
    ...headlineOf(context, members, shortage),
    effect: isOver || silent.length > 0 ? undefined : effectOf(members, leads),
    dont: silent.length > 0 ? 'take a voter down: etcd is starved, not frozen' : undefined,
    support,
    consequences,
    evidence: [
      ...shortage.evidence,
      ...[...ofOthers].filter((reason) => !shortage.evidence.includes(reason)).map(detail),
      ...support.map(({ subjectName, text }) => detail(members.length > 1 ? `${subjectName}: ${text}` : text)),
    ],
    against: support.some(({ check }) => diskChecks.includes(check))
      ? 'not only the disk: fsync latency includes this wait'
      : undefined,
    steps: isOver
      ? ["Wait a minute: etcd's metrics still include that period"]
      : [...shortage.steps, mayMove && context.commands.moveLeader(successor, 'takes this host out of the write path')],
  };
}

/** What follows when members give no answer in time. */
const ofSilence: readonly CheckId[] = [...missingMember, 'quorum-lost', 'nothing-committed', 'endpoint-down', 'stale'];

/** The findings of those whose slow round trips all go to or from these members. */
function roundTripsTo(context: CauseContext, short: readonly Short[]): readonly Finding[] {
  const isShort = (id: string) => short.some(({ member }) => member.id === id);
  return findingsOf(context, ['peer-rtt-p99']).filter(
    ({ subject }) =>
      isShort(subject) ||
      Object.entries(context.view.rtt[subject] ?? {}).every(([to, rtt]) => isShort(to) || !isBeyondBound(rtt.level)),
  );
}

function headlineOf(
  { view }: CauseContext,
  members: readonly MemberView[],
  shortage: Shortage,
): Pick<PossibleCause, 'headline' | 'brief'> {
  const { lacks, what, endedSeconds } = shortage;
  const isAll = members.length > 2 && members.length === view.members.length;
  const who = isAll ? `All ${members.length} members` : namesOf(members);
  const starved = `${lacks === 'cpu, probably' ? 'probably ' : ''}starved of CPU`;
  if (lacks === 'memory') return { headline: `etcd on ${namesOf(members)} is short of memory: ${what}.` };
  if (endedSeconds !== undefined) {
    const state = lacks === 'cpu, or a network' ? 'responded slowly' : `${plural(members, 'was', 'were')} ${starved}`;
    return { headline: `${who} ${state} until ${formatDuration(Math.round(endedSeconds))} ago.` };
  }
  const brief = `${who} ${lacks === 'cpu, or a network' ? `${plural(members, 'responds', 'respond')} slowly` : `${plural(members, 'is', 'are')} ${starved}`}`;
  return { headline: lacks === 'cpu, probably' ? `${brief}.` : `${brief}: ${what}.`, brief };
}

function effectOf(members: readonly MemberView[], leads: boolean): string {
  if (members.length > 1) return 'Requests are slow and can fail.';
  return leads ? 'It is the leader, so every write is slow.' : 'Its clients see slow responses.';
}

/** What was measured of a disk, the network or the load says more than a guess. So does a member that is well on a host that is as busy. */
const hasOtherReason = (context: CauseContext): boolean =>
  findingsOf(context, [...diskChecks, 'peer-rtt-p99', 'peer-disconnected', 'no-new-entry']).length > 0 ||
  findingsOf(context, ['write-load', 'unusual-writes']).length > 0 ||
  context.view.members.some(
    (one) => guessedShortage(one) && findingsOf(context, memberConsequences, one.id).length === 0,
  ) ||
  [overload.find(context)].flat().length > 0;
