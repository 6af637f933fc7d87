import { expect, test } from 'vitest';
import type { PodState } from '../../../src/collector/etcd-files/node-objects.ts';
import { createDrainedPods } from '../../../src/collector/nodes/drained-pods.ts';

const pod: PodState = { node: 'cp-1', uid: 'u1', createdAt: 1, leaves: false };
const leaving: PodState = { ...pod, leaves: true };

function cordonedAt10() {
  const pods = createDrainedPods();
  pods.open('cp-1');
  pods.put('earlier', leaving, 2);
  pods.deleted('earlier', 3);
  pods.cordoned('cp-1', 10);
  return pods;
}

test('what has left before this cordon tells nothing', () => {
  const pods = cordonedAt10();
  expect(pods.of('cp-1')).toEqual({});
  pods.put('a', leaving, 11);
  pods.deleted('a', 12);
  pods.open('cp-1');
  pods.cordoned('cp-1', 20);
  expect(pods.of('cp-1')).toEqual({});
});

test('neither an update that came too late nor a pod made after the cordon is left', () => {
  const pods = cordonedAt10();
  pods.put('a', leaving, 11);
  pods.put('a', leaving, 12);
  expect(pods.of('cp-1')).toEqual({ podsLeft: 1, evictedAt: 11 });
  pods.deleted('a', 13);
  pods.put('a', leaving, 14);
  pods.put('b', { ...pod, createdAt: 14 }, 14);
  expect(pods.of('cp-1')).toEqual({ podsLeft: 0, evictedAt: 13 });
});

test('a drain of which a part was not seen never comes to 0', () => {
  const [late, missed, full] = [createDrainedPods(), cordonedAt10(), cordonedAt10()];
  late.cordoned('cp-1', 10);
  missed.missed();
  for (let number = 0; number < 5000; number += 1) full.put(`${number}`, pod, 10);
  for (const pods of [late, missed, full]) {
    pods.put('a', leaving, 11);
    pods.deleted('a', 12);
    expect(pods.of('cp-1')).toEqual({ evictedAt: 12 });
  }
});
