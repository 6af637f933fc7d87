import { setImmediate } from 'node:timers/promises';
import { findRecentMaintenance } from '../../../model/maintenance/progress.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { createPeriod } from '../../../model/summary/period/period.ts';
import { renderPeriodReport } from '../../../report/period/period-report.ts';
import { buildOutputPath, shortenPath, writeNewFile } from '../../process/output-file.ts';
import { listRetainedSamples } from './retained-samples.ts';
import type { SavedFiles } from './saved-files.ts';

/** The charts start this long before a maintenance, to show the baseline. */
const leadInMs = 60_000;

/** Yield after this many samples, to keep the screen responsive. */
const batchSize = 20;

/** Writes a report on the maintenance, or else on the whole history, to a new file. Returns a status message. */
export async function writeHistoryReport(monitor: Monitor, files: SavedFiles): Promise<string> {
  const { latest, oldest, newest } = monitor;
  const maintenance = latest && findRecentMaintenance(latest);
  // Copy the samples first, because the monitor keeps dropping the oldest ones.
  const samples = listRetainedSamples(monitor, oldest, newest);
  const oldestAt = samples[0]?.at ?? 0;
  const builder = createPeriod(Math.max(oldestAt, maintenance ? maintenance.since - leadInMs : 0));
  if (latest) builder.addView(latest);
  for (const [index, sample] of samples.entries()) {
    builder.add(sample);
    if (index % batchSize === 0) await setImmediate();
  }
  const period = builder.result();
  if (period === undefined) return 'there is no sample to report on yet';
  const isTruncated = maintenance !== undefined && maintenance.since < oldestAt;
  const source = `etcdoc top${isTruncated ? ', whose history does not include the start of the maintenance' : ''}`;
  const html = renderPeriodReport(period, 'html', source);
  return files.save(html.length, async () => {
    const path = await writeNewFile(await buildOutputPath(period.to, '-report.html'), html);
    return `wrote ${shortenPath(path)}`;
  });
}
