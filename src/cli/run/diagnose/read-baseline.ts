import * as z from 'zod';
import { readSamples } from '../../../collector/recording/read-samples.ts';
import { NotRecordingError } from '../../../collector/recording/recording-files.ts';
import { type OnRecordingProgress, readRecording } from '../../../loop/read-recording.ts';
import { createMonitor } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { readInputBytes } from '../../../system/input/input-files.ts';
import { decodeText } from '../../../system/input/text.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { type KeyspaceBaseline, parseKeyspaceBaseline } from '../../../tools/diagnostics/keyspace/baseline.ts';
import { dropLightestEntries } from '../../../util/collections.ts';

const maxResources = 4000;
const advice = 'pass the output of etcdoc diagnose keyspace -o json or etcdoc record';

const reportSchema = z.object({
  schema: z.literal('etcdoc.diagnose/v1'),
  results: z.array(z.object({ id: z.string(), data: z.unknown() })),
});

/** Reads the file for --compare, which is a `keyspace` result as JSON or a recording. */
export async function readKeyspaceBaseline(path: string, onProgress?: OnRecordingProgress): Promise<KeyspaceBaseline> {
  const fromReport = await readReport(path);
  if (fromReport !== undefined) return fromReport;
  try {
    return await readRecordedBaseline(path, onProgress);
  } catch (error) {
    if (!(error instanceof NotRecordingError)) throw new UsageError('--compare', errorMessage(error), advice);
    throw new UsageError('--compare', `${path} is neither a keyspace result nor a recording`, advice);
  }
}

/** Returns undefined if the file is not a `diagnose` report. */
async function readReport(path: string): Promise<KeyspaceBaseline | undefined> {
  let value: unknown;
  try {
    value = JSON.parse(decodeText(await readInputBytes(path, 16)));
  } catch {
    return undefined;
  }
  const parsed = reportSchema.safeParse(value).data;
  if (parsed === undefined) return undefined;
  const baseline = parseKeyspaceBaseline(parsed.results.find(({ id }) => id === 'keyspace')?.data);
  if (baseline === undefined) throw new UsageError('--compare', `${path} has no keyspace result`, advice);
  return baseline;
}

async function readRecordedBaseline(
  path: string,
  onProgress: OnRecordingProgress | undefined,
): Promise<KeyspaceBaseline> {
  const written = new Map<string, { puts: number; deletes: number }>();
  let last: ClusterSample | undefined;
  let seconds = 0;
  await readRecording(readSamples(path), { onProgress }, (sample) => {
    if (last === undefined || sample.members.some(({ metrics }) => metrics !== undefined)) last = sample;
    seconds += sample.writes?.seconds ?? 0;
    for (const { resource, puts, deletes } of sample.writes?.writers ?? []) {
      const totals = written.getOrInsertComputed(resource, () => ({ puts: 0, deletes: 0 }));
      totals.puts += puts;
      totals.deletes += deletes;
      dropLightestEntries(written, maxResources, (entry) => entry.puts + entry.deletes);
    }
  });
  if (last === undefined) throw new UsageError('--compare', `${path} has no sample`, advice);
  const view = createMonitor({ windowSeconds: 60 }).push(last);
  const sizes = view.members.flatMap(({ readings }) => readings.dbSizeBytes.value ?? []);
  return {
    kind: 'recorded',
    at: last.at,
    clusterId: last.clusterId,
    keys: view.totals.keys,
    databaseBytes: sizes.length === 0 ? undefined : Math.max(...sizes),
    seconds,
    written,
  };
}
