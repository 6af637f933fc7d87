import { afterAll, beforeAll } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { testCompatibility } from './compatibility.ts';

let started: LabCluster | undefined;
beforeAll(async () => {
  started = await startCluster({ members: 3 });
});
afterAll(() => started?.stop());
const getCluster = () => {
  if (started === undefined) throw new Error('the cluster has not started');
  return started;
};

testCompatibility('settings', getCluster);
testCompatibility('diagnostics', getCluster);
testCompatibility('daemon', getCluster);
