import { execFile, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { createMonitor } from '../../src/model/monitor.ts';
import type { CheckV1 } from '../../src/report/schema/check-v1.ts';
import { programCommand } from '../cli/program.ts';
import { connectionTo } from '../lab/connection-to.ts';
import { kill9 } from '../lab/faults.ts';
import { someFollower } from '../lab/leadership.ts';
import { startLoad } from '../lab/load.ts';
import { pollingOfFile } from './collector-polling.ts';

const { clusterOf, polling, open } = pollingOfFile();

/** A new control group with a hundredth of a processor; undefined where the machine lets us make none. */
function limitedGroup(): string | undefined {
  const isFirstVersion = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
  const group = `/sys/fs/cgroup${isFirstVersion ? '/cpu' : ''}/etcdoc-lab-${process.pid}`;
  try {
    mkdirSync(group);
    writeFileSync(`${group}/${isFirstVersion ? 'cpu.cfs_quota_us' : 'cpu.max'}`, '1000');
    return readFileSync(`${group}/cpu.stat`, 'utf8').includes('nr_throttled') ? group : undefined;
  } catch {
    if (existsSync(group)) rmdirSync(group);
    return undefined;
  }
}

test('of a member that its CPU limit stops, that is said', async ({ skip }) => {
  const cluster = await clusterOf({ members: 3, version: '3.5' });
  const follower = await someFollower(cluster);
  const group = limitedGroup() ?? skip('no control group can be made');
  open.push({ stop: () => kill9(follower).then(() => rmdirSync(group)) });
  const { until } = polling(connectionTo(cluster), { intervalSeconds: 1 });
  await until('its host', ({ members }) => members.every(({ host }) => host !== undefined));
  writeFileSync(`${group}/cgroup.procs`, String(follower.pid));
  open.push(startLoad(cluster, { putsPerSecond: 50, seconds: 60 }));
  const monitor = createMonitor({ windowSeconds: 10 });
  const isSaid = ({ subject, headline, why }: { subject: string; headline: string; why: readonly string[] }) =>
    subject === follower.id && [headline, ...why].join().includes('has no time to run: its CPU limit stops it');
  await until('the limit as the reason', (sample) => monitor.push(sample).causes.some(isSaid), 60_000);
});

const inPod = ['--pid', '--fork', '--mount-proc', '--kill-child'];

test.skipIf(spawnSync('unshare', [...inPod, 'true']).status !== 0)(
  'where the processes of the host are hidden, the host is known and the process is not',
  async () => {
    const cluster = await clusterOf({});
    const [{ dataDir } = expect.fail()] = cluster.members;
    const flags = ['--endpoints', cluster.endpoints.join(), '--data-dir', dataDir, '--daemon-port', '0'];
    const words = [
      ...inPod,
      ...(await programCommand()),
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
