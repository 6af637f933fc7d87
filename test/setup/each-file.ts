import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { afterAll } from 'vitest';

// Vitest runs this before every test file.

declare module 'vitest' {
  interface TaskMeta {
    /** CPU time of a test file, including its imports and the processes that it started. */
    cpuSeconds?: number;
  }
}

/** The seed of every property test. Set ETCDOC_TEST_SEED to try other inputs. */
fc.configureGlobal({ seed: Number(process.env.ETCDOC_TEST_SEED || 1) });

// A CI job can run in a pod, but the tests treat it as the host of their etcd servers.
delete process.env.KUBERNETES_SERVICE_HOST;

const cpuSecondsBefore = readCpuSeconds();
// biome-ignore lint/correctness/noEmptyPattern: vitest requires the first parameter to be destructured
afterAll(({}, file) => {
  file.meta.cpuSeconds = readCpuSeconds() - cpuSecondsBefore;
});

/** Adds up utime, stime, cutime and cstime, which the kernel counts in hundredths of a second. */
function readCpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ') ?? [];
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) / 100, 0);
}
