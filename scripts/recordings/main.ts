import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { selectByName } from '../../lab/faults/catalogue.ts';
import { buildIfStale } from '../build/fresh-build.ts';
import { recordScenes } from '../picture/record-scenes.ts';
import { parseOrExit, step } from '../shared/steps.ts';
import { demoScript } from './demo-script.ts';
import { embedDemo } from './embed-demo.ts';
import { recordScenario, scenarios } from './scenarios.ts';

// Records faults on real clusters, for the tests and `etcdoc demo`. A slow disk needs strace and permission to trace.
// npm run recordings -- [NAME...] [--out DIR]
// The name `demo` takes about 12 minutes and needs an idle machine. Its unedited run stays in .cache/demo.

const root = join(import.meta.dirname, '../..');
const { selected, out } = parseOrExit('recordings', () => {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { out: { type: 'string' } } });
  return { selected: selectByName([demoScript, ...scenarios], positionals), out: values.out };
});
for (const scenario of scenarios.filter((candidate) => selected.includes(candidate))) {
  const target = join(out ?? join(root, 'test/fixtures/recordings/basics'), `${scenario.name}.ndjson.gz`);
  await step(`Recording ${target}`, () => recordScenario(scenario, target));
}
if (selected.includes(demoScript)) {
  const directory = join(root, '.cache/demo');
  const target = join(out ?? join(root, 'src/cli/run/demo'), 'recording.json');
  await buildIfStale();
  if ((await recordScenes([demoScript], directory)).length === 0) process.exit(1);
  await step(`Writing ${target}`, () => embedDemo(directory, target));
}
process.exit();
