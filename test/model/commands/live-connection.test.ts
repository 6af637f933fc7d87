import { expect, test } from 'vitest';
import { createCommands } from '../../../src/model/commands/commands.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import type { Access } from '../../../src/model/sample/access.ts';
import type { MemberView } from '../../../src/model/view/view.ts';

const given = { endpoints: ['http://m1'], envFlags: '--endpoints http://m1 --no-nodes', otherFlags: '--no-nodes' };

/** The last member claims to be the leader. */
const toMembers = (...accesses: readonly Access[]) =>
  accesses.map((access, index) => {
    const [label, role] = [`m${index + 1}`, index === accesses.length - 1 ? 'leader' : 'follower'];
    return { id: label, label, role, access, sample: { endpoint: `http://${label}` } } as MemberView;
  });

function listPrinted(members: readonly MemberView[], distribution?: DistributionId): (string | undefined)[] {
  const commands = createCommands(distribution, given, { members });
  const steps = [commands.disarm(''), commands.rescueQuorum(''), commands.rescueMember('', 'm9').disruptive];
  const forms = steps.flatMap(({ command, short, byHand = [] }) => [
    command,
    short,
    ...byHand.map((one) => one.command),
  ]);
  return [...forms, commands.exports, commands.connectionFlags];
}

test.each([undefined, 'process'] as const)('every form names the member that responds, with discovery of %s', (id) => {
  for (const third of ['down', 'metrics-only'] as const)
    for (const text of listPrinted(toMembers('down', 'full', third), id))
      expect(text?.match(/http:\/\/m\d/g), text).toEqual(['http://m2']);
});

test('the given endpoint stays while it responds, and while no member does', () => {
  for (const members of [toMembers('full', 'full', 'full'), toMembers('down', 'down', 'down')])
    expect(createCommands(undefined, given, { members }).connectionFlags).toBe(given.envFlags);
});

test('a command about one member keeps it, and the replacement of a member avoids it', () => {
  const members = toMembers('full', 'full', 'full');
  const { snapshot, rescueMember } = createCommands(undefined, given, { members });
  expect(snapshot(members[1] ?? expect.fail()).short).toBe(
    'etcdoc snapshot backup.db --endpoints http://m2 --no-nodes',
  );
  expect(rescueMember('', 'm1').disruptive.short).toBe('etcdoc rescue member m1 --endpoints http://m3 --no-nodes');
});

test('a known distribution is discovered again', () => {
  const members = toMembers('down', 'full', 'full');
  expect(createCommands('kubeadm', given, { members }).rescueQuorum('').command).toBe('etcdoc rescue quorum');
});
