import { join } from 'node:path';
import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { globHostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import { canSeeJournal, canSeePath, explainInvisible } from '../../etcd/discovery/visibility.ts';
import { listFolder } from '../../etcd/files/list-folder.ts';
import { tryStatPath } from '../../etcd/files/walk.ts';
import type { ServerLogLocation } from '../../model/commands/distribution-profile.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { guardRead } from '../../system/guarded-fs/guarded-fs.ts';
import { openInputFiles } from '../../system/input/input-files.ts';
import { type OpenOptions, standardInput, streamRawBytes } from '../../system/input/open-file.ts';
import { tryOr } from '../../system/try-or.ts';
import { formatBytes } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { createJournalSource, invisibleJournal } from './journal.ts';
import type { LogTail } from './log-selection.ts';
import { createFileSource, type FoundLogs, type LogSource } from './log-source.ts';

/** More than kubelet retains, but little enough not to burden the disk that etcd might be waiting for. */
const defaultMaxBytes = 64 * 1024 * 1024;
export const kernelLogFiles = ['/var/log/kern.log*', '/var/log/kernel.log*'];

let isStdinConsumed = false;

export const getLogLocations = (location: EtcdLocation): readonly ServerLogLocation[] =>
  location.logs ?? getDistributionProfile(location.distribution).logs;

/** Uses the first location that has a log since `since` (epoch ms). */
export function findServerLog(
  locations: readonly ServerLogLocation[],
  etcd: EtcdLocation,
  since: number,
  tail?: LogTail,
): FoundLogs {
  const { root } = etcd;
  for (const location of locations) {
    if ('unit' in location && !canSeeJournal(etcd.visibility)) continue;
    const found =
      'unit' in location
        ? { sources: [createJournalSource(location.unit, root, since, tail?.lines)] }
        : findLogFiles(location.files, root, since, tail?.bytes);
    if (found.sources.length > 0) return found;
  }
  return { sources: [] };
}

/** Returns undefined if every location is visible, so that the log is really missing. */
export function explainInvisibleLog(locations: readonly ServerLogLocation[], etcd: EtcdLocation): string | undefined {
  const { root, visibility } = etcd;
  if (locations.some((location) => 'files' in location && !canSeePath(visibility, join(root, location.files))))
    return explainInvisible(visibility, "the host's logs");
  const isInJournal = locations.some((location) => 'unit' in location);
  return isInJournal && !canSeeJournal(visibility) ? `${invisibleJournal}: run etcdoc on the node` : undefined;
}

export function describeMissingLog(locations: readonly ServerLogLocation[]): string {
  const searched =
    locations.length > 0
      ? `Searched ${locations.map((location) => ('unit' in location ? `the journal of ${location.unit}` : location.files)).join(', ')}`
      : 'etcd writes neither to a known file nor to the journal of a service';
  return `No log was found. ${searched}${process.geteuid?.() === 0 ? '' : '; most hosts let only root read it'}.`;
}

function findLogFiles(pattern: string, root: string, since: number, maxBytes = defaultMaxBytes): FoundLogs {
  const host = openHost(root);
  // A log that is named in full can have been rotated too.
  const rotated = /^[^*]*\.log$/.test(pattern)
    ? globHostFiles(host, `${pattern}*`).filter((path) => path !== pattern && getLogSeries(path) === pattern)
    : [];
  const all = [...globHostFiles(host, pattern), ...rotated].flatMap((path) => statFile(host.path(path)) ?? []);
  const files = sortNewestFirst(all.filter(({ changedAt }) => changedAt >= since));
  let budget = maxBytes;
  const sources = files.flatMap(({ path, bytes }) => {
    const remaining = budget;
    budget -= bytes;
    // A compressed file would expand to many times the size of the tail.
    if (remaining <= 0 || (maxBytes < defaultMaxBytes && /\.(?:gz|zst|xz|bz2|lz4)$/.test(path))) return [];
    const source =
      bytes <= remaining
        ? createFileSource(path, bytes, { isLocal: true })
        : createTailSource(path, bytes - remaining, remaining);
    return {
      ...source,
      open: (options: OpenOptions) => source.open({ ...options, guard: (read) => guardRead(path, read) }),
    };
  });
  const glob = quoteShellArg(root === '/' ? pattern : root + pattern);
  const limit = `Only the newest ${formatBytes(maxBytes)} of ${formatBytes(maxBytes - budget)} were read. To read all of it: etcdoc diagnose logs --log-file ${glob}`;
  // Oldest first, like the lines within a file.
  return { sources: sources.reverse(), limitNote: budget < 0 ? limit : undefined };
}

/** The path without the suffix of a rotation. The files of one container or service have the same series. */
export const getLogSeries = (path: string): string =>
  path.replace(/(?:[.-]\d[\d-]*)?(?:\.(?:gz|zst|xz|bz2|lz4))?$/, '');

/** The kubelet compresses a file at the next rotation, so only the time in its name shows its place. */
function sortNewestFirst<File extends { path: string; changedAt: number }>(files: readonly File[]): readonly File[] {
  const getStamp = ({ path }: File) => Number(/\.(\d{8}-\d{6})(?:\.gz)?$/.exec(path)?.[1]?.replace('-', '') ?? 1e15);
  const byAge = files.toSorted((a, b) => b.changedAt - a.changedAt);
  const series = Map.groupBy(byAge, ({ path }) => getLogSeries(path));
  return [...series.values()].flatMap((own) => own.sort((a, b) => getStamp(b) - getStamp(a)));
}

function statFile(path: string) {
  const stat = tryOr(() => deferredFs.stat(path), undefined);
  return stat?.isFile ? { path, bytes: stat.size, changedAt: stat.mtimeMs } : undefined;
}

/** Starts at the first full line after `start`. A compressed file is read from its beginning. */
const createTailSource = (path: string, start: number, bytes: number): LogSource => ({
  ...createFileSource(path, bytes, { isLocal: true }),
  async *open(options) {
    for await (const content of openInputFiles(path, options))
      yield content.formats.length > 0 || content.kind !== undefined
        ? content
        : { ...content, bytes: skipPartialLine(streamRawBytes(path, options, start)) };
  },
});

async function* skipPartialLine(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let hasSkipped = false;
  for await (const chunk of bytes) {
    const from: number = hasSkipped ? 0 : chunk.indexOf('\n') + 1;
    hasSkipped ||= from > 0;
    if (hasSkipped) yield chunk.subarray(from);
  }
}

/** Expands directories recursively, and deduplicates files by inode. */
export function expandLogPaths(paths: readonly string[]): FoundLogs {
  const toSource = (path: string, bytes?: number) => createFileSource(path, bytes, { isLocal: false });
  const sources: LogSource[] = [];
  const gaps = new Set<string>();
  const seen = new Set<string>();
  const add = (path: string, stat = tryStatPath(path)): void => {
    const identity = stat === undefined ? path : `${stat.dev} ${stat.ino}`;
    if (seen.has(identity)) return;
    seen.add(identity);
    if (!stat?.isDirectory()) return void sources.push(toSource(path, stat?.isFile() ? stat.size : undefined));
    const listing = listFolder(path, () => false);
    for (const gap of listing.gaps) gaps.add(gap);
    for (const file of listing.files) add(file.path, file.stat);
  };
  for (const path of new Set(paths))
    if (path !== standardInput) add(path);
    else if (isStdinConsumed) gaps.add('standard input can only be read once: save it to a file and pass that');
    else {
      isStdinConsumed = true;
      sources.push(toSource(path));
    }
  return { sources, gaps: [...gaps] };
}
