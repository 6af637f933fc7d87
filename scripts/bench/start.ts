import { type Measurement, toRatio } from './measurement.ts';
import { executable, measureNodeStartup, timeCommand, timeInterleaved } from './program.ts';

/** Measures the run time of `--version` and `--help`. */
export async function* benchStart(): AsyncGenerator<Measurement> {
  const empty = await measureNodeStartup();
  yield { label: 'an empty Node.js program', unit: 'ms', values: empty };
  const times = await timeInterleaved(20, {
    version: () => timeCommand(executable, ['--version']),
    help: () => timeCommand(executable, ['--help']),
  });
  yield toRatio('etcdoc --version', times.version, 'an empty Node.js program', empty, { budget: 1.5 });
  yield toRatio('etcdoc --help', times.help, 'an empty Node.js program', empty, { budget: 1.5 });
}
