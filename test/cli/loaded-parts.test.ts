import { expect, test } from 'vitest';
import { analyzeParts } from '../../lab/program/bundle.ts';

// Startup time depends on the modules loaded: one extra import can cost more than the command itself.

const metafile = await analyzeParts();

/** Lists the source files that an entry point imports statically, directly or indirectly. */
function listLoadedSources(part: string): string[] {
  const [first] = Object.entries(metafile.outputs).find(([, { entryPoint }]) => entryPoint === part) ?? [];
  const files = new Set([first ?? expect.fail(`${part} is no part that is loaded by itself`)]);
  // Iterating over a Set also visits the entries that are added during the loop.
  for (const file of files) {
    for (const { path, kind } of metafile.outputs[file]?.imports ?? [])
      if (kind === 'import-statement' && path in metafile.outputs) files.add(path);
  }
  const inputs = [...files].flatMap((file) => Object.entries(metafile.outputs[file]?.inputs ?? {}));
  return inputs.flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : []));
}

const heavy = /node_modules\/(zod|undici|js-yaml|react|ink|yoga-layout|@prometheus-io|cborg)\/|definitions\.json/;
/** Every module of `logs` but the three that tell what kind of file an input is. */
const logReaders = /src\/logs\/(?!sources\/bundle-layout|parse\/line-kinds|parse\/detect-output)/;

test.each([
  ['the version', 'src/cli/main.ts', /node_modules|src\/(model|report|etcd|collector|daemon|ui)\//],
  ['help', 'src/cli/command-line.ts', /zod|undici|src\/(model\/(?!core)|report\/(?!format-id)|etcd|collector|ui)/],
  ['a report', 'src/cli/run/check/check.ts', heavy],
  ['a report on files', 'src/cli/run/inspect/inspect.ts', heavy],
  ['a report on saved output', 'src/cli/run/inspect/saved-part.ts', heavy],
  ['a report on a log', 'src/cli/run/inspect/log-part.ts', heavy],
  ['a report on a snapshot', 'src/cli/run/inspect/inspect.ts', /model\/checks\/checks|saved\/parse/],
  ['a report on a snapshot', 'src/cli/run/inspect/inspect.ts', logReaders],
  ['a report without a bundle', 'src/cli/run/check/check.ts', /tar-stream|bundle/],
  ['a diagnostic', 'src/cli/run/diagnose/diagnose.ts', /cborg|definitions\.json/],
  ['top', 'src/cli/run/top/top.ts', /\/period\//],
  ['a report on a recording', 'src/cli/run/recording/report.ts', /node_modules\/(undici|react|ink)\//],
  ['a poll', 'src/collector/poll/poller.ts', heavy],
])('%s loads only what it needs', (_, part, unwanted) => {
  const loaded = listLoadedSources(part);
  expect(loaded).toContain(part);
  expect(loaded.filter((path) => unwanted.test(path))).toEqual([]);
});

test('Kubernetes schemas are loaded only to show or encode an object', () => {
  const parts = Object.values(metafile.outputs).flatMap(({ entryPoint }) => entryPoint ?? []);
  expect(
    parts.filter((part) => listLoadedSources(part).some((path) => path.endsWith('definitions.json'))).sort(),
  ).toEqual(['src/cli/run/keys/encode-object.ts', 'src/tools/diagnostics/object/conclusion.ts']);
});

test('only the demo loads its recording', () => {
  const parts = Object.values(metafile.outputs).flatMap(({ entryPoint }) => entryPoint ?? []);
  expect(parts.filter((part) => listLoadedSources(part).includes('src/cli/run/demo/recording.json'))).toEqual([
    'src/cli/run/demo/demo.ts',
  ]);
});
