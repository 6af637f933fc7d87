import { expect, test } from 'vitest';
import { type MemberPlan, makeMember, makeWrites } from '../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { makeView } from '../causes/views.ts';
import { makeAlarmErrors } from '../maintenance/member-states.ts';
import { type RebootSchedule, simulateReboots, toWallMs } from '../maintenance/rolling-reboot.ts';

const threeReboots = {
  b: { cordoned: 2, down: 4, back: 6, uncordoned: 8 },
  a: { cordoned: 10, down: 12, back: 14, uncordoned: 16 },
  c: { cordoned: 18, down: 20, back: 22 },
};

/** The diagnosis when the last node is back but still cordoned. `changes` applies to the last sample only. */
function diagnoseLastStep(changes: Readonly<Record<string, MemberPlan>>) {
  const samples = simulateReboots(24, threeReboots);
  const changed = samples.slice(-1).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => {
      const plan = changes[member.name];
      return plan
        ? { ...makeMember(member.name, plan, sample.mono), node: member.node, metrics: member.metrics }
        : member;
    }),
  }));
  const { badge, goOn } = getDiagnosis(makeView([...samples.slice(0, -1), ...changed]));
  return [badge.label, goOn?.word];
}

const leaderless = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } };

test.each<[string, Record<string, MemberPlan>, string, string]>([
  ['all is well', {}, 'MAINTENANCE', 'WAIT'],
  ['a member applies no entries', { b: { status: { appliedIndex: 200n } } }, 'UNHEALTHY', 'WAIT'],
  ['the database is full', { a: { status: { errors: makeAlarmErrors('a', 'NOSPACE') } } }, 'NO WRITES', 'STOP'],
  ['no leader', { a: leaderless, b: leaderless, c: leaderless }, 'NO WRITES', 'STOP'],
  ['one more failure would lose quorum', { b: leaderless }, 'AT RISK', 'STOP'],
])('the last step of a maintenance when %s', (_, changes, badge, word) => {
  expect(diagnoseLastStep(changes)).toEqual([badge, word]);
});

test.each<[string, RebootSchedule['node'] & object, string]>([
  ['pods are left and none was evicted', () => ({ podsLeft: 3 }), 'WAIT'],
  ['pods are left long after the last eviction', () => ({ podsLeft: 3, evictedAt: toWallMs(2) }), 'WAIT'],
  ['pods are being evicted and their number is unknown', (seconds) => ({ evictedAt: toWallMs(seconds) }), 'WAIT'],
  ['no pod is known to be left, but not all were read', () => ({ podsLeft: 0, evictedAt: toWallMs(2) }), 'WAIT'],
  ['no pod is left', () => ({ podsLeft: 0, hasAllPods: true, evictedAt: toWallMs(2) }), 'GO'],
])('the reboot of a cordoned node when %s', (_, node, word) => {
  expect(getDiagnosis(makeView(simulateReboots(20, { b: { cordoned: 2, node } }))).goOn?.word).toBe(word);
});

test('the reboot waits right after a cordon, while evictions may still show in the WAL', () => {
  const samples = simulateReboots(6, { b: { cordoned: 4 } }).map((sample) => ({ ...sample, writes: makeWrites([]) }));
  expect(getDiagnosis(makeView(samples)).goOn?.word).toBe('WAIT');
});

test('the last node is not uncordoned before it is ready', () => {
  const samples = simulateReboots(24, {
    ...threeReboots,
    c: { ...threeReboots.c, node: (at) => ({ ready: at < 22 }) },
  });
  expect(getDiagnosis(makeView(samples)).goOn?.word).toBe('WAIT');
});

test('the maintenance stops when the next member is down, although five members tolerate that', () => {
  const samples = simulateReboots(16, { b: threeReboots.b, c: { down: 12 }, d: {}, e: {} });
  expect(getDiagnosis(makeView(samples)).goOn?.word).toBe('STOP');
});

test.each([
  ['during a drain', 10],
  ['before the next node', 100],
])('encrypted nodes stop the maintenance %s', (_, seconds) => {
  const encrypted = { node: undefined, nodeProblem: 'its node is encrypted in etcd', isNodeEncrypted: true };
  const samples = simulateReboots(seconds, { b: { cordoned: 2, down: 20, back: 22, uncordoned: 24 } });
  const changed = samples.slice(-1).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => (member.name === 'c' ? { ...member, ...encrypted } : member)),
  }));
  const { goOn } = getDiagnosis(makeView([...samples.slice(0, -1), ...changed]));
  expect(goOn).toEqual({ word: 'STOP', text: expect.stringContaining('encrypted') });
});

test('names the last pods of a drain', () => {
  const node = () => ({ podsLeft: 1, hasAllPods: true, lastPods: ['shop/db-0'], evictedAt: toWallMs(4) });
  expect(getDiagnosis(makeView(simulateReboots(20, { b: { cordoned: 2, node } })))).toMatchObject({
    headline: 'b is being drained: 1 pod is left.',
    effect: 'Still on the node: shop/db-0. The last eviction was 16s ago. Reads and writes work.',
  });
});
