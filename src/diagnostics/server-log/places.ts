import { statSync } from 'node:fs';
import { openHost } from '../../collector/discovery/host-files.ts';
import { matchingFiles } from '../../collector/discovery/matching-files.ts';
import { formatBytes } from '../../model/basics/format.ts';
import type { LogPlace } from '../../model/commands/distribution.ts';
import { distributionOf } from '../../model/commands/distributions.ts';
import { canBlockOn } from '../../system/guarded-fs/blocking-reads.ts';
import { guardRead } from '../../system/guarded-fs/guarded-fs.ts';
import { contentsOf } from '../../system/input/contents.ts';
import { shellWord } from '../../system/input/file-kinds.ts';
import { bytesOf, type OpenOptions } from '../../system/input/open-file.ts';
import type { HostPlace, LogTail } from '../diagnostic.ts';
import { journalSource } from './journal.ts';
import { type FoundLogs, fileSource, type LogSource } from './log-source.ts';

/** Where the etcd of this host writes its log. */
export const logPlacesOf = (place: HostPlace): readonly LogPlace[] =>
  place.logs ?? distributionOf(place.distribution).logs;

/** The first of these places that has a log since a time (wall ms). */
export function findLog(places: readonly LogPlace[], { root }: HostPlace, since: number, tail?: LogTail): FoundLogs {
  for (const one of places) {
    const found =
      'unit' in one
        ? { sources: [journalSource(one.unit, root, since, tail?.lines)] }
        : logFiles(one.files, root, since, tail?.bytes);
    if (found.sources.length > 0) return found;
  }
  return { sources: [] };
}

export function noLogText(places: readonly LogPlace[]): string {
  const looked =
    places.length > 0
      ? `Searched ${places.map((one) => ('unit' in one ? `the journal of ${one.unit}` : one.files)).join(', ')}`
      : 'etcd writes neither to a known file nor to the journal of a service';
  return `No log was found. ${looked}${process.geteuid?.() === 0 ? '' : '; most hosts let only root read it'}.`;
}

/** More than kubelet keeps. Nobody has asked for gigabytes to be read from the disk that etcd may wait for. */
const defaultMaxBytes = 64 * 1024 * 1024;

function logFiles(pattern: string, root: string, since: number, maxBytes = defaultMaxBytes): FoundLogs {
  const host = openHost(root);
  const files = matchingFiles(host, pattern)
    .flatMap((path) => fileAt(host.path(path)) ?? [])
    .filter(({ changedAt }) => changedAt >= since)
    .toSorted((a, b) => b.changedAt - a.changedAt);
  let room = maxBytes;
  const sources = files.flatMap(({ path, bytes }) => {
    const left = room;
    room -= bytes;
    // A rotated file would unpack to many times the size of a tail.
    if (left <= 0 || (maxBytes < defaultMaxBytes && /\.(?:gz|zst|xz|bz2|lz4)$/.test(path))) return [];
    const source = bytes <= left ? fileSource(path, bytes, true) : endOfFile(path, bytes - left, left);
    return {
      ...source,
      open: (options: OpenOptions) => source.open({ ...options, guard: (read) => guardRead(path, read) }),
    };
  });
  const all = shellWord(root === '/' ? pattern : root + pattern);
  const limit = `Only the newest ${formatBytes(maxBytes)} of ${formatBytes(maxBytes - room)} were read. To read all of it: etcdoc diagnose logs --log-file ${all}`;
  // Oldest first, as the lines are.
  return { sources: sources.reverse(), limit: room < 0 ? limit : undefined };
}

function fileAt(path: string) {
  if (!canBlockOn(path)) return undefined;
  try {
    const stat = statSync(path);
    return stat.isFile() ? { path, bytes: stat.size, changedAt: stat.mtimeMs } : undefined;
  } catch {
    return undefined;
  }
}

/** A file from the first line after `start` on. One that is packed can only be read from its beginning. */
const endOfFile = (path: string, start: number, bytes: number): LogSource => ({
  ...fileSource(path, bytes, true),
  async *open(options) {
    for await (const content of contentsOf(path, options))
      yield content.packing.length > 0 || content.kind !== undefined
        ? content
        : { ...content, bytes: afterLineEnd(bytesOf(path, options, start)) };
  },
});

async function* afterLineEnd(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let isAfter = false;
  for await (const piece of bytes) {
    const from: number = isAfter ? 0 : piece.indexOf('\n') + 1;
    isAfter ||= from > 0;
    if (isAfter) yield piece.subarray(from);
  }
}
