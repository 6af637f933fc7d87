import { expect, test } from 'vitest';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import type { EventEntry } from '../../../src/model/view/finding.ts';
import { describeNearbyEvent } from '../../../src/tools/diagnostics/cluster-notes.ts';

const at = Date.UTC(2026, 11, 21, 14, 0, 0);
const makeEvent = (seconds: number, kind: EventEntry['kind'], text: string, subjectName?: string): EventEntry => {
  return { at: at + seconds * 1000, kind, text, subjectName };
};
const view = {
  ...makeHealthyView(),
  events: [
    makeEvent(25, 'OK', 'fsync p99 is well again', 'cp-1'),
    makeEvent(20, 'INFO', 'leader changed: cp-1 -> cp-2'),
    { ...makeEvent(1, 'INFO', 'no member was found on the node cp-4'), alertKey: 'node-roles cluster' },
    makeEvent(-10, 'WARN', 'fsync p99 93 ms > 10 ms', 'cp-1'),
    makeEvent(-12, 'INFO', 'etcdoc started: 3 members'),
  ],
};

test.each([
  [0, ' At that time etcdoc saw: cp-1 fsync p99 93 ms > 10 ms.'],
  [18, ' At that time etcdoc saw: leader changed: cp-1 -> cp-2.'],
  [90, ''],
])('annotates a message %d s after the hour with what was observed then', (seconds, expected) =>
  expect(describeNearbyEvent(view, at + seconds * 1000)).toBe(expected),
);

test('adds nothing for unobserved periods', () => {
  expect(describeNearbyEvent(undefined, at)).toBe('');
  expect(describeNearbyEvent(view, undefined)).toBe('');
});
