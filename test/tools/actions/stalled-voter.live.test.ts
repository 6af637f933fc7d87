// @module-tag safety

import { expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { createClusterRunner } from './cluster-runner.ts';

// The cluster is idle, so the stalled voter looks healthy until an entry is appended to the log.

const faults: Readonly<Record<string, (cluster: LabCluster, member: LabMember) => Promise<() => Promise<void>>>> = {
  'whose disk hangs': (_, member) => slowDownDisk(member, 600_000),
  'that only small packets reach': async ({ links }, member) => {
    links?.dropLargePackets([member]);
    return async () => links?.healAll();
  },
};

test.each(Object.entries(faults))('with a voter %s no action runs, and it is not made leader', async (_, begin) => {
  const cluster = await startCluster({ members: 3, proxyPeers: true, electionMs: 3000 });
  const program = createClusterRunner(cluster);
  const run = async (...words: string[]) => {
    const { code, stdout } = await program.run(words);
    return { code, said: stdout.replaceAll(/\s+/g, ' ') };
  };
  const leader = await waitForLeader(cluster);
  const stalled = cluster.members.find((member) => member !== leader) ?? leader;
  const heal = await begin(cluster, stalled);
  try {
    // The member also stops responding if its database had a pending write.
    const why = new RegExp(
      `${stalled.name} (has stored no new entry|is hung)|test write through ${stalled.name} failed`,
    );
    const defrag = await run('defrag', '--cluster');
    expect(defrag.said).toMatch(why);
    expect(defrag.code).toBe(1);
    expect(defrag.said).not.toContain('is defragmented:');
    const move = await run('move-leader', stalled.name, '--yes');
    expect(move.said).toMatch(why);
    expect(move.code).toBe(1);
    expect(await waitForLeader(cluster)).toBe(leader);
    await leader.api.put('still', 'works');
  } finally {
    await heal();
    await cluster.stop();
  }
});
