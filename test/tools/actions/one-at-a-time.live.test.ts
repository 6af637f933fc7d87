// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { assertSerialDefrags, createClusterRunner, leaveUnusedSpace } from './cluster-runner.ts';

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3 });
  program = createClusterRunner(cluster);
  await leaveUnusedSpace(cluster, 24);
});
afterAll(() => cluster?.stop());

const readReservation = async () => (await program.etcdctl('get', 'etcdoc/reservation', '--print-value-only')).trim();

test('defragmentations started simultaneously on every node run in sequence', async () => {
  const runs = await Promise.all(
    cluster.members.map(({ clientUrl }) => program.run(['defrag', '--endpoints', clientUrl])),
  );
  expect(runs.map(({ code }) => code)).toEqual([0, 0, 0]);
  expect(assertSerialDefrags(cluster)).toBe(3);
  expect(await readReservation()).toBe('');
});
