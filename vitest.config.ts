import { defineConfig } from 'vitest/config';
import { goReleases } from './test/lab/go-servers.ts';

const minute = 60_000;
const slow = 'test/**/*.slow.test.{ts,tsx}';
const scenarios = 'test/real/scenarios/*.test.ts';
/** The quick tests need no Go, whichever release one of them names. */
const withoutGo = { ETCDOC_LAB_WITHOUT: goReleases.join() };

/**
 * `npm test` runs `fast` and then `real`, which starts etcd servers; `npm run test:all` runs `slow`: every file named *.slow.test.ts,
 * and the scenarios again, on other clusters; then `newest`: what `real` has, on the newest release of etcd; then `node`: what shows that
 * Node.js runs the program as the executable does.
 * `npm run test:bun` runs `bun` on Bun, which is in the executable: files, names, TLS, HTTP and gRPC are where the two may differ.
 */
export default defineConfig({
  test: {
    allowOnly: false,
    reporters: ['default', 'json'],
    outputFile: { json: '.reports/vitest.json' },
    projects: [
      {
        test: {
          name: 'fast',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/real/**', slow],
          // A process of its own for each file costs more than most files do: so each takes back what it changes (vi.mock cannot be).
          isolate: false,
          // One less than there are cores, unless it is said: on two cores that is half of them.
          maxWorkers: '100%',
          testTimeout: minute,
          hookTimeout: minute,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          name: 'real',
          env: withoutGo,
          include: ['test/real/**/*.test.{ts,tsx}'],
          exclude: [slow],
          provide: { scenarioClusters: 'first' },
          testTimeout: 3 * minute,
          hookTimeout: 3 * minute,
          // They wait more than they work.
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          name: 'slow',
          include: [slow, scenarios],
          provide: { scenarioClusters: 'others' },
          testTimeout: 3 * minute,
          hookTimeout: 3 * minute,
          maxWorkers: 2,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          name: 'newest',
          include: ['test/real/**/*.test.{ts,tsx}'],
          // What releases of etcdoc offered was written down on etcd 3.4.
          exclude: [slow, 'test/real/released.test.ts'],
          env: { ETCDOC_LAB_VERSION: '3.7' },
          provide: { scenarioClusters: 'first' },
          testTimeout: 3 * minute,
          hookTimeout: 3 * minute,
          maxWorkers: 3,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          name: 'node',
          include: [
            'test/cli/program.test.ts',
            'test/daemon/serve.test.ts',
            'test/daemon/signals.test.ts',
            'test/real/cli.test.ts',
            'test/terminal/keys.slow.test.ts',
            'test/terminal/terminal.slow.test.ts',
          ],
          env: { ETCDOC_TESTED_PROGRAM: 'node' },
          testTimeout: 3 * minute,
          hookTimeout: 3 * minute,
          maxWorkers: 2,
          sequence: { groupOrder: 4 },
        },
      },
      {
        test: {
          name: 'bun',
          env: withoutGo,
          include: [
            'test/{system,collector,actions}/**/*.test.ts',
            'test/daemon/{http,log,outputs,peers}/**/*.test.ts',
            'test/real/{collector-*,snapshot}.test.ts',
          ],
          exclude: [slow],
          // Bun has no channel to a child process that vitest could use.
          pool: 'threads',
          testTimeout: 3 * minute,
          hookTimeout: 3 * minute,
          maxWorkers: 2,
        },
      },
    ],
  },
});
