import { expect, test } from 'vitest';
import { makeMember } from '../../../../lab/samples/samples.ts';
import type { NodeMaintenance } from '../../../../src/model/history/node-maintenance.ts';
import { addPhase, getDoneWork } from '../../../../src/model/view/nodes/node-phase.ts';

const shortfall = { programs: ['kubelet'], seconds: 5, isSinceRestart: true } as const;
const rebooted = { downAt: 20, backAt: 30, hasRebooted: true };
const restarted = { ...rebooted, hasRebooted: false };
const unconfirmed = { downAt: 20, returnedAt: 30, isUnconfirmed: true };

function decide(steps: Partial<NodeMaintenance>, podsLeft: number, lacksKubelet: boolean) {
  const sample = makeMember('a', { node: { podsLeft } }, 0);
  const record = { memberId: sample.id, node: 'a', seenAt: 10, cordonedAt: 10, ...steps };
  return addPhase(record, { sample, shortfall: lacksKubelet ? shortfall : undefined });
}

// The columns are the phase of a node that has: nothing unusual; pods left; no kubelet; pods left and no kubelet.
test.each<[string, Partial<NodeMaintenance>, string]>([
  ['a cordon', {}, 'draining draining draining draining'],
  ['a drain', { drainedAt: 15 }, 'drained drained drained drained'],
  ['an upgrade', { isUpgrade: true }, 'upgrading upgrading upgrading upgrading'],
  ['a shutdown', { downAt: 20 }, 'down down down down'],
  ['an unproven restart', unconfirmed, 'unconfirmed draining not-back draining'],
  ['a restart of etcd', restarted, 'etcd-restarted draining not-back draining'],
  ['a reboot', rebooted, 'back back not-back not-back'],
  ['an uncordon of a node that is down', { downAt: 20, uncordonedAt: 40 }, 'down down down down'],
  ['a reboot and an uncordon', { ...rebooted, uncordonedAt: 40 }, 'done done not-back not-back'],
  ['only an uncordon', { uncordonedAt: 40 }, 'reverted reverted reverted reverted'],
  ['an unproven restart and an uncordon', { ...unconfirmed, uncordonedAt: 40 }, 'reverted reverted not-back not-back'],
])('the phase after %s', (_, steps, expected) => {
  const phases = [false, true].flatMap((lacksKubelet) => [0, 3].map((pods) => decide(steps, pods, lacksKubelet).phase));
  expect(phases.map(({ kind }) => kind).join(' ')).toBe(expected);
});

test.each<[Partial<NodeMaintenance>, string | undefined]>([
  [rebooted, 'restart'],
  [restarted, 'etcd-restart'],
  [{ isUpgrade: true }, 'upgrade'],
  [{ drainedAt: 15 }, 'drain'],
  [{ drainedAt: 15, wasInterrupted: true }, undefined],
])('the work of %o is %s, whether or not the node is back', (steps, work) => {
  for (const lacksKubelet of [false, true])
    expect(getDoneWork(decide({ ...steps, uncordonedAt: 40 }, 0, lacksKubelet))).toBe(work);
});
