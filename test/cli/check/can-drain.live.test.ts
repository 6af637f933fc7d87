// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { eventually } from '../../../lab/wait.ts';
import { listOtherMembers } from '../../scenarios/lab.ts';
import { buildConnectionFlags, runOnCluster } from '../../scenarios/program.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { retryUntilPassing, runJsonCheck } from './run-check.ts';

runWithShortTimings();

let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, inMemory: true, version: '3.5', electionMs: 3000 });
});
afterAll(() => cluster?.stop());

const runCanDrain = (name: string, ...more: string[]) =>
  runJsonCheck(...buildConnectionFlags(cluster), '--can-drain', name, ...more);

test('an idle cluster gives unknown, or yes with a write probe', async () => {
  const isYes = async () => {
    const report = await runCanDrain((await pickFollower(cluster)).name, '--write-test');
    expect(report).toMatchObject({ exitCode: 0, maintenance: [{ answer: 'yes' }] });
    return true;
  };
  await eventually(isYes, { timeoutMs: 150_000, intervalMs: 1000, label: 'a member that may go' });
  await retryUntilPassing(async () => {
    const report = await runCanDrain((await pickFollower(cluster)).name);
    expect(report).toMatchObject({ exitCode: 3, maintenance: [{ answer: 'unknown' }] });
    expect(JSON.stringify(report.maintenance)).toContain('--write-test');
  });
});

test("refuses while another voter's disk hangs, and check identifies the disk", async () => {
  const [one, other] = listOtherMembers(cluster, await waitForLeader(cluster));
  if (one === undefined || other === undefined) throw new Error('the cluster has two followers');
  const heal = await slowDownDisk(other, 600_000);
  try {
    const refusal = await runCanDrain(one.name, '--write-test');
    expect(refusal).toMatchObject({ exitCode: 1, maintenance: [{ answer: 'no' }] });
    expect(refusal.maintenance[0].reasons.join()).toContain(other.name);
    const load = startLoad(cluster, { putsPerSecond: 1, seconds: 120 });
    try {
      await retryUntilPassing(async () => {
        const report = await runJsonCheck(...buildConnectionFlags(cluster));
        expect(report.exitCode).toBe(1);
        expect(report.causes).toContainEqual(
          expect.objectContaining({ cause: 'entries-not-stored', subject: other.name }),
        );
      });
      expect((await runCanDrain(one.name)).exitCode).toBe(1);
      const ready = await runOnCluster(cluster, 'drain-ready', [one.name, '--yes', '--timeout', '20s']);
      expect(ready.code, ready.stdout).toBe(1);
    } finally {
      await load.stop();
    }
  } finally {
    await heal();
  }
});
