import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { createCpuLimit } from '../../../lab/inject/cpu-limit.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { CheckV1 } from '../../../src/report/schema/check-v1.ts';
import { setUpPolling } from '../../collector/polling.ts';
import { skipUnless } from '../../skips.ts';

const { startTestCluster, startTestPolling, open } = setUpPolling();

test.for(['before', 'after'])('reports a CPU-throttled member when monitoring since %s', async (since, { skip }) => {
  const cluster = await startTestCluster({ members: 3, version: '3.5' });
  const follower = await pickFollower(cluster);
  const limit = createCpuLimit(0.01) ?? skip('it needs a cgroup with the cpu controller');
  open.push({ stop: async () => limit.remove() }, startLoad(cluster, { putsPerSecond: 50, seconds: 60 }));
  if (since === 'after') limit.applyTo(follower);
  const { until } = startTestPolling(toLabConnection(cluster), { intervalSeconds: 1 });
  await until('its host', ({ members }) => members.length === 3 && members.every(({ host }) => host !== undefined));
  limit.applyTo(follower);
  const monitor = createMonitor({ windowSeconds: 10 });
  const headline = `${follower.name} is starved of CPU: its CPU limit is too low.`;
  const hasHeadline = (sample: ClusterSample) => monitor.push(sample).causes.some((one) => one.headline === headline);
  await until('the limit as the reason', hasHeadline, 60_000);
});

const inPod = ['--pid', '--fork', '--mount-proc', '--kill-child'];

test(
  'reports host stats but no process stats when host processes are hidden',
  skipUnless(spawnSync('unshare', [...inPod, 'true']).status === 0, 'it needs a PID namespace'),
  async () => {
    const cluster = await startTestCluster({});
    const [{ dataDir } = expect.fail()] = cluster.members;
    const flags = ['--endpoints', cluster.endpoints.join(), '--data-dir', dataDir, '--daemon-port', '0'];
    const words = [
      ...inPod,
      ...(await resolveProgramCommand()),
      'top',
      '-b',
      '-n',
      '2',
      '-d',
      '0.5',
      '-o',
      'ndjson',
      ...flags,
    ];
    const { stdout } = await promisify(execFile)('unshare', words);
    const { readings } = (JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as CheckV1).members[0] ?? expect.fail();
    expect(readings.hostMemoryUsedRatio?.value).toBeGreaterThan(0);
    expect(readings.dataDirectoryBytes?.value).toBeGreaterThan(0);
    expect(readings.cpuWaitSeconds?.value).toBeNull();
  },
);
