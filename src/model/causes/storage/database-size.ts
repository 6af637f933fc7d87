import { formatBytes, formatDuration, formatRatio, joinLabels, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { listChecksTagged } from '../../checks/checks.ts';
import type { CheckId } from '../../core/check-id.ts';
import { hasNoQuota } from '../../core/reading.ts';
import { type CommandStep, disruptive, prefixStep, type Step } from '../../core/step.ts';
import { getDataGrowth, maxImminentSeconds } from '../../metrics/growth.ts';
import { formatAlarm, isAlarmActive, listAlarmsExceptNospace } from '../../view/alarms.ts';
import { canBeDefragmenting, describeDefragDuration } from '../../view/defrag-estimate.ts';
import type { Finding } from '../../view/finding.ts';
import { isCallable } from '../../view/members/members.ts';
import { countToleratedFailures, listUnavailableVoters } from '../../view/quorum.ts';
import { findQuotaMismatch, hasFailedRescue, isBeyondRescue, isFilledByKeys, suggestQuota } from '../../view/quota.ts';
import { adviseSetting, toQuotaGoal } from '../../view/settings.ts';
import type { MemberView } from '../../view/view.ts';
import { deriveRecentWrites } from '../../view/writes.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import {
  checkOnHost,
  describeReading,
  findMaxReading,
  getFindings,
  getSoleMember,
  listAffectedMembers,
  listReadingTexts,
} from '../evidence.ts';
import { adviseObjectQuota, adviseStopWriter, describeSpaceUse } from '../load/writer-advice.ts';
import { adviseCompaction, findFillReason, isMostlyFree } from './fill-reason.ts';
import { adviseWayOut, findFillingResource, getShortResource } from './way-out.ts';

const spaceChecks: readonly CheckId[] = ['quota-used', 'growth-forecast', 'fragmentation', 'db-size'];

const limitAndDelete = 'Find what is growing, limit that client and delete unneeded keys';
const stopAndDelete = 'Find what fills the database, stop the writer and delete unneeded keys';

/** The database was full and etcd refuses writes. Once there is free space, only the alarm has to be disarmed. */
export const quotaExhausted: CauseDefinition = {
  id: 'quota-exhausted',
  title: 'quota exhausted',
  outranks: ['quota-soon'],
  diagnostic: 'keyspace',
  isInStatusLine: true,
  chart: 'database',
  find: (context) => {
    const support = getFindings(context, ['alarm-nospace']);
    const fullest = findMaxReading(context.view.members, 'quotaUsedRatio');
    const member = fullest?.member ?? context.view.members.find(isCallable);
    if (support.length === 0 || !member) return [];
    const hasSpace = fullest === undefined ? hasNoQuota(member.readings.quotaBytes) : fullest.value < 0.75;
    const smallQuota = hasSpace || adviseOtherAlarm(context) ? undefined : explainSmallQuota(context, support);
    if (smallQuota) return smallQuota;
    const overrideSteps = adviseOtherAlarm(context) ?? adviseWithVotersDown(context, { isUrgent: true });
    const advice = hasSpace ? adviseDisarm(context, overrideSteps) : adviseRescue(context, member, overrideSteps);
    const details = [support[0]?.text, ...context.view.members.flatMap(describeSize)].map(detail);
    return {
      ...advice,
      confidence: 'high',
      support,
      consequences: [...spaceChecks, 'grpc-failed', 'proposals-failed', 'compaction-stalled', 'write-load'],
      evidence: [...advice.evidence, ...details],
    };
  },
};

const adviseDisarm = ({ commands }: CauseContext, overrideSteps: PossibleCause['steps'] | undefined) => ({
  headline: 'The database has space again, but etcd still rejects writes.',
  brief: 'etcd still rejects writes',
  evidence: ['the NOSPACE alarm stays active until it is disarmed'],
  steps: [...(overrideSteps ?? [commands.disarm('restores writes')]), detail('Keep watching the database size')],
});

function adviseRescue(context: CauseContext, member: MemberView, overrideSteps: PossibleCause['steps'] | undefined) {
  const { commands, view, moment } = context;
  const isLive = isFilledByKeys(member, view, moment.sample.diagnostics?.keyspace);
  const reason = findFillReason(context, member);
  const filler = isLive ? findFillingResource(context) : undefined;
  const contents = filler?.prefix === undefined ? '' : ` of ${getShortResource(filler)}`;
  const brief = `The database is full${reason?.clause ?? contents}`;
  const rescue = commands.rescue('frees space member by member, then disarms the alarm');
  // A deletion needs quorum, and another alarm blocks it.
  const hasWayOut = isLive && countToleratedFailures(view) >= 0 && adviseOtherAlarm(context) === undefined;
  // Defragmentation does not free live data, so the next writes would fill the database again.
  const prevention = reason ? [reason.step] : [stopAndDelete, commands.keyspace()];
  return {
    headline: `${brief}: etcd rejects all writes.`,
    brief,
    dont: 'disarm before you defragment: the alarm comes back immediately',
    evidence: [
      ...describeSpaceUse(context, isLive),
      reason?.evidence,
      describeQuotaUse(member),
      isLive && explainFutileRescue(context, member),
    ],
    steps: hasWayOut
      ? adviseWayOut(context, member, overrideSteps ?? [prefixStep('only after the deletion, run', rescue, ', ')])
      : [...(overrideSteps ?? [rescue]), ...prevention],
  };
}

function explainFutileRescue({ view }: CauseContext, member: MemberView): string {
  if (hasFailedRescue(view)) return 'no old revision is left, and a member is full although it was defragmented';
  return `there are ${isBeyondRescue(member, view) ? '' : 'probably '}too few old revisions for a compaction to free enough`;
}

export const quotaNearlyFull: CauseDefinition = {
  id: 'quota-soon',
  title: 'quota almost exhausted',
  isInferred: true,
  outranks: ['quota-differs', 'runaway-writer', 'no-compaction', 'fragmentation'],
  diagnostic: 'keyspace',
  chart: 'database',
  find: (context) => {
    const support = getFindings(context, ['quota-used', 'growth-forecast']);
    const fullest = findMaxReading(context.view.members, 'quotaUsedRatio');
    if (support.length === 0 || !fullest || isAlarmActive(context.view, 'NOSPACE')) return [];
    const { member, value } = fullest;
    const isUrgent = support.some(({ check }) => check === 'quota-used');
    const smallQuota = isUrgent && explainSmallQuota(context, support);
    if (smallQuota) return smallQuota;
    const mostlyFree = isMostlyFree(member);
    const reason = findFillReason(context, member);
    const isFull = value >= 1;
    const forecast = isFull ? undefined : describeForecast(context);
    return {
      about: getSoleMember(support.length === 1 ? [member] : context.view.members),
      confidence: 'high',
      headline: isFull
        ? 'The database has reached its quota.'
        : (forecast?.headline ?? `The database is almost full: ${formatRatio(value)} of its quota is used.`),
      brief: forecast?.brief,
      effect: isFull
        ? 'Reads work. etcd rejects writes now, or from the next write on.'
        : 'Reads and writes work. At the quota, etcd rejects all writes.',
      dont: mostlyFree ? 'raise the quota: most of the file is unused' : undefined,
      support,
      consequences: spaceChecks,
      evidence: [
        ...describeSpaceUse(context),
        forecast && describeGrowth(member),
        reason?.evidence,
        // A forecast can fire while most of the quota is still free.
        isUrgent ? describeQuotaUse(member) : detail(describeQuotaUse(member)),
        ...context.view.members.flatMap(describeSize).map(detail),
      ],
      against: mostlyFree ? 'not live data: most of the file is unused' : undefined,
      steps: [...(forecast?.steps ?? []), ...adviseNearQuota(context, member, isUrgent)],
    };
  },
};

/** The member that is full first stops all writes. */
function describeForecast(context: CauseContext) {
  const { moment, view } = context;
  const forecasts = view.members.flatMap(({ id, readings }) => {
    const seconds = readings.secondsToQuota.value;
    return seconds ? { id, seconds } : [];
  });
  const [first] = forecasts.sort((a, b) => a.seconds - b.seconds);
  if (first === undefined) return undefined;
  const { id, seconds } = first;
  const { rise } = getDataGrowth(moment, id);
  if (rise === undefined || seconds > maxImminentSeconds)
    return { headline: `The database will be full in about ${formatDuration(seconds)}.` };
  const brief = `At this rate, the database is full in ${seconds < 60 ? formatDuration(Math.ceil(seconds)) : `${Math.floor(seconds / 60)} min`}`;
  const { writers = [], total } = deriveRecentWrites(moment) ?? {};
  const main = writers.find(({ bytesPerSecond }) => bytesPerSecond > (total?.bytesPerSecond ?? 0) / 2);
  const reason =
    main?.writer === undefined
      ? `it grows by ${formatBytes(rise.perSecond * 60)}/min`
      : `${main.writer} writes ${formatBytes(main.bytesPerSecond * 60)}/min`;
  return { headline: `${brief}: ${reason}.`, brief, steps: adviseStopWriter(context, main) };
}

function adviseNearQuota(context: CauseContext, member: MemberView, isUrgent: boolean): PossibleCause['steps'] {
  const { commands, view, moment } = context;
  const reason = findFillReason(context, member);
  const overrideSteps = adviseWithVotersDown(context, { isUrgent });
  const reclaim = adviseReclaim(context, member);
  const isLive = isUrgent && !overrideSteps && isFilledByKeys(member, view, moment.sample.diagnostics?.keyspace);
  if (isLive) {
    const [first, ...rest] = reclaim;
    const wayOut = adviseWayOut(context, member, [prefixStep('only after the deletion, run', first, ', '), ...rest]);
    return [
      'Limit the client that adds the keys, if the database is still growing',
      ...wayOut,
      ...adviseObjectQuota(context),
    ];
  }
  const larger = !isMostlyFree(member) && suggestQuota(member);
  const raise = 'Raise --quota-backend-bytes only if you need the data (8 GiB is the recommended maximum)';
  return [
    ...(reason ? [] : [limitAndDelete, commands.keyspace(), ...adviseObjectQuota(context)]),
    ...(overrideSteps ?? reclaim),
    reason?.step,
    ...(larger ? adviseSetting(view.members, toQuotaGoal(larger), () => commands.locateFlags(raise)).map(detail) : []),
  ];
}

/** A defragmentation frees only unused pages. Old revisions and deleted keys need a compaction first. */
function adviseReclaim({ commands }: CauseContext, member: MemberView): readonly [CommandStep, ...CommandStep[]] {
  // Without the API, the alarm state is unknown. If the alarm is not active yet, the next write raises it.
  if ((member.readings.quotaUsedRatio.value ?? 0) >= 1) return [commands.rescue('frees space and disarms the alarm')];
  const defrag = commands.defrag('one member at a time, the leader last');
  return isMostlyFree(member) ? [defrag] : [commands.compact('deletes all older revisions'), defrag];
}

export const noCompaction: CauseDefinition = {
  id: 'no-compaction',
  title: 'no compaction',
  outranks: ['fragmentation'],
  diagnostic: 'logs',
  chart: 'database',
  find: (context) => {
    const support = getFindings(context, ['compaction-stalled']);
    const { members } = context.view;
    if (support.length === 0) return [];
    const growth = findMaxReading(members, 'dbGrowthBytesPerSecond');
    return {
      confidence: 'high',
      headline: 'Compaction is not running: the database grows with every write.',
      brief: 'Compaction is not running',
      effect: `Reads and writes work until ${members.some(({ readings }) => hasNoQuota(readings.quotaBytes)) ? 'a disk is full' : 'the quota is reached'}.`,
      support,
      consequences: ['growth-forecast', 'db-size'],
      evidence: [
        support[0]?.text,
        growth !== undefined && growth.value > 0 && describeReading(growth.member, 'dbGrowthBytesPerSecond'),
      ],
      steps: [
        adviseCompaction(context),
        ...(adviseWithVotersDown(context, { isUrgent: false }) ?? [context.commands.compact('compacts once')]),
      ],
    };
  },
};

/** Much of the database file is unused, and only defragmentation frees that space. */
export const fragmentation: CauseDefinition = {
  id: 'fragmentation',
  title: 'fragmentation',
  diagnostic: 'defrag-plan',
  chart: 'database',
  find: (context) => {
    const support = getFindings(context, ['fragmentation']);
    const members = listAffectedMembers(context, support);
    if (members.length === 0) return [];
    return {
      about: getSoleMember(members),
      confidence: 'high',
      headline: `Most of the database file of ${joinLabels(members)} is unused.`,
      support,
      evidence: members.flatMap(describeSize),
      against: 'not live data: the size in use is far below the file size',
      steps: adviseWithVotersDown(context, { isUrgent: false }) ?? [
        context.commands.defrag('one member at a time; its clients wait meanwhile'),
      ],
    };
  },
};

function describeQuotaUse({ label, readings }: MemberView): string | undefined {
  const { dbSizeBytes, quotaBytes, dbInUseRatio } = readings;
  if (dbSizeBytes.value === undefined) return undefined;
  const quota = quotaBytes.value === undefined ? '' : ` of its ${formatBytes(quotaBytes.value)} quota`;
  const data = dbInUseRatio.value === undefined ? '' : `; ${formatRatio(dbInUseRatio.value)} of that is in use`;
  return `${label} uses ${formatBytes(dbSizeBytes.value)}${quota}${data}`;
}

function describeGrowth({ label, readings }: MemberView): string | undefined {
  const { value = 0 } = readings.dbGrowthBytesPerSecond;
  return value > 0 ? `the database of ${label} grows by ${formatBytes(value * 60)}/min` : undefined;
}

function describeSize(member: MemberView): string[] {
  const { dbSizeBytes, dbInUseBytes, quotaBytes } = member.readings;
  if (dbSizeBytes.value === undefined) return [];
  const used = dbInUseBytes.value === undefined ? '' : `, ${formatBytes(dbInUseBytes.value)} in use`;
  const quota = quotaBytes.value === undefined ? '' : `, quota ${formatBytes(quotaBytes.value)}`;
  return [`${member.label}: ${formatBytes(dbSizeBytes.value)}${used}${quota}`];
}

/** Any other active alarm must be resolved first. */
function adviseOtherAlarm({ view }: CauseContext): readonly Step[] | undefined {
  const [other] = listAlarmsExceptNospace(view);
  return other && [`Resolve ${formatAlarm(other)} first (see its finding)`];
}

/** Steps to free space while voters are down and a normal defragmentation is unsafe. Undefined if all are up. */
function adviseWithVotersDown(
  { view, commands }: CauseContext,
  { isUrgent }: { readonly isUrgent: boolean },
): PossibleCause['steps'] | undefined {
  const down = listUnavailableVoters(view);
  if (down.length === 0) return undefined;
  const names = joinLabels(down);
  if (countToleratedFailures(view) < 0) return [`Bring ${names} back first: compaction needs quorum`];
  const silent = down.filter((member) => canBeDefragmenting(view, member));
  if (silent.length > 0)
    return [
      `Wait for ${joinLabels(silent)} to respond. A defragmentation takes ${describeDefragDuration(view)}`,
      ...silent.map(checkOnHost),
    ];
  if (!isUrgent) return [`Bring ${names} back first, then compact and defragment`];
  const without = down.map(({ label }) => quoteShellArg(label)).join();
  const remark = `frees space on the other members and disarms the alarm; safer with ${names} back`;
  return [disruptive(commands.etcdoc(`rescue nospace --without ${without}`, remark))];
}

export const quotaDiffers: CauseDefinition = {
  id: 'quota-differs',
  title: 'quotas differ',
  alertRemedy: 'Set the same --quota-backend-bytes on all members.',
  chart: 'database',
  find: (context) => {
    const support = getFindings(context, ['member-differs']).filter(({ severity }) => severity !== 'info');
    return (support.length > 0 && explainSmallQuota(context, support)) || [];
  },
};

/** Blames a member's smaller quota, if raising it to match the other members would be enough. */
function explainSmallQuota({ view, commands }: CauseContext, support: readonly Finding[]): PossibleCause | undefined {
  const mismatch = findQuotaMismatch(view);
  if (!mismatch?.fitsLargestQuota) return undefined;
  const { members, text, largestBytes } = mismatch;
  const hasAlarm = isAlarmActive(view, 'NOSPACE');
  const errorChecks = hasAlarm ? listChecksTagged('server-error') : [];
  const down = listUnavailableVoters(view);
  return {
    about: getSoleMember(members),
    confidence: 'high',
    headline: `${text}${hasAlarm ? ` and ${plural(members, 'is', 'are')} full` : ''}.`,
    brief: `The quota of ${joinLabels(members)} is ${hasAlarm ? 'too small' : 'smaller'}`,
    effect: 'Reads and writes work. At the smallest quota, all members reject writes.',
    dont: hasAlarm ? 'delete keys or history: the data fits in the larger quota' : undefined,
    support,
    consequences: ['member-differs', 'quota-used', 'growth-forecast', ...errorChecks],
    evidence: members.map(
      (member) => `${member.label}: ${listReadingTexts(member, ['dbSizeBytes', 'quotaBytes']).join(', ')}`,
    ),
    steps: [
      down.length > 0 && `Bring ${joinLabels(down)} back first`,
      ...adviseSetting(members, toQuotaGoal(largestBytes), (lacking) =>
        disruptive(commands.setQuota('Raise the quota', lacking, largestBytes)),
      ),
      hasAlarm && commands.disarm('restores writes'),
    ],
  };
}
