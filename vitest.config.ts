import { join } from 'node:path';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { goReleases } from './lab/servers/go-servers.ts';

// A test's folder names its subject, and its suffix names its tier. CONTRIBUTING.md says what each tier needs.

type Project = NonNullable<TestProjectInlineConfiguration['test']>;

const minute = 60_000;
const slowFiles = 'test/**/*.slow.test.{ts,tsx}';
const liveFiles = 'test/**/*.live.test.ts';
const packagingFiles = 'test/**/*.packaging.test.ts';

const common: Project = {
  // Starting a process and importing src/ costs more than most test files do. Files share a worker, so each one must
  // undo its changes to global state.
  isolate: false,
  // Node.js imports the sources itself. Vite's module runner would transform them and slow down every call.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: ['--import', join(import.meta.dirname, 'lab/program/module-hooks.ts')],
  setupFiles: ['test/setup/each-file.ts'],
  tags: [{ name: 'safety', description: 'Guards a cluster or a secret, and is therefore never retried.' }],
  // Timeouts only catch a hang. They are far above what a test needs on a busy machine.
  testTimeout: 10 * minute,
  hookTimeout: 10 * minute,
  expect: { poll: { timeout: 90_000 } },
};
const oneWorkerPerCore: Project = { ...common, maxWorkers: '100%', sequence: { groupOrder: 0 } };
/** These tests mostly wait for servers, so five of them fit on two cores. */
const fiveWorkers: Project = { ...common, maxWorkers: 5, sequence: { groupOrder: 1 } };

const tiers: readonly Project[] = [
  {
    ...oneWorkerPerCore,
    name: 'unit',
    include: ['test/**/*.test.{ts,tsx}'],
    exclude: [slowFiles, liveFiles, packagingFiles],
    env: { ETCDOC_TEST_TIER: 'unit' },
  },
  // These are unit tests too, and may use no more than those.
  { ...oneWorkerPerCore, name: 'slow', include: [slowFiles], env: { ETCDOC_TEST_TIER: 'unit' } },
  { ...fiveWorkers, name: 'live', include: [liveFiles] },
  // Building the image or a package takes minutes.
  { ...oneWorkerPerCore, name: 'packaging', include: [packagingFiles], testTimeout: 30 * minute },
];

/** Each of these repeats some tests of the tiers under other conditions. */
const variants: readonly Project[] = [
  {
    ...fiveWorkers,
    // The live tests of `npm test`. They need one etcd of any release, and neither root nor other tools.
    name: 'smoke',
    include: ['test/{collector/members,scenarios/crash,terminal/cluster/healthy}.live.test.ts'],
    env: { ETCDOC_TESTED_PROGRAM: 'node' },
  },
  {
    ...fiveWorkers,
    // What depends on etcd's API, metrics and files. Verdicts and output are a function of the samples.
    name: 'newest',
    include: [
      'test/{collector/*,collector/nodes/cluster,etcd/wal/write-log}.live.test.ts',
      'test/cli/{passwords,run/entries,run/keys}.live.test.ts',
      'test/tools/{inspect/cluster,diagnostics/object/cluster,diagnostics/keyspace/changes}.live.test.ts',
      'test/tools/actions/{added-member,alarms,another-cluster,single-actions,stalled-voter}.live.test.ts',
      'test/tools/actions/snapshot/{command,transfer}.live.test.ts',
      'test/scenarios/{crash,diagnostics,disk,keyspace,membership,never-started}.live.test.ts',
      'test/scenarios/{other-cluster,partition,silence,stalled-log}.live.test.ts',
    ],
    exclude: ['test/collector/{pings,polling}.live.test.ts'],
    env: { ETCDOC_LAB_VERSION: '3.7' },
  },
  {
    ...fiveWorkers,
    // The Node.js bundle in place of the executable.
    name: 'node',
    include: [
      'test/{cli/cluster,cli/program,cli/terminal,daemon/serve,terminal/suspend}.live.test.ts',
      'test/tools/actions/single-actions.live.test.ts',
    ],
    env: { ETCDOC_TESTED_PROGRAM: 'node' },
  },
  {
    ...fiveWorkers,
    // The code that uses TLS, HTTP, gRPC, DNS or files, on the runtime of the executable.
    name: 'bun',
    include: [
      'test/{system,etcd,collector}/**/*.test.ts',
      'test/daemon/{http,log,outputs,peers}/**/*.test.ts',
      'test/tools/actions/snapshot/{disk-space,save-snapshot.live,transfer.live}.test.ts',
    ],
    // These mostly test other programs, or the executable, which runs on Bun in any case.
    exclude: [
      'test/etcd/{host,kubernetes,wal}/*.live.test.ts',
      'test/etcd/discovery/{command-line,config-forms,distributions,hosts,local-etcd*,systemd-rules}.live.test.ts',
      'test/collector/{pings,polling,nodes/cluster-changes,nodes/recorded-nodes}.live.test.ts',
      'test/daemon/{http,outputs}/*.live.test.ts',
    ],
    env: { ETCDOC_LAB_WITHOUT: goReleases.join() },
    // Bun has no IPC channel that vitest could use for child processes.
    pool: 'threads',
    experimental: {},
    execArgv: [],
  },
];

// Only scripts/test/main.ts asks for the variants, so that `npx vitest run FILE` runs a file once.
const projects = process.env.ETCDOC_TEST_VARIANTS ? [...tiers, ...variants] : tiers;

export default defineConfig({ test: { allowOnly: false, projects: projects.map((test) => ({ test })) } });
