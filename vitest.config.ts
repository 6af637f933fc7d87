import { join } from 'node:path';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { goReleases } from './test/lab/go-servers.ts';

// scripts/test.ts groups these projects into suites. CONTRIBUTING.md says where a new test belongs.

type Options = NonNullable<TestProjectInlineConfiguration['test']>;

const minute = 60_000;
const slow = 'test/**/*.slow.test.{ts,tsx}';
/** Folders whose tests compute and have no deadlines. All other tests are "live": they wait for servers and processes. */
const unitFolders = 'test/{diagnostics,inspect,model,report,scripts,text,ui}';
const slowUnitFiles = [
  `${unitFolders}/**/*.slow.test.{ts,tsx}`,
  'test/*.slow.test.ts',
  // These tests are also CPU-bound. At normal priority they would slow down the tests on real clusters.
  'test/{cli/options/typed-config,daemon/memory,loop/measure-recording}.slow.test.ts',
  'test/manifests/{monitoring,overlays}.slow.test.ts',
  'test/packaging/{formats,npm-upgrade,same-output,version}.slow.test.ts',
  'test/model/rules/prometheus/agreement.live.test.ts',
];
const unitFiles = [`${unitFolders}/**/*.test.{ts,tsx}`, 'test/*.test.ts', ...slowUnitFiles];
/** The quick tests need no Go. They use etcd 3.5 in place of the releases that have to be built. */
const withoutGo = { ETCDOC_LAB_WITHOUT: goReleases.join() };

process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, '.cache/node');
// Short-lived Go programs (kubectl, promtool, esbuild) otherwise spend much of their time collecting garbage.
process.env.GOGC ??= '400';
// No core is idle during a run, so their extra threads would only spin.
process.env.GOMAXPROCS ??= '1';
// Node.js copies its page tables for every child process. Huge pages keep them small in a long-lived worker.
process.env.GLIBC_TUNABLES ??= 'glibc.malloc.hugetlb=1';

const execArgv = [
  ...['--import', join(import.meta.dirname, 'test/setup/module-hooks.ts')],
  // These flags trade memory for fewer garbage collections and less recompilation.
  ...['--max-semi-space-size=64', '--initial-old-space-size=512', '--no-flush-bytecode'],
  // In short tests, V8's heavier optimizations cost more CPU time than they save.
  ...['--no-turbofan', '--no-maglev-inlining'],
];

const common: Options = {
  // Starting a process and importing src/ costs more than most test files do. Files share a worker, so each one must
  // undo its changes to global state.
  isolate: false,
  // Node.js imports the sources itself. Vite's module runner would add a transform, and a getter to every call between modules.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv,
  setupFiles: ['test/setup/each-file.ts'],
  // Timeouts only catch a hang. They are far above what a test needs on a busy machine.
  testTimeout: 10 * minute,
  hookTimeout: 10 * minute,
  expect: { poll: { timeout: 90_000 } },
};
// Unit tests run at low priority. Beside the live tests, a minute of work can take more than ten.
const unitTimeouts: Options = { testTimeout: 45 * minute, hookTimeout: 45 * minute };
const unit: Options = {
  ...common,
  ...unitTimeouts,
  // No core is free for V8's helper threads, and a pause does not matter without deadlines.
  execArgv: [...execArgv, '--single-threaded-gc'],
  maxWorkers: '100%',
  sequence: { groupOrder: 0 },
};
const live: Options = { ...common, maxWorkers: 5, sequence: { groupOrder: 1 } };

const projects: readonly Options[] = [
  { ...unit, name: 'unit', include: unitFiles, exclude: [slow] },
  { ...unit, name: 'unit-slow', include: slowUnitFiles },
  {
    ...live,
    name: 'live',
    include: ['test/**/*.test.{ts,tsx}'],
    exclude: [...unitFiles, slow],
    env: withoutGo,
    provide: { scenarioClusters: 'first' },
  },
  {
    ...live,
    name: 'live-slow',
    include: [slow, 'test/real/scenarios/*.test.ts'],
    exclude: unitFiles,
    provide: { scenarioClusters: 'all' },
  },
  {
    ...live,
    name: 'newest',
    // What depends on etcd's API, metrics and files. Verdicts and output are a function of the samples.
    include: [
      'test/real/{collector-*,entries,inspect,keys,object,passwords,write-log}.test.ts',
      'test/real/{keyspace-changes,snapshot-transfer}.slow.test.ts',
      'test/real/actions/{added-member,another-cluster,single-actions,snapshot-command}.test.ts',
      'test/real/actions/{alarms,stalled-voter}.slow.test.ts',
      'test/real/scenarios/*.test.ts',
    ],
    exclude: [
      'test/real/collector-*.slow.test.ts',
      'test/real/scenarios/{certificates,endpoints,host-diagnostics,moved-address,upgrade}.slow.test.ts',
    ],
    env: { ETCDOC_LAB_VERSION: '3.7' },
    provide: { scenarioClusters: 'first' },
  },
  {
    ...live,
    name: 'node',
    include: [
      'test/cli/program.live.test.ts',
      'test/daemon/serve.live.test.ts',
      'test/daemon/signals.test.ts',
      'test/cli/cluster.live.test.ts',
      'test/{cli/terminal,terminal/suspend}.slow.test.ts',
    ],
    env: { ETCDOC_TESTED_PROGRAM: 'node' },
  },
  {
    ...live,
    name: 'bun',
    include: [
      'test/{system,collector,actions}/**/*.test.ts',
      'test/daemon/{http,log,outputs,peers}/**/*.test.ts',
      'test/real/{collector-*,snapshot-transfer.slow}.test.ts',
    ],
    exclude: ['test/{collector,daemon}/**/*.slow.test.ts', 'test/real/collector-*.slow.test.ts'],
    env: withoutGo,
    // Bun has no IPC channel that vitest could use for child processes.
    pool: 'threads',
    experimental: {},
    execArgv: [],
  },
];

export default defineConfig({ test: { allowOnly: false, projects: projects.map((test) => ({ test })) } });
