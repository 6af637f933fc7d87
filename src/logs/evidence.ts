import { uptime } from 'node:os';
import type { EtcdLocation } from '../etcd/discovery/etcd-location.ts';
import { canSeeProcesses } from '../etcd/discovery/visibility.ts';
import { openHostWithProc } from '../etcd/host/kernel-files.ts';
import { readProcessStart } from '../etcd/host/process-stats.ts';
import { getDistributionProfile } from '../model/commands/distributions.ts';
import type { Progress } from '../system/progress.ts';
import { plural } from '../util/format.ts';
import { type ApiServerSummary, createApiServerLog, formatApiRequest } from './api-server.ts';
import { createClientLog } from './client-log.ts';
import type { TimeJump } from './clock-steps.ts';
import { maxShutdownMs } from './exits.ts';
import { formatExitLine } from './format-line.ts';
import { readHostExits } from './host-exits.ts';
import { createHostLog } from './host-log.ts';
import { precisionMs } from './lifecycle.ts';
import { addLineStats, createKindResolver, type LineStats, toLogLine } from './line-stats.ts';
import {
  addExitReport,
  createMemberTally,
  type MemberLogSummary,
  type MemberTally,
  summarizeTallies,
  tallyEvent,
  tallyLine,
} from './member-tally.ts';
import type { LogMember, LogWriter } from './members.ts';
import { createClientLineReader } from './parse/client-lines.ts';
import type { LogLine, OtherEntry } from './parse/log-entry.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { forcedClusterPattern, startPattern } from './patterns/server.ts';
import type { RaftState } from './raft-state.ts';
import { type LogReadOptions, type LogReadResult, readOtherLog, readServerLog, resolveLocalSince } from './read.ts';
import { isNearLogEnd } from './read-summary.ts';
import { type CleanRestart, createPlannedTest, overlappingStopsKind, reviewRestarts } from './restarts.ts';
import { findJournal } from './sources/journal.ts';
import { readsClientLogs } from './sources/log-selection.ts';

/** Combines etcd's log with what systemd, the container runtime, the kernel and etcd's clients report. */
export type LogEvidence = {
  /** Totals over all members and clients. */
  readonly kinds: ReadonlyMap<LogKind, LineStats>;
  readonly members: readonly MemberEvidence[];
  readonly writers: readonly WriterEvidence[];
  /** The restarts that the logs of all members show to be harmless. */
  readonly restarts: readonly CleanRestart[];
  readonly apiServer: ApiServerSummary;
  /** Why a quiet log is not OK, although nothing reports a failure of etcd. */
  readonly doubt?: string | undefined;
  readonly read: LogReadResult;
};

export type MemberEvidence = Pick<LogMember, 'label' | 'id'> & MemberLogSummary;

/** The lines of a member in one pod, host or file. Times are in epoch ms, or 0 without timestamps. */
export type WriterEvidence = Readonly<LogWriter> & {
  readonly label: string;
  readonly from: number;
  readonly to: number;
  readonly startedAt: number | undefined;
  /** Whether it started with --force-new-cluster. */
  readonly isForced: boolean;
  readonly raft: RaftState;
};

export const slowApiServerKind: LogKind = {
  id: 'api-server-slow',
  title: 'slow API server request',
  severity: 'warning',
  advice: 'api-server-slow',
};

/** Reads the specified files, or else all local logs. Returns undefined if canceled. */
export async function* readLogEvidence(options: LogReadOptions): AsyncGenerator<Progress, LogEvidence | undefined> {
  const tallies = new Map<LogWriter, MemberTally>();
  const getTally = (writer: LogWriter) => tallies.getOrInsertComputed(writer, createMemberTally);
  const resolveKind = createKindResolver();
  const clientLog = createClientLog(createKindResolver());
  const hostLog = createHostLog();
  const apiServerLog = createApiServerLog(options);
  let order = 0;
  const serverLog = yield* readServerLog(options, {
    onLine: (line, writer, log) => tallyLine(getTally(writer), line, { log, order: ++order }, resolveKind),
    onEvent: (event, at, writer, log) => tallyEvent(getTally(writer), event, at, { log, order: ++order }),
    onHostLine: (line, origin, log) => hostLog.addLine(line, { origin, log, order: ++order }),
    onTrace: apiServerLog.addLine,
    ...(readsClientLogs(options.log) && { onClientLine: clientLog.addLine }),
  });
  if (serverLog === undefined) return undefined;
  const listenTo = (program: string) => {
    const readLine = createClientLineReader(program);
    return (entry: OtherEntry) => {
      const line = readLine(entry);
      if (line !== undefined) clientLog.addLine(line, program);
    };
  };
  // The local log has only one member, so all exits on this host are attributed to it.
  const hostTally = createMemberTally();
  const notes = [...serverLog.notes];
  if (options.log.files === undefined) {
    notes.push(...(yield* readHostExits(options, (report) => addExitReport(hostTally, report))));
    const { supervisorUnit: unit } = getDistributionProfile(options.location.distribution);
    if (unit !== undefined && readsClientLogs(options.log)) {
      const journal = await findJournal(
        unit,
        options.location,
        resolveLocalSince(options.log),
        options.log.tail?.lines,
      );
      notes.push(...(yield* readOtherLog([], options, listenTo(unit), journal)).notes);
    }
  }
  const apiServer = yield* apiServerLog.finish(listenTo('kube-apiserver'));
  if (options.signal.aborted) return undefined;
  const bootedAt = options.log.files === undefined ? findBootTime(options.location) : undefined;
  const logs = serverLog.members.map((member) => ({
    ...member,
    parts: [...member.writers.flatMap((writer) => tallies.get(writer) ?? []), hostTally],
  }));
  const { planned, overlap, limitNote } = reviewRestarts(serverLog.isInterleaved ? [] : logs);
  if (limitNote !== undefined) notes.push(limitNote);
  const members = logs.map(({ label, id, writers, parts }) => {
    const canBeMixed = writers.some(({ origin }) => serverLog.fileOrigins.has(origin));
    const summary = summarizeTallies(parts, findServingTime(writers, tallies), createPlannedTest(planned), canBeMixed);
    return { label, id, writers, ...summary, history: { ...summary.history, bootedAt } };
  });
  const kinds = new Map<LogKind, LineStats>(overlap && [[overlappingStopsKind, overlap]]);
  const clients = clientLog.finish(serverLog, (origin) => {
    const own = members.filter(({ writers }) => writers.some((writer) => writer.origin === origin));
    // The name of a file does not reveal its host.
    const isHost = ({ origin: other }: LogWriter) => other !== '' && !serverLog.fileOrigins.has(other);
    const candidates =
      own.length > 0 ? own : members.filter(({ writers }) => !isHost({ origin }) || !writers.every(isHost));
    return Math.max(0, ...candidates.map(({ servingAt }) => servingAt));
  });
  const host = hostLog.finish(members, serverLog);
  for (const counted of [...members.map((member) => member.kinds), clients.kinds, host.kinds])
    for (const [kind, stats] of counted) addLineStats(kinds, kind, stats);
  for (const slow of apiServer.slow)
    addLineStats(kinds, slowApiServerKind, { ...slow, example: toLogLine(formatApiRequest(slow), slow.last) });
  const etcdLogs = [...new Set([...serverLog.etcdLogs, ...clients.logs, ...host.logs])];
  notes.push(...describeIgnored([...host.ignored, ...clients.ignored]));
  const writers = serverLog.members.flatMap((member) => listWriters(member, tallies));
  return {
    kinds,
    members,
    writers,
    restarts: planned,
    apiServer,
    doubt: host.doubt,
    read: { ...serverLog, etcdLogs, notes },
  };
}

/** Whether the times skip ahead shortly before the end of the log, without an exit or a start that explains it. */
export function isUnexplainedSilence({ from, to, end }: TimeJump, members: readonly MemberEvidence[]): boolean {
  const isInSilence = (at = 0) => at > from && at <= to + precisionMs;
  const wasDown = ({ lastStart, exits }: MemberEvidence) =>
    isInSilence(lastStart?.at) || exits.some(({ at = 0 }) => at >= from - maxShutdownMs && at < to);
  return isNearLogEnd(to, end) && !members.some(wasDown);
}

const maxIgnoredNotes = 3;

function describeIgnored(lines: readonly LogLine[]): string[] {
  const notes = lines
    .slice(0, maxIgnoredNotes)
    .map((line) => `Not counted, because etcd's own log is better evidence: ${formatExitLine(line)}`);
  const rest = lines.length - notes.length;
  return rest === 0 ? notes : [...notes, `Not counted for the same reason: ${plural(rest, '# more message')}.`];
}

function listWriters({ label, writers }: LogMember, tallies: ReadonlyMap<LogWriter, MemberTally>): WriterEvidence[] {
  const hasOneOrigin = writers.every(({ origin }) => origin === writers[0]?.origin);
  return writers.flatMap((writer) => {
    const tally = tallies.get(writer);
    if (tally === undefined || !writer.hasLines) return [];
    const { kinds, raft, firstAt = 0, newest } = tally;
    const times = { from: firstAt, to: newest?.at ?? 0, startedAt: kinds.get(startPattern)?.last };
    const isForced = kinds.has(forcedClusterPattern);
    return [{ ...writer, ...times, label: hasOneOrigin ? label : writer.origin, isForced, raft }];
  });
}

/** A node in a container, as with kind, boots when its first process starts. A pod's first process is its own. */
function findBootTime({ root, visibility }: EtcdLocation): number {
  const initStartedAt = canSeeProcesses(visibility) ? readProcessStart(openHostWithProc(root), 1) : Number.NaN;
  return Math.round(Number.isNaN(initStartedAt) ? Date.now() - uptime() * 1000 : initStartedAt);
}

/** A start is logged before the member's ID. If that ID is new, as after a restore, an unnamed writer finishes it. */
function findServingTime(own: readonly LogWriter[], tallies: ReadonlyMap<LogWriter, MemberTally>): number {
  const canBeSame = (writer: LogWriter) =>
    own.includes(writer) || (writer.name === undefined && own.some(({ origin }) => origin === writer.origin));
  return Math.max(0, ...[...tallies].map(([writer, { servingAt = 0 }]) => (canBeSame(writer) ? servingAt : 0)));
}
