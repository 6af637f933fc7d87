import type { CheckId } from '../basics/check-id.ts';
import { formatBytes, formatDuration, formatInteger, formatRatio, formatValue, namesOf } from '../basics/format.ts';
import { hasNoQuota } from '../basics/reading.ts';
import type { Step } from '../basics/step.ts';
import { fragmentationBounds } from '../checks/database-size.ts';
import { shellWord } from '../commands/command-line.ts';
import { alarmText, isOn, otherAlarms } from '../view/alarms.ts';
import { awayVoters, mayStillFail } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail } from './cause-row.ts';
import { findingsOf, highestReading, onlyOne, readingText } from './evidence.ts';
import { limitObjects } from './limit-client.ts';
import { fillerText } from './who-writes.ts';

const spaceChecks: readonly CheckId[] = ['quota-used', 'growth-forecast', 'fragmentation', 'db-size'];

const makeRoom = 'find what fills it; stop the writer, delete what is not needed';

/** The database was full and etcd refuses writes. Once there is free space, only the alarm has to be disarmed. */
export const quotaExhausted: CauseRow = {
  id: 'quota-exhausted',
  title: 'quota exhausted',
  reads: 'alarms in Status.errors, dbSizeBytes, quotaBytes, dbInUseBytes',
  chart: 'database',
  namedBy: ['alarm-nospace'],
  find: (context) => {
    const support = findingsOf(context, ['alarm-nospace']);
    const fullest = highestReading(context.view.members, 'quotaUsedRatio');
    const member = fullest?.member ?? context.view.members.find(({ access }) => access !== 'down');
    if (support.length === 0 || !member) return [];
    const hasSpace = fullest === undefined ? hasNoQuota(member.readings.quotaBytes) : fullest.value < 0.75;
    const share = member.readings.dbInUseRatio.value;
    const mostlyFree = share !== undefined && share < fragmentationBounds.inUseRatio;
    const { commands } = context;
    const whileAway = afterOtherAlarm(context) ?? roomWhileAway(context, true);
    return {
      confidence: 'high',
      headline: hasSpace
        ? 'etcd still refuses every write, although the database has space again.'
        : 'The database is full: etcd refuses every write.',
      dont: hasSpace ? undefined : 'disarm before the defragmentation: the alarm comes back at once',
      support,
      consequences: [...spaceChecks, 'grpc-failed', 'proposals-failed', 'compaction-stalled', 'write-load'],
      evidence: [
        ...(hasSpace
          ? ['the alarm NOSPACE stays on until it is disarmed']
          : [fullText(member), fillerText(context), 'what is free in the file only a defragmentation returns']),
        detail(support[0]?.text),
        ...context.view.members.flatMap(databaseSizeText).map(detail),
      ],
      steps: hasSpace
        ? [
            ...(whileAway ?? [commands.disarm('writes work again from here on')]),
            detail('watch the size: it was full once'),
          ]
        : [
            ...(whileAway ?? [commands.rescue('makes room member by member, ends the alarm')]),
            // Data that is wanted no defragmentation returns: the next writes would fill the database again.
            ...(mostlyFree ? [] : [makeRoom, commands.keyspace()]),
          ],
    };
  },
};

/** The database is nearly full, or will be soon at the rate at which it grows. */
export const quotaSoon: CauseRow = {
  id: 'quota-soon',
  title: 'quota soon exhausted',
  reads: 'quotaUsedRatio, secondsToQuota, dbInUseRatio',
  chart: 'database',
  find: (context) => {
    const support = findingsOf(context, ['quota-used', 'growth-forecast']);
    const fullest = highestReading(context.view.members, 'quotaUsedRatio');
    if (support.length === 0 || !fullest || isOn(context.view, 'NOSPACE')) return [];
    const { member, value } = fullest;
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
    const way = 'member by member, the leader last';
    return {
      about: onlyOne(support.length === 1 ? [member] : context.view.members),
      confidence: 'high',
      headline: usedUp
        ? 'The database has reached its quota: writes are refused, or will be.'
        : fullIn
          ? `The database is ${fullIn}.`
          : `The database is nearly full: ${formatRatio(value)} of its quota is used.`,
      effect: usedUp
        ? 'Reads work. Writes are refused, or will be with the next one.'
        : 'Reads and writes work. When the quota is reached, etcd refuses every write.',
      dont: mostlyFree ? 'raise the quota: most of the file is free space' : undefined,
      support,
      consequences: spaceChecks,
      evidence: [
        fullText(member),
        fullIn && `${fullIn} if it goes on growing so`,
        fillerText(context),
        ...context.view.members.flatMap(databaseSizeText).map(detail),
      ],
      against: mostlyFree ? 'not data: most of the file is free space' : undefined,
      steps: [
        ...(mostlyFree
          ? []
          : [
              'find what grows, limit that client, and delete what is not needed',
              commands.keyspace(),
              ...limitObjects(context),
            ]),
        // Without the API the alarm is not known; if it is not on yet, the next write raises it.
        ...(whileAway ?? [usedUp ? commands.rescue(`makes room ${way}, and ends the alarm`) : commands.defrag(way)]),
        !mostlyFree && detail('raise --quota-backend-bytes (8 GiB at most is advised) only if the data is wanted'),
      ],
    };
  },
};

/** Nothing compacts old revisions, so the database grows with every write. */
export const noCompaction: CauseRow = {
  id: 'no-compaction',
  title: 'no compaction',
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
      headline: 'Nothing compacts old revisions: the database grows with every write.',
      effect: `Reads and writes work until ${members.some(({ readings }) => hasNoQuota(readings.quotaBytes)) ? 'a disk is full' : 'the quota is reached'}.`,
      support,
      consequences: ['growth-forecast', 'db-size'],
      evidence: [
        support[0]?.text,
        kept !== undefined && `${formatInteger(kept)} revisions kept`,
        growth && readingText(growth.member, 'dbGrowthBytesPerSecond'),
      ],
      steps: [
        'on Kubernetes: kube-apiserver --etcd-compaction-interval (5m) must not be 0, and one apiserver must reach etcd',
        'elsewhere: etcd --auto-compaction-mode=periodic --auto-compaction-retention=1h',
        ...(roomWhileAway(context, false) ?? [context.commands.compact('once, by hand')]),
      ],
    };
  },
};

/** Much of the database file is free space, which only a defragmentation returns to the disk. */
export const fragmentation: CauseRow = {
  id: 'fragmentation',
  title: 'fragmentation',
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
      headline: `Most of the database file of ${namesOf(members)} is free space.`,
      support,
      evidence: members.flatMap(databaseSizeText),
      against: 'not the data: what is in use is far smaller than the file',
      steps: roomWhileAway(context, false) ?? [
        context.commands.defrag('one member after the other; its clients wait meanwhile'),
      ],
    };
  },
};

/** "cp-1 uses 8G of its quota of 8G; 39% of that is data". */
function fullText({ label, readings }: MemberView): string | undefined {
  const { dbSizeBytes, quotaBytes, dbInUseRatio } = readings;
  if (dbSizeBytes.value === undefined) return undefined;
  const quota = quotaBytes.value === undefined ? '' : ` of its quota of ${formatBytes(quotaBytes.value)}`;
  const data = dbInUseRatio.value === undefined ? '' : `; ${formatRatio(dbInUseRatio.value)} of that is data`;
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
  return other && [`end ${alarmText(other)} first, as its finding says`];
}

/** How room is made while voters are away, when no member may be defragmented as at other times. Undefined while all are there. */
function roomWhileAway({ view, commands }: CauseContext, isUrgent: boolean): readonly Step[] | undefined {
  const away = awayVoters(view);
  if (away.length === 0) return undefined;
  const names = namesOf(away);
  if (mayStillFail(view) < 0) return [`bring ${names} back first: without a quorum nothing is compacted or written`];
  if (!isUrgent) return [`bring ${names} back first, then compact and defragment`];
  const without = away.map(({ label }) => shellWord(label)).join();
  const remark = `makes room in the others, and ends the alarm; better with ${names} back`;
  return [commands.etcdoc(`rescue nospace --without ${without}`, remark)];
}
