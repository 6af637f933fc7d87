import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { sleep } from '../../lab/wait.ts';
import { buildExecutable, getHostArchitecture } from '../build/executable.ts';
import { kubernetesRecording } from './inputs/long-recording.ts';
import type { Measurement } from './measurement.ts';
import { openProbe } from './probe.ts';

const root = join(import.meta.dirname, '../..');
const recordedIntervalMs = 2000;
const speed = 10;
const refreshes = 75;
const starts = 9;

/** The imports that the build redirects to src/ui/ink, and the files that they normally resolve to. */
const originals: Readonly<Record<string, string>> = {
  './output.js': 'ink/build/output.js',
  'string-width': 'string-width/index.js',
};

/** Replays a recording with each of Ink's original modules restored in turn, and then with all of them. */
export async function* benchInk(): AsyncGenerator<Measurement> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdoc-ink-'));
  const specifiers = Object.keys(originals);
  try {
    for (const restored of [[], ...specifiers.map((path) => [path]), specifiers]) {
      const file = join(directory, `etcdoc-${restored.length}-${specifiers.indexOf(restored[0] ?? '')}`);
      await buildExecutable(file, getHostArchitecture(), [restore(restored)]);
      yield* measure(file, restored.length === 0 ? 'as shipped' : `original ${restored.join(', ')}`);
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

const restore = (paths: readonly string[]): Plugin => ({
  name: 'restore-ink',
  setup({ onResolve }) {
    onResolve({ filter: /./ }, ({ path, importer }) =>
      paths.includes(path) &&
      importer.includes('/node_modules/') &&
      (path === 'string-width' || importer.includes('/ink/'))
        ? { path: join(root, 'node_modules', originals[path] ?? '') }
        : undefined,
    );
  },
});

async function* measure(file: string, name: string): AsyncGenerator<Measurement> {
  const open = () => openProbe(['top', '--replay', kubernetesRecording, '--speed', `${speed}`], { file });
  const times: number[] = [];
  for (let run = 0; run < starts; run++) {
    const probe = open();
    times.push(await probe.waitFor(/MEMBER/).finally(probe.close));
  }
  yield { label: `first data, ${name}`, unit: 'ms', values: times };
  const probe = open();
  try {
    await probe.waitFor(/MEMBER/);
    const [cpuMs, bytes] = [probe.cpuMs(), probe.bytes()];
    await sleep((refreshes * recordedIntervalMs) / speed);
    yield { label: `CPU per refresh, ${name}`, unit: 'ms', values: [(probe.cpuMs() - cpuMs) / refreshes] };
    yield { label: `bytes per refresh, ${name}`, unit: 'B', values: [(probe.bytes() - bytes) / refreshes] };
    yield { label: `RSS, ${name}`, unit: 'MB', values: [probe.memory().resident] };
  } finally {
    await probe.close();
  }
}
