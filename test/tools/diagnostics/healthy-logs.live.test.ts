// @module-tag safety

import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { moveLeader, pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addLearner, promote } from '../../../lab/cluster/membership.ts';
import { saveSnapshot } from '../../../lab/cluster/snapshots.ts';
import { terminate } from '../../../lab/inject/signals.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { diagnoseLogs } from './log-files.ts';

/** These findings can be correct, because a busy test machine really is slow. */
const slowness = ['slow-apply', 'slow-request', 'slow-read-index', 'late-heartbeat', 'slow-fsync', 'defrag'];

type Row = { id: string; severity: string; count: number; example: string };

async function listProblems(log: string) {
  const { data } = await diagnoseLogs(log);
  const { kinds, otherWarnings } = data as Record<'kinds' | 'otherWarnings', Row[]>;
  // The lab asks to add a member before etcd allows it.
  const repeated = otherWarnings
    .filter(({ count, example }) => count >= 3 && !example.startsWith('rejecting member'))
    .map(({ example }) => example);
  expect(kinds.map(({ id }) => id)).toContain('start');
  return kinds
    .filter(({ id, severity }) => severity !== 'info' && !slowness.includes(id))
    .flatMap(({ id, example }) => (id === 'other-warning' ? repeated : `${id}: ${example}`));
}

test.each(filterTestable('3.4', '3.5', '3.6', '3.7'))(
  'the logs of a healthy etcd %s raise no warning',
  async (version) => {
    const cluster = await startCluster({ members: 3, version, snapshotCount: 20, inMemory: true, electionMs: 5000 });
    onTestFinished(cluster.stop);
    const { api } = await waitForLeader(cluster);
    for (let index = 0; index < 60; index++) await api.put('key', String(index));
    await api.compact(50n);
    await api.defragment();
    await saveSnapshot(cluster, 'backup.db');
    await moveLeader(cluster, await pickFollower(cluster));
    await promote(cluster, await addLearner(cluster, 'added'));
    const logs = cluster.members.map(({ logFile }) => readFileSync(logFile, 'utf8'));

    const leader = await waitForLeader(cluster);
    await terminate(leader);
    const stopped = readFileSync(leader.logFile, 'utf8');
    for (const log of [...logs, stopped]) {
      expect.soft(await listProblems(log)).toEqual([]);
      // The local journal is read newest first.
      expect.soft(await listProblems(log.split('\n').reverse().join('\n'))).toEqual([]);
    }
    expect((await diagnoseLogs(stopped)).summary).toContain('the log ends with etcd stopped');
  },
);
