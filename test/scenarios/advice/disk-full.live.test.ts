import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { kill9 } from '../../../lab/inject/signals.ts';
import { moveToSmallDisk } from '../../../lab/inject/small-disk.ts';
import { retryUntilPassing, runJsonCheck } from '../../cli/check/run-check.ts';
import { needsRoot } from '../../skips.ts';

test('detects a full disk whether its member is running or down', needsRoot, async () => {
  const cluster = await startCluster({ members: 3, version: '3.5' });
  onTestFinished(cluster.stop);
  const member = await pickFollower(cluster);
  const disk = await moveToSmallDisk(cluster, member);
  onTestFinished(disk.close);
  const flags = ['--endpoints', cluster.endpoints.join(), '--daemon-port', '0'];
  // The cause of a member that is down has one id, whatever the reason: only the headline names the disk.
  const expectHeadline = (headline: RegExp, ...more: string[]) =>
    retryUntilPassing(async () => {
      const { diagnosis } = await runJsonCheck(...flags, ...more);
      expect(diagnosis).toMatchObject({ subject: member.name, headline: expect.stringMatching(headline) });
    });

  disk.fill();
  await expectHeadline(/disk.* full/, '--window', '0.5');
  await kill9(member);
  await expectHeadline(/disk.* full/, '--quick', '--data-dir', disk.dataDir);
  disk.freeSpace();
  await expectHeadline(/^(?!.*disk)/, '--quick', '--data-dir', disk.dataDir);
});
