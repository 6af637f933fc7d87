import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { selectByName } from './faults/catalogue.ts';
import { recordScenario, scenarios } from './recordings/scenarios.ts';
import { parseOrExit, step } from './steps.ts';

// Records faults on real clusters, for the demo and for the goldens. A slow disk needs strace and permission to trace.
// make-recordings.ts [NAME...] [--out DIR]

const { selected, out } = parseOrExit('recordings', () => {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { out: { type: 'string' } } });
  return { selected: selectByName(scenarios, positionals), out: values.out };
});
for (const scenario of selected) {
  const target = join(out ?? join(import.meta.dirname, '..', scenario.directory), `${scenario.name}.ndjson.gz`);
  await step(`Recording ${target}`, () => recordScenario(scenario, target));
}
process.exit();
