import { beforeAll, vi } from 'vitest';
import { resolveProgramFile } from '../../lab/program/program.ts';

/** Makes the calling file's tests run the executable with shortened waits. Call it before registering other hooks. */
export function runWithShortTimings(): void {
  beforeAll(async () => {
    vi.stubEnv('ETCDOC_TESTED_PROGRAM', await resolveProgramFile('short-timings'));
    return () => vi.unstubAllEnvs();
  });
}
