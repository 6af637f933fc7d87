import { join } from 'node:path';
import { step } from '../shared/steps.ts';
import { baseline, prepareExecutables } from './baseline.ts';
import { createScratchDirectory } from './bench-lab.ts';
import { kubernetesRecording, writeLongRecording } from './inputs/long-recording.ts';
import { runToExit } from './measure-run.ts';
import { type Measurement, toRatio } from './measurement.ts';

/** Compares `check --replay` with the baseline, and one hour with ten. */
export async function* benchReplay(): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  const current = await measureCheck('the Kubernetes recording', files.current, kubernetesRecording);
  const old = await measureCheck(`the same with ${baseline.version}`, files.old, kubernetesRecording);
  const label = 'check --replay of the Kubernetes recording';
  yield toRatio(`${label}, time`, current.seconds, baseline.version, old.seconds, { unit: 's' });
  yield { label: `${label}, peak RSS`, unit: 'MB', values: current.peak };
  yield toRatio(`${label}, peak RSS`, current.peak, baseline.version, old.peak, { unit: 'MB' });

  const directory = createScratchDirectory();
  const checkHours = async (hours: number) => {
    const recording = join(directory, `${hours}.ndjson.gz`);
    await writeLongRecording(recording, hours);
    return measureCheck(`${hours} h`, files.current, recording);
  };
  const [oneHour, tenHours] = [await checkHours(1), await checkHours(10)];
  yield toRatio('check --replay, time, ten hours', tenHours.seconds, 'one hour', oneHour.seconds, { unit: 's' });
  yield toRatio('check --replay, peak RSS, ten hours', tenHours.peak, 'one hour', oneHour.peak, { unit: 'MB' });
}

async function measureCheck(label: string, file: string, recording: string) {
  const { code, lines, seconds, peak } = await step(`  ${label}`, () =>
    runToExit(file, ['check', '--replay', recording]),
  );
  // The exit code is the verdict, so only an empty report shows that the replay failed.
  if (code === null || lines === 0) throw new Error(`${label}: check printed no report (exit code ${code})`);
  return { seconds: [seconds], peak: [peak] };
}
