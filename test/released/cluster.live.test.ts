import { afterAll, beforeAll } from 'vitest';
import { startCluster } from '../lab/cluster.ts';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { testCompatibility } from './compatibility.ts';

let started: LabCluster | undefined;
beforeAll(async () => {
  started = await startCluster({ members: 3 });
});
afterAll(() => started?.stop());
const cluster = () => {
  if (started === undefined) throw new Error('the cluster has not started');
  return started;
};

testCompatibility('settings', cluster);
testCompatibility('diagnostics', cluster);
testCompatibility('daemon', cluster);
