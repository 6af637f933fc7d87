import { formatBytes, formatPerSecond, formatRatio } from '../basics/format.ts';
import type { Moment } from '../history/moment.ts';
import { writeWeight } from '../sample/writes-sample.ts';
import { recentSeconds, writesOver } from './writes.ts';
import { type WriterView, type WritesView, whatIsWritten } from './writes-view.ts';

/** Who writes now, whatever the window; undefined where no log is read. */
export function recentWrites(moment: Moment): WritesView | undefined {
  const writes = writesOver(moment, recentSeconds);
  return writes !== undefined && writes.seconds > 0 ? writes : undefined;
}

/** A writer is named when it does at least this part of the writes, or of the bytes. */
export const leastShare = 0.4;
/** Below this weight (see `writeWeight`) even the only writer does not make a cluster busy. */
const leastWeight = 10;

/** The one writer that makes most of the writes or of the bytes now; undefined when several share them, or they are few. */
export function mainWriter(moment: Moment): WriterView | undefined {
  const writes = recentWrites(moment);
  const [first] = writes?.writers ?? [];
  if (writes === undefined || first === undefined) return undefined;
  if (writeWeight(first.writesPerSecond, first.bytesPerSecond) < leastWeight) return undefined;
  const ofBytes = first.bytesPerSecond / Math.max(1, writes.total.bytesPerSecond);
  return Math.max(first.share, ofBytes) >= leastShare ? first : undefined;
}

/** "label-sync writes configmaps in ci 40/s" */
export const writerText = (writer: WriterView): string =>
  `${writer.writer ?? 'an unknown client'} writes ${whatIsWritten(writer)} at ${formatPerSecond(writer.writesPerSecond)}`;

/** "81% of all writes, 13M a minute" */
export const writerShare = ({ share, bytesPerSecond }: WriterView): string =>
  `${formatRatio(share)} of all writes, ${formatBytes(bytesPerSecond * 60)}/min`;
