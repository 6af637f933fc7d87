import { setImmediate } from 'node:timers/promises';
import { findRecentMaintenance } from '../../../model/maintenance/progress.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { createPeriod } from '../../../model/timeline/period/period.ts';
import { renderPeriodReport } from '../../../report/period/period-report.ts';
import { createGarbageCollection } from '../../../system/garbage-collection.ts';
import { buildOutputPath, shortenPath, writeNewFile } from '../../process/output-file.ts';
import type { SavedFiles } from './saved-files.ts';

/** The charts start this long before a maintenance, to show the baseline. */
const leadInMs = 60_000;

/** Yield after this many samples, to keep the screen responsive. */
const batchSize = 5;

/** Writes a report on the maintenance, or else on the whole history, to a new file. Returns a status message. */
export async function writeHistoryReport(monitor: Monitor, files: SavedFiles): Promise<string> {
  const { latest, oldest, newest } = monitor;
  const maintenance = latest && findRecentMaintenance(latest);
  const oldestAt = monitor.sampleAt(oldest)?.at ?? 0;
  const builder = createPeriod(Math.max(oldestAt, maintenance ? maintenance.since - leadInMs : 0));
  const collectGarbage = createGarbageCollection();
  // The monitor drops its oldest samples meanwhile, but far more slowly than they are read.
  for (let number = oldest; number <= newest; number += 1) {
    if (number >= monitor.oldest) builder.add(monitor, number);
    collectGarbage();
    if ((number - oldest + 1) % batchSize === 0) await setImmediate();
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
