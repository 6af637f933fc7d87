import { entryKinds } from '../../collector/etcd-files/entry-kinds.ts';
import { prefixesOf } from '../../collector/etcd-files/key-place.ts';
import { keyBytes } from '../../collector/etcd-files/key-text.ts';
import type { EntryFilter } from '../../inspect/entries/entry-filter.ts';
import { type LogFiles, lastSnapshotIn, lastTimeIn } from '../../inspect/entries/log-marks.ts';
import { dayMs, lastShown } from '../../model/basics/clock.ts';
import { UsageError } from '../../text/errors.ts';
import { commaList, type MomentOrClock, oneOf } from '../options/parsers.ts';

export type FilterFlags = {
  readonly follow?: boolean | undefined;
  readonly key?: string | undefined;
  readonly prefix?: string | undefined;
  readonly kind?: string | undefined;
  readonly writer?: string | undefined;
  readonly from?: MomentOrClock | undefined;
  readonly to?: MomentOrClock | undefined;
  readonly fromIndex?: number | undefined;
  readonly toIndex?: number | undefined;
  readonly fromSnapshot?: boolean | undefined;
};

/** The entries that the flags ask for, in this log. */
export async function filterOf(flags: FilterFlags, log: LogFiles): Promise<EntryFilter> {
  const { key, prefix, kind, writer, toIndex } = flags;
  if (toIndex !== undefined && (flags.fromIndex ?? 0) > toIndex)
    throw new UsageError('--to-index', 'it is before --from-index', 'swap the two');
  const kinds = commaList(oneOf(entryKinds.map((one) => one.replaceAll(' ', '-'))))('--kind');
  return {
    key: key === undefined ? undefined : keyBytes(key),
    prefixes: prefix === undefined ? undefined : prefixesOf(prefix).map(keyBytes),
    kinds: kind === undefined ? undefined : kinds(kind.replaceAll(' ', '-')).map((one) => one.replaceAll('-', ' ')),
    writer,
    fromIndex: flags.fromSnapshot ? ((await lastSnapshotIn(log)) ?? 0) + 1 : flags.fromIndex,
    toIndex,
    ...(await periodOf(flags, log)),
  };
}

/** A time of day so soon after the end of the log is one of the same day, and not of the day before. */
const soonMs = 3_600_000;

async function periodOf({ from, to, follow }: FilterFlags, log: LogFiles): Promise<Pick<EntryFilter, 'from' | 'to'>> {
  if (from === undefined && to === undefined) return {};
  const end = from === undefined && follow ? Date.now() : await lastTimeIn(log);
  if (end === undefined)
    throw new UsageError(
      from === undefined ? '--to' : '--from',
      'this WAL has no times, because it contains no Kubernetes objects',
      'use --from-index and --to-index',
    );
  const begins = typeof from === 'object' ? lastShown(from.msOfDay, end + soonMs) : from;
  const start = begins ?? (follow ? end : undefined);
  const ends =
    typeof to === 'object' ? lastShown(to.msOfDay, start === undefined ? end + soonMs : start + dayMs - 1) : to;
  if (begins !== undefined && ends !== undefined && ends < begins)
    throw new UsageError('--to', 'it is before --from', 'swap the two');
  return { from: begins, to: ends };
}
