import { setImmediate as letOthersRun } from 'node:timers/promises';
import { maintenanceOf } from '../../model/maintenance/progress.ts';
import type { Monitor } from '../../model/monitor.ts';
import { createPeriod } from '../../model/summary/period/period.ts';
import { periodReport } from '../../report/period/period-report.ts';
import { outputPath, shortPath, writeNew } from '../process/output-file.ts';

/** The charts begin so long before a maintenance, to show what is usual. */
const beforeMs = 60_000;

/** After so many samples the screen may draw and take keys. */
const samplesAtOnce = 20;

/** Writes the report on the maintenance, or else on all that the monitor holds, to a new file; returns what it did, in words. */
export async function writeHeldReport(monitor: Monitor): Promise<string> {
  const { latest, oldest, newest } = monitor;
  const maintenance = latest && maintenanceOf(latest);
  // All at once: the monitor drops its oldest samples meanwhile.
  const samples = Array.from({ length: newest - oldest + 1 }, (_, at) => monitor.sampleAt(oldest + at) ?? []).flat();
  const heldFrom = samples[0]?.at ?? 0;
  const counter = createPeriod(Math.max(heldFrom, maintenance ? maintenance.since - beforeMs : 0));
  if (latest) counter.note(latest);
  for (const [index, sample] of samples.entries()) {
    counter.add(sample);
    if (index % samplesAtOnce === 0) await letOthersRun();
  }
  const period = counter.result();
  if (period === undefined) return 'there is no sample to report on yet';
  const isCut = maintenance !== undefined && maintenance.since < heldFrom;
  const source = `etcdoc top${isCut ? ', whose history does not include the start of the maintenance' : ''}`;
  return `wrote ${shortPath(writeNew(outputPath(period.to, '-report.html'), periodReport(period, 'html', source)))}`;
}
