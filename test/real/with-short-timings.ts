import { beforeAll, vi } from 'vitest';
import { programFile } from '../cli/program.ts';

/** Makes the tests of the calling file run the executable whose long waits are scaled down. Call it before other hooks. */
export function runWithShortTimings(): void {
  beforeAll(async () => {
    vi.stubEnv('ETCDOC_TESTED_PROGRAM', await programFile('short-timings'));
    return () => vi.unstubAllEnvs();
  });
}
