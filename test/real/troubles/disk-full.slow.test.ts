import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../cli/program.ts';
import { startCluster } from '../../lab/cluster.ts';
import { kill9 } from '../../lab/faults.ts';
import { someFollower } from '../../lab/leadership.ts';
import { moveToSmallDisk } from '../../lab/small-disk.ts';

test.runIf(process.getuid?.() === 0)('a full disk is seen while its member runs, and when that is down', async () => {
  const cluster = await startCluster({ members: 3, version: '3.5' });
  onTestFinished(cluster.stop);
  const member = await someFollower(cluster);
  const disk = await moveToSmallDisk(cluster, member);
  onTestFinished(disk.close);
  const flags = ['--endpoints', cluster.endpoints.join(), '--daemon-port', '0'];
  const check = async (...more: string[]) => (await runProgram(['check', ...flags, ...more])).stdout;

  disk.fill();
  expect(await check('--window', '0.5')).toMatch(new RegExp(`${member.name}(:| is down:) its disk is full`));
  await kill9(member);
  expect(await check('--quick', '--data-dir', disk.dataDir)).toContain(`${member.name} is down: its disk is full.`);
  disk.makeRoom();
  expect(await check('--quick', '--data-dir', disk.dataDir)).toContain(`${member.name} is down.`);
});
