// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { moveLeader, waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { createClusterRunner } from './cluster-runner.ts';

runWithShortTimings();

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
let followers: LabMember[];
beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.6', inMemory: true });
  program = createClusterRunner(cluster);
  const leader = await waitForLeader(cluster);
  followers = cluster.members.filter((member) => member !== leader);
});
afterAll(() => cluster?.stop());

const drain = (member: LabMember | undefined, options?: Parameters<typeof program.run>[1]) =>
  program.run(['drain-ready', member?.name ?? '', '--yes'], options);

/** The member whose drain was approved, and the other follower. */
let [first, second]: LabMember[] = [];

test('of two simultaneous drains one proceeds, and the other reports which it waits for', async () => {
  const asking = followers.map((member) => {
    const stop = new AbortController();
    return { member, stop, ended: drain(member, { signal: stop.signal }) };
  });
  const winner = await Promise.race(asking.map(async (one) => ({ ...one, ...(await one.ended) })));
  expect(winner.code, winner.stdout).toBe(0);
  const other = asking.find(({ member }) => member !== winner.member);
  other?.stop.abort();
  const { code, stdout } = (await other?.ended) ?? expect.fail('the cluster has two followers');
  // The winner holds the lock while it waits for the uptime, and after its approval.
  const { name } = winner.member;
  expect(stdout).toMatch(
    new RegExp(`(drain-ready for ${name} is running|${name} is prepared to be taken down by etcdoc) on host `),
  );
  expect(code).toBe(130);
  [first, second] = [winner.member, other?.member ?? winner.member];
});

test('the second drain proceeds once the first member is back, and writes never stop', async () => {
  if (first === undefined || second === undefined) return expect.fail('nobody was told yes');
  const late = drain(second);
  await kill9(first);
  await second.api.put('still', 'works');
  await restart(cluster, first);
  const { code, stdout } = await late;
  expect(code, stdout).toBe(0);
  await kill9(second);
  await first.api.put('still', 'works');
  await restart(cluster, second);
});

test('the lock can be released for a member that was never stopped', async () => {
  const [one, other] = followers;
  const prepared = await drain(one);
  expect(prepared.code, prepared.stdout).toBe(0);
  const waiting = drain(other);
  const { code, stdout } = await program.run(['drain-ready', one?.name ?? '', '--release']);
  expect({ code, stdout }).toMatchObject({ code: 0, stdout: expect.stringContaining(`${one?.name} stays up`) });
  expect((await waiting).code).toBe(0);
});

test('leadership is not transferred if the other members cannot reach each other', async () => {
  const split = await startCluster({ members: 3, version: '3.7', proxyPeers: true, inMemory: true });
  try {
    const [leader, ...others] = split.members;
    if (leader === undefined || split.links === undefined) throw new Error('the cluster has members and links');
    await moveLeader(split, leader);
    split.links.partition(others.slice(0, 1), others.slice(1));
    const { code, stdout } = await createClusterRunner(split).run(['drain-ready', leader.name, '--yes']);
    expect({ code, stdout: stdout.replaceAll(/\s+/g, ' ') }).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/FAILED drain-ready: .*m2 and m3 cannot reach each other/),
    });
    expect(await waitForLeader(split)).toBe(leader);
  } finally {
    await split.stop();
  }
});
