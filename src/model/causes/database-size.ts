import type { CheckId } from '../basics/check-id.ts';
import { formatBytes, formatDuration, formatInteger, formatRatio, formatValue, namesOf } from '../basics/format.ts';
import { hasNoQuota } from '../basics/reading.ts';
import type { Step } from '../basics/step.ts';
import { fragmentationBounds } from '../checks/database-size.ts';
import { shellWord } from '../commands/command-line.ts';
import { alarmText, isOn, otherAlarms } from '../view/alarms.ts';
import { awayVoters, mayStillFail } from '../view/quorum.ts';
import { isBeyondRescue } from '../view/quota-room.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail } from './cause-row.ts';
import { findingsOf, highestReading, onlyOne, readingText } from './evidence.ts';
import { holdsKubernetes, limitObjects } from './limit-client.ts';
import { explainSmallQuota } from './quota-differs.ts';
import { fillerText } from './who-writes.ts';

const spaceChecks: readonly CheckId[] = ['quota-used', 'growth-forecast', 'fragmentation', 'db-size'];

const onlyLiveData = 'there are too few old revisions for a compaction to free enough';
const deleteOrRaise = 'Delete unneeded keys, or raise --quota-backend-bytes on all members';
const makeRoom = 'Find what fills the database, stop the writer and delete unneeded keys';

/** The database was full and etcd refuses writes. Once there is free space, only the alarm has to be disarmed. */
export const quotaExhausted: CauseRow = {
  id: 'quota-exhausted',
  title: 'quota exhausted',
  diagnostic: 'keyspace',
  states: ['nospace'],
  isInStatusLine: true,
  reads: 'alarms in Status.errors, dbSizeBytes, quotaBytes, dbInUseBytes',
  chart: 'database',
  namedBy: ['alarm-nospace'],
  find: (context) => {
    const support = findingsOf(context, ['alarm-nospace']);
    const fullest = highestReading(context.view.members, 'quotaUsedRatio');
    const member = fullest?.member ?? context.view.members.find(({ access }) => access !== 'down');
    if (support.length === 0 || !member) return [];
    const hasSpace = fullest === undefined ? hasNoQuota(member.readings.quotaBytes) : fullest.value < 0.75;
    const bySetting = hasSpace || afterOtherAlarm(context) ? undefined : explainSmallQuota(context, support);
    if (bySetting) return bySetting;
    const share = member.readings.dbInUseRatio.value;
    const mostlyFree = share !== undefined && share < fragmentationBounds.inUseRatio;
    const { commands } = context;
    const whileAway = afterOtherAlarm(context) ?? roomWhileAway(context, true);
    const isAllLive = whileAway === undefined && isBeyondRescue(member, context.view);
    return {
      confidence: 'high',
      headline: hasSpace
        ? 'The database has space again, but etcd still rejects writes.'
        : 'The database is full: etcd rejects all writes.',
      brief: hasSpace ? 'etcd still rejects writes' : 'The database is full',
      dont: hasSpace ? undefined : 'disarm before you defragment: the alarm comes back immediately',
      support,
      consequences: [...spaceChecks, 'grpc-failed', 'proposals-failed', 'compaction-stalled', 'write-load'],
      evidence: [
        ...(hasSpace
          ? ['the NOSPACE alarm stays active until it is disarmed']
          : [
              fullText(member),
              fillerText(context),
              isAllLive ? onlyLiveData : 'only defragmentation frees unused space',
            ]),
        detail(support[0]?.text),
        ...context.view.members.flatMap(databaseSizeText).map(detail),
      ],
      steps: hasSpace
        ? [...(whileAway ?? [commands.disarm('restores writes')]), detail('Keep watching the database size')]
        : [
            ...(isAllLive ? [deleteOrRaise, commands.keyspace()] : []),
            ...(whileAway ?? [
              commands.rescue(
                `${isAllLive ? 'only after that; ' : ''}frees space member by member, then disarms the alarm`,
              ),
            ]),
            // Defragmentation does not free live data, so the next writes would fill the database again.
            ...(mostlyFree || isAllLive ? [] : [makeRoom, commands.keyspace()]),
          ],
    };
  },
};

/** The database is nearly full, or will be soon at the rate at which it grows. */
export const quotaSoon: CauseRow = {
  id: 'quota-soon',
  title: 'quota almost exhausted',
  diagnostic: 'keyspace',
  reads: 'quotaUsedRatio, secondsToQuota, dbInUseRatio',
  chart: 'database',
  find: (context) => {
    const support = findingsOf(context, ['quota-used', 'growth-forecast']);
    const fullest = highestReading(context.view.members, 'quotaUsedRatio');
    if (support.length === 0 || !fullest || isOn(context.view, 'NOSPACE')) return [];
    const { member, value } = fullest;
    const bySetting = support.some(({ check }) => check === 'quota-used') && explainSmallQuota(context, support);
    if (bySetting) return bySetting;
    const share = member.readings.dbInUseRatio.value;
    const left = member.readings.secondsToQuota.value;
    const mostlyFree = share !== undefined && share < fragmentationBounds.inUseRatio;
    const usedUp = value >= 1;
    const fullIn = !usedUp && left !== undefined && left > 0 ? `full in about ${formatDuration(left)}` : undefined;
    const { commands } = context;
    const whileAway = roomWhileAway(
      context,
      support.some(({ check }) => check === 'quota-used'),
    );

    return {
      about: onlyOne(support.length === 1 ? [member] : context.view.members),
      confidence: 'high',
      headline: usedUp
        ? 'The database has reached its quota.'
        : fullIn
          ? `The database will be ${fullIn}.`
          : `The database is almost full: ${formatRatio(value)} of its quota is used.`,
      effect: usedUp
        ? 'Reads work. etcd rejects writes now, or from the next write on.'
        : 'Reads and writes work. At the quota, etcd rejects all writes.',
      dont: mostlyFree ? 'raise the quota: most of the file is unused' : undefined,
      support,
      consequences: spaceChecks,
      evidence: [
        fullText(member),
        fullIn && `${fullIn} at the current growth rate`,
        fillerText(context),
        ...context.view.members.flatMap(databaseSizeText).map(detail),
      ],
      against: mostlyFree ? 'not live data: most of the file is unused' : undefined,
      steps: [
        ...(mostlyFree
          ? []
          : [
              'Find what is growing, limit that client and delete unneeded keys',
              commands.keyspace(),
              ...limitObjects(context),
            ]),
        // Without the API the alarm is not known; if it is not on yet, the next write raises it.
        ...(whileAway ?? [
          usedUp
            ? commands.rescue('frees space and disarms the alarm')
            : commands.defrag('one member at a time, the leader last'),
        ]),
        !mostlyFree &&
          detail('Raise --quota-backend-bytes only if you need the data (8 GiB is the recommended maximum)'),
      ],
    };
  },
};

/** Nothing compacts old revisions, so the database grows with every write. */
export const noCompaction: CauseRow = {
  id: 'no-compaction',
  title: 'no compaction',
  diagnostic: 'logs',
  reads: 'secondsSinceCompaction, compacted revision, revision',
  chart: 'database',
  namedBy: ['compaction-stalled'],
  find: (context) => {
    const support = findingsOf(context, ['compaction-stalled']);
    const { revision, compactRevision, members } = context.view;
    if (support.length === 0) return [];
    const kept = revision === undefined ? undefined : Number(revision) - (compactRevision ?? 0);
    const growth = highestReading(members, 'dbGrowthBytesPerSecond');
    return {
      confidence: 'high',
      headline: 'Compaction is not running: the database grows with every write.',
      brief: 'Compaction is not running',
      effect: `Reads and writes work until ${members.some(({ readings }) => hasNoQuota(readings.quotaBytes)) ? 'a disk is full' : 'the quota is reached'}.`,
      support,
      consequences: ['growth-forecast', 'db-size'],
      evidence: [
        support[0]?.text,
        kept !== undefined && `${formatInteger(kept)} revisions retained`,
        growth && readingText(growth.member, 'dbGrowthBytesPerSecond'),
      ],
      steps: [
        holdsKubernetes(context)
          ? 'Make sure that a kube-apiserver reaches etcd and that its --etcd-compaction-interval is not 0'
          : 'Start etcd with --auto-compaction-mode=periodic --auto-compaction-retention=1h. On Kubernetes, check --etcd-compaction-interval of kube-apiserver instead',
        ...(roomWhileAway(context, false) ?? [context.commands.compact('compacts once')]),
      ],
    };
  },
};

/** Much of the database file is free space, which only a defragmentation returns to the disk. */
export const fragmentation: CauseRow = {
  id: 'fragmentation',
  title: 'fragmentation',
  diagnostic: 'defrag-plan',
  reads: 'dbInUseRatio, dbInUseBytes, dbSizeBytes',
  chart: 'database',
  namedBy: ['fragmentation'],
  find: (context) => {
    const support = findingsOf(context, ['fragmentation']);
    const members = context.view.members.filter(({ id }) => support.some(({ subject }) => subject === id));
    if (members.length === 0) return [];
    return {
      about: onlyOne(members),
      confidence: 'high',
      headline: `Most of the database file of ${namesOf(members)} is unused.`,
      support,
      evidence: members.flatMap(databaseSizeText),
      against: 'not live data: the size in use is far below the file size',
      steps: roomWhileAway(context, false) ?? [
        context.commands.defrag('one member at a time; its clients wait meanwhile'),
      ],
    };
  },
};

/** "cp-1 uses 8G of its quota of 8G; 39% of that is data". */
function fullText({ label, readings }: MemberView): string | undefined {
  const { dbSizeBytes, quotaBytes, dbInUseRatio } = readings;
  if (dbSizeBytes.value === undefined) return undefined;
  const quota = quotaBytes.value === undefined ? '' : ` of its ${formatBytes(quotaBytes.value)} quota`;
  const data = dbInUseRatio.value === undefined ? '' : `; ${formatRatio(dbInUseRatio.value)} of that is in use`;
  return `${label} uses ${formatBytes(dbSizeBytes.value)}${quota}${data}`;
}

function databaseSizeText(member: MemberView): string[] {
  const { dbSizeBytes, dbInUseBytes, quotaBytes } = member.readings;
  if (dbSizeBytes.value === undefined) return [];
  const used = dbInUseBytes.value === undefined ? '' : `, ${formatBytes(dbInUseBytes.value)} in use`;
  const quota = quotaBytes.value === undefined ? '' : `, quota ${formatBytes(quotaBytes.value)}`;
  return [`${member.label}: ${formatValue(dbSizeBytes.value, 'bytes')}${used}${quota}`];
}

/** Nothing else is done while another alarm is on, too. */
function afterOtherAlarm({ view }: CauseContext): readonly Step[] | undefined {
  const [other] = otherAlarms(view);
  return other && [`Resolve ${alarmText(other)} first (see its finding)`];
}

/** How room is made while voters are away, when no member may be defragmented as at other times. Undefined while all are there. */
function roomWhileAway({ view, commands }: CauseContext, isUrgent: boolean): readonly Step[] | undefined {
  const away = awayVoters(view);
  if (away.length === 0) return undefined;
  const names = namesOf(away);
  if (mayStillFail(view) < 0) return [`Bring ${names} back first: compaction needs quorum`];
  if (!isUrgent) return [`Bring ${names} back first, then compact and defragment`];
  const without = away.map(({ label }) => shellWord(label)).join();
  const remark = `frees space on the other members and disarms the alarm; safer with ${names} back`;
  return [commands.etcdoc(`rescue nospace --without ${without}`, remark)];
}
