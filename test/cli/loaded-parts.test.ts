import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { bundleOptions } from '../../scripts/program-options.ts';

// How fast the program starts follows from what it loads: one import too many costs more than the work itself.

const { metafile } = await build({
  ...bundleOptions,
  target: 'esnext',
  entryPoints: ['src/cli/main.ts'],
  splitting: true,
  outdir: 'unwritten',
  write: false,
  metafile: true,
});

/** The sources that are loaded with a part before it runs. */
function loadedWith(part: string): string[] {
  const [first] = Object.entries(metafile.outputs).find(([, { entryPoint }]) => entryPoint === part) ?? [];
  const files = new Set([first ?? expect.fail(`${part} is no part that is loaded by itself`)]);
  // What is added while the set is gone through is gone through too.
  for (const file of files) {
    for (const { path, kind } of metafile.outputs[file]?.imports ?? [])
      if (kind === 'import-statement' && path in metafile.outputs) files.add(path);
  }
  const inputs = [...files].flatMap((file) => Object.entries(metafile.outputs[file]?.inputs ?? {}));
  return inputs.flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : []));
}

const heavy = /node_modules\/(zod|undici|js-yaml|react|ink|yoga-layout|prom-client|cborg)\/|definitions\.json/;

test.each([
  ['the version', 'src/cli/main.ts', /node_modules|src\/(model|report|collector|daemon|ui)\//],
  ['help', 'src/cli/command-line.ts', /zod|undici|src\/(model\/(?!core)|report\/(?!format-id)|collector|ui)/],
  ['a report', 'src/cli/run/check/check.ts', heavy],
  ['a report on files', 'src/cli/run/inspect/inspect.ts', heavy],
  ['a report on a snapshot', 'src/cli/run/inspect/inspect.ts', /model\/checks\/checks|saved\/parse|server-log/],
  ['a report on saved output', 'src/cli/run/inspect/saved-part.ts', heavy],
  ['a report on a log', 'src/cli/run/inspect/log-part.ts', heavy],
  ['a report on a snapshot', 'src/cli/run/inspect/inspect.ts', /model\/checks\/checks|saved\/parse/],
  ['a report without a bundle', 'src/cli/run/check/check.ts', /tar-stream|bundle/],
  ['a diagnostic', 'src/cli/run/diagnose/diagnose.ts', /cborg|definitions\.json/],
  ['top', 'src/cli/run/top/top.ts', /\/period\//],
  ['a report on a recording', 'src/cli/run/recording/report.ts', /node_modules\/(undici|react|ink)\//],
  ['a poll', 'src/collector/poll/poller.ts', heavy],
])('%s loads only what it needs', (_, part, unwanted) => {
  const loaded = loadedWith(part);
  expect(loaded).toContain(part);
  expect(loaded.filter((path) => unwanted.test(path))).toEqual([]);
});

test('Kubernetes schemas are loaded only to show or encode an object', () => {
  const parts = Object.values(metafile.outputs).flatMap(({ entryPoint }) => entryPoint ?? []);
  expect(parts.filter((part) => loadedWith(part).some((path) => path.endsWith('definitions.json'))).sort()).toEqual([
    'src/cli/run/keys/encode-object.ts',
    'src/diagnostics/object/conclusion.ts',
  ]);
});

test('only the demo loads its recording', () => {
  const parts = Object.values(metafile.outputs).flatMap(({ entryPoint }) => entryPoint ?? []);
  expect(parts.filter((part) => loadedWith(part).includes('src/cli/run/demo/recording.json'))).toEqual([
    'src/cli/run/demo/demo.ts',
  ]);
});
