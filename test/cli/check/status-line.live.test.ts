import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { fillQuotaUpTo } from '../../../lab/clients/quota.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { type ProcessResult, type RunOptions, runProgram } from '../../../lab/program/program.ts';
import { retryUntilPassing } from './run-check.ts';

// Some users see nothing but the status line, which tmux refreshes every few seconds.

// These releases report their quota only on the metrics page.
describe.each(['3.4', '3.5'] as const)('the status line for etcd %s', (version) => {
  let cluster: LabCluster;
  beforeAll(async () => {
    cluster = await startCluster({ version, quotaBytes: 32 * 1024 * 1024 });
  });
  afterAll(() => cluster?.stop());

  const line = (words: readonly string[] = ['-n', '1'], options?: RunOptions): Promise<ProcessResult> =>
    runProgram(['top', '-b', '-o', 'line', '--endpoints', cluster.endpoints[0] ?? '', ...words], options);

  test('warns of a slow disk even with few writes', async () => {
    const load = startLoad(cluster, { putsPerSecond: 3, seconds: 600 });
    const heal = await slowDownDisk(cluster.members[0] ?? expect.fail('it has a member'), 600);
    try {
      await retryUntilPassing(async () => {
        const { code, stdout } = await line();
        expect(stdout).toMatch(/^\w{8} 1\/1 OK L=m1 t\d+ fsync \d+\.\d!!m1 quota \S+ \d crit[^\n]*\n$/);
        expect(code).toBe(1);
      });
    } finally {
      await heal();
      await load.stop();
    }
  });

  test('warns of a database at 95 % of its quota', async () => {
    await fillQuotaUpTo(cluster, 0.955);
    await retryUntilPassing(async () => {
      const { code, stdout } = await line();
      expect(stdout).toMatch(/^\w{8} 1\/1 OK .*quota 9\d%!!m1 \d crit[^\n]*\n$/);
      expect(code).toBe(1);
    });
  });

  test('a stream of lines begins with the first sample, which has the quota but no rates', async () => {
    const reader = new AbortController();
    const { stdout } = await line(['-d', '0.5'], {
      signal: reader.signal,
      onStdout: (text) => {
        if (text.split('\n').length > 2) reader.abort();
      },
    });
    expect(stdout.split('\n')[0]).toMatch(/ fsync \? quota 9\d%!!m1 /);
  });
});
