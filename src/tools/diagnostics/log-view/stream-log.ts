import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import type { ServerLogEntry } from '../../../logs/parse/log-entry.ts';
import { createEntryReader } from '../../../logs/parse/read-entries.ts';
import {
  describeMissingLog,
  explainInvisibleLog,
  findServerLog,
  getLogLocations,
} from '../../../logs/sources/find-logs.ts';
import { type FollowLimits, type LogFollower, openLogFollower } from '../../../logs/sources/follow-log.ts';
import { readLogSources } from '../../../logs/sources/log-source.ts';
import type { Step } from '../../../model/core/step.ts';
import { runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import { runToEnd } from '../../../system/progress.ts';
import { errorMessage } from '../../../text/errors.ts';

/** An entry without a timestamp gets that of the previous one. `log` is the name of the file or journal. */
export type LogListener = (entry: ServerLogEntry, at: number, log: string) => void;

/** `gaps` says what could not be read. Without `source`, no log was found. */
export type StreamStatus = { readonly source: string | undefined; readonly gaps: readonly Step[] };

/** In wall ms. Without `to`, the log is followed. */
type Period = { readonly from: number; readonly to?: number | undefined };

const tail = { bytes: 32 * 2 ** 20, lines: 50_000 };
const limits: FollowLimits = { chunkBytes: 2 * 2 ** 20, firstDistances: [2, 1], journalLines: 10_000 };
/** Each read of a journal starts a process. */
const pollMs = { file: 1000, journal: 2000 };

/** Passes the entries of a period to `onEntry`, and yields after each read. It keeps no line. */
export async function* streamLog(
  location: EtcdLocation,
  { from, to }: Period,
  onEntry: LogListener,
  signal: AbortSignal,
): AsyncGenerator<StreamStatus, void> {
  const locations = getLogLocations(location);
  // The first read ends at this time and the follower begins there, so that no line is counted twice.
  const handoverAt = to ?? Math.floor(Date.now() / 1000 - 1) * 1000;
  const { sources, limitNote } = await runDeferredReads(() => findServerLog(locations, location, from, tail));
  let hasOlder = false;
  const { failures } = await runToEnd(
    readLogSources(sources, { signal, since: from }, ({ name }) =>
      withTimes(from, (entry, at) => {
        hasOlder ||= at < from;
        if (at >= from && at < handoverAt) onEntry(entry, at, name);
      }),
    ),
  );
  const gaps = [...failures, ...(limitNote === undefined || hasOlder ? [] : [limitNote])];
  const open = () => openLogFollower(locations, location, Date.now() - handoverAt + 1000, limits);
  const follower = await open();
  const source = sources.at(-1)?.name ?? follower?.name;
  if (source === undefined)
    yield { source, gaps: [explainInvisibleLog(locations, location) ?? describeMissingLog(locations)] };
  else if (to !== undefined || follower === undefined) yield { source, gaps };
  else
    for await (const status of follow({ first: follower, open, handoverAt }, onEntry, signal))
      yield { source: follower.isJournal ? source : status.source, gaps: [...gaps, ...status.gaps] };
}

type Following = {
  readonly first: LogFollower;
  readonly open: () => Promise<LogFollower | undefined>;
  readonly handoverAt: number;
};

async function* follow(
  { first, open, handoverAt }: Following,
  onEntry: LogListener,
  signal: AbortSignal,
): AsyncGenerator<StreamStatus, void> {
  let follower = first;
  let isNew = true;
  let hasSkipped = false;
  while (!signal.aborted) {
    const read = await readNewLines(follower, isNew ? handoverAt : undefined, onEntry, signal);
    hasSkipped ||= read.hasSkipped;
    const skipped = hasSkipped ? ['The log grows too fast: some lines are not counted.'] : [];
    yield { source: follower.name, gaps: [...skipped, ...read.failures] };
    await sleep(follower.isJournal ? pollMs.journal : pollMs.file, undefined, { signal });
    // The kubelet begins a new file at each restart.
    const newest = follower.isJournal ? undefined : await open();
    const hasMoved = newest !== undefined && newest.name !== follower.name;
    isNew = hasMoved || (isNew && read.failures.length > 0);
    if (hasMoved) follower = newest;
  }
}

/** `since` is set for the first read, which starts at the file's tail and so has lines that were already counted. */
async function readNewLines(
  follower: LogFollower,
  since: number | undefined,
  onEntry: LogListener,
  signal: AbortSignal,
) {
  try {
    const chunks = await follower.read(signal);
    const emit = withTimes(since === undefined ? Date.now() : 0, (entry, at) => {
      if (at >= (since ?? 0)) onEntry(entry, at, follower.name);
    });
    const reader = createEntryReader({ isLocal: true }, emit);
    for (const { text } of chunks) reader.write(text);
    reader.end();
    return { hasSkipped: since === undefined && chunks.some(({ followsGap }) => followsGap), failures: [] };
  } catch (error) {
    return { hasSkipped: false, failures: [`${follower.name}: ${errorMessage(error)}`] };
  }
}

function withTimes(initialAt: number, emit: (entry: ServerLogEntry, at: number) => void) {
  let at = initialAt;
  return (entry: ServerLogEntry): void => {
    at = (entry.kind === 'etcd' ? entry.line.at : entry.at) ?? at;
    emit(entry, at);
  };
}
