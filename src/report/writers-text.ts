import { formatBytes, formatPerSecond, formatRatio } from '../model/basics/format.ts';
import { type WritesView, whatIsWritten } from '../model/view/writes-view.ts';
import { clean } from '../text/clean.ts';
import { paragraph } from './paragraph.ts';

const shown = 5;

/** Who writes most, a line each: "  50/s   95%   15M a minute  label-sync: configmaps in ci". */
export function writersText(writes: WritesView | undefined): string {
  if (writes === undefined) return '';
  const lines = writes.writers.slice(0, shown).map((writer) => {
    const { writesPerSecond, bytesPerSecond, share } = writer;
    const figures = [
      formatPerSecond(writesPerSecond).padStart(7),
      formatRatio(share).padStart(6),
      `${formatBytes(bytesPerSecond * 60).padStart(6)}/min`,
    ];
    const who = clean(writer.writer ?? '-');
    return `  ${figures.join(' ')}  ${who}: ${clean(whatIsWritten(writer))}\n`;
  });
  return lines.join('') + (writes.problem === undefined ? '' : paragraph(writes.problem, '  '));
}

/** The same in one line: "52/s writes, 95% of them configmaps in ci by label-sync"; '' when hardly anybody writes. */
export function mainWriterText(writes: WritesView | undefined): string {
  const [first] = writes?.writers ?? [];
  if (writes === undefined || first === undefined || writes.total.writesPerSecond < leastWrites) return '';
  const who = first.writer === undefined ? '' : ` by ${first.writer}`;
  const { writesPerSecond } = writes.total;
  return `${formatPerSecond(writesPerSecond)} writes, ${formatRatio(first.share)} of them ${whatIsWritten(first)}${who}`;
}

/** What an idle Kubernetes writes is no news. */
const leastWrites = 10;
