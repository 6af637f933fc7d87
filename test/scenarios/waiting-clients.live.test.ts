// @module-tag safety
import { expect, test } from 'vitest';
import { startLoad } from '../../lab/clients/load.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { slowDownBackend, slowDownWalWrites } from '../../lab/inject/slow-disk.ts';
import { runProgram } from '../../lab/program/program.ts';
import { eventually } from '../../lab/wait.ts';
import { assessDrains } from '../../src/model/maintenance/can-drain.ts';
import { retryUntilPassing } from '../cli/check/run-check.ts';
import { listOtherMembers, setUpLab } from './lab.ts';
import { getHealthLabels } from './view-queries.ts';
import { runWithShortTimings } from './with-short-timings.ts';

runWithShortTimings();
const lab = setUpLab();

// A stall must not cause an election.
const options = { members: 3, version: '3.6', inMemory: true, electionMs: 5000, heartbeatMs: 500 } as const;

const run = ({ endpoints }: LabCluster, ...args: string[]) => runProgram([...args, '--endpoints', endpoints.join()]);

test('a follower whose WAL writes are slow is named, although its fsync is fast, and closes the gates', async () => {
  const cluster = await lab.cluster(options);
  const [leader, slow] = [await waitForLeader(cluster), await pickFollower(cluster)];
  const [other = ''] = listOtherMembers(cluster, leader, slow).map(({ name }) => name);
  const watched = await lab.watch(cluster, { thresholds: {} });
  lab.keep({ stop: await slowDownWalWrites(slow, 700) });

  // Without writes, every read is fast. Only the duration of the write test shows the fault.
  await retryUntilPassing(async () => {
    const idle = await run(cluster, 'check', '--can-drain', other, '--write-test', '--window', '1');
    expect(idle).toMatchObject({ code: 1, stdout: expect.stringMatching(`NO,.* ${slow.name}\\s+(took|does not)`) });
  });

  lab.keep(startLoad(cluster, { putsPerSecond: 10, seconds: 300 }));
  await watched.expectView((view) => {
    expect(view.causes.map(({ cause, subject }) => `${cause} ${subject}`)).toContain(`not-serving ${slow.id}`);
    expect(getHealthLabels(view)[slow.name]).toMatch(/^(SLOW|STALLED)$/);
    expect(assessDrains(view).find(({ label }) => label === other)?.answer).toBe('no');
  });
  const [drain, snapshot] = await Promise.all([
    run(cluster, 'drain-ready', other, '--timeout', '5'),
    run(cluster, 'snapshot', 'save', `${cluster.directory}/copy.db`, '--dry-run'),
  ]);
  expect(drain).toMatchObject({ code: 1, stdout: expect.stringMatching(`after +${leader.name} is the leader`) });
  expect(snapshot.stdout).toContain(`a snapshot of ${other}`);
});

test('a leader whose backend hangs is named, and writes through the others are not called stalled', async () => {
  const cluster = await lab.cluster(options);
  const leader = await waitForLeader(cluster);
  const follower = await pickFollower(cluster);
  const writer = setInterval(() => Promise.allSettled([leader, follower].map(({ api }) => api.put('/k', 'v'))), 200);
  lab.keep({ stop: () => void clearInterval(writer) });
  lab.keep({ stop: await slowDownBackend(leader, 600_000) });
  await eventually(
    () =>
      leader.api.put('/k', 'v', 1000).then(
        () => false,
        () => true,
      ),
    { label: 'a write that hangs' },
  );

  const { code, stdout } = await run(cluster, 'check', '-o', 'json');
  const { badge, headline } = JSON.parse(stdout).diagnosis;
  expect([code, headline]).toEqual([1, expect.stringMatching(`^${leader.name}\\b`)]);
  expect(badge).not.toBe('NO WRITES');
});
