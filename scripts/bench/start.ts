import { baseline, prepareExecutables } from './baseline.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { measureNodeStartup, timeCommand, timeInterleaved } from './program.ts';

/** Compares the run time of `--version` and `--help` with the baseline. */
export async function* benchStart(): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  yield { label: 'an empty Node.js program', unit: 'ms', values: await measureNodeStartup() };
  for (const flag of ['--version', '--help']) {
    const { current, old } = await timeInterleaved(20, {
      current: () => timeCommand(files.current, [flag]),
      old: () => timeCommand(files.old, [flag]),
    });
    yield toRatio(`etcdoc ${flag}`, current, baseline.version, old);
  }
}
