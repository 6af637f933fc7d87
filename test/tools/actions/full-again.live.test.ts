// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { eventually, sleep } from '../../../lab/wait.ts';
import { createClusterRunner } from './cluster-runner.ts';

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.6', quotaBytes: 4 * 2 ** 20 });
  program = createClusterRunner(cluster);
});
afterAll(() => cluster?.stop());

test('a rescue fails if a writer refills the database, and advises stopping that writer first', async () => {
  const value = new Uint8Array(64 * 1024).fill(120);
  const writing = new AbortController();
  // The clients keep retrying while their writes are rejected.
  const writers = cluster.members.map(async ({ api }) => {
    for (let key = 0; !writing.signal.aborted; key += 1) {
      await api.put(`busy/${key % 5}`, value).catch(() => undefined);
      // At this rate, the database takes a few seconds to fill up again.
      await sleep(200);
    }
  });
  const alarms = () => program.etcdctl('alarm', 'list');
  await eventually(async () => (await alarms()).includes('NOSPACE'), { label: 'a full database' });
  try {
    const { code, stdout } = await program.run(['rescue', 'nospace', '--yes']);
    expect({ code, stdout: stdout.replaceAll(/\s+/g, ' ') }).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(
        / FAILED rescue: .*the database is full again .*: stop the writer of .*busy.* first.*the NOSPACE alarm is active again, so all writes are rejected; 3 members defragmented /,
      ),
    });
    expect(await alarms()).toContain('NOSPACE');
  } finally {
    writing.abort();
    await Promise.all(writers);
  }
});
