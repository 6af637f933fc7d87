import { type Figure, ratio } from './figure.ts';
import { emptyNodeMs, executable, inTurns, timeOf } from './program.ts';

/** Measures the run time of `--version` and `--help`. */
export async function* start(): AsyncGenerator<Figure> {
  const empty = await emptyNodeMs();
  yield { what: 'an empty Node.js program', unit: 'ms', values: empty };
  const times = await inTurns(20, {
    version: () => timeOf(executable, ['--version']),
    help: () => timeOf(executable, ['--help']),
  });
  yield ratio('etcdoc --version', times.version, 'an empty Node.js program', empty, { budget: 1.5 });
  yield ratio('etcdoc --help', times.help, 'an empty Node.js program', empty, { budget: 1.5 });
}
