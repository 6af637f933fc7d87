import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type AlertMessage, createMessageQueue } from '../../../src/daemon/outputs/queue.ts';

type Occasion = AlertMessage<string>['occasion'];

const buildMessage = (key: string, occasion: Occasion): AlertMessage<string> => ({
  ...{ key, occasion, state: occasion === 'cleared' ? 'resolved' : 'firing' },
  content: `${key} ${occasion}`,
});

function createFilledQueue(limit: number, ...messages: readonly [string, Occasion][]) {
  const queue = createMessageQueue<string>(limit);
  for (const [key, occasion] of messages) queue.add(buildMessage(key, occasion), 0);
  return queue;
}

describe('a full queue', () => {
  test('drops repeats first', () => {
    const queue = createFilledQueue(3, ['a', 'raised'], ['b', 'repeated'], ['c', 'raised'], ['d', 'raised']);
    expect(queue.begin(9)).toEqual(['a raised', 'c raised', 'd raised']);
    expect(queue.dropped()).toBe(1);
  });

  test('then drops the oldest', () => {
    const queue = createFilledQueue(2, ['a', 'raised'], ['b', 'raised'], ['c', 'raised']);
    expect(queue.begin(9)).toEqual(['b raised', 'c raised']);
  });

  test('drops a resolution together with its firing notification', () => {
    const queue = createFilledQueue(3, ['a', 'raised'], ['a', 'worse'], ['a', 'cleared'], ['b', 'raised']);
    expect(queue.begin(9)).toEqual(['b raised']);
    expect(queue.dropped()).toBe(3);
  });

  test('also drops a resolution that arrives later', () => {
    const queue = createFilledQueue(1, ['a', 'raised'], ['b', 'raised'], ['a', 'cleared']);
    expect(queue.begin(9)).toEqual(['b raised']);
    const again = createFilledQueue(1, ['a', 'raised'], ['b', 'raised'], ['a', 'worse'], ['b', 'cleared']);
    expect(again.begin(9)).toEqual(['a worse']);
  });

  test('keeps the resolution of a delivered alert', () => {
    const queue = createFilledQueue(2, ['a', 'worse'], ['a', 'cleared'], ['b', 'raised']);
    expect(queue.begin(9)).toEqual(['a cleared', 'b raised']);
  });

  test('keeps in-flight messages', () => {
    const queue = createFilledQueue(2, ['a', 'repeated'], ['b', 'raised']);
    queue.begin(1);
    queue.add(buildMessage('c', 'raised'), 0);
    expect(queue.end()).toBe(1);
    expect(queue.begin(9)).toEqual(['c raised']);
  });
});

test('skips a repeat of a queued message without counting it as dropped', () => {
  const queue = createFilledQueue(9, ['a', 'raised'], ['a', 'repeated'], ['a', 'cleared'], ['a', 'repeated']);
  expect(queue.begin(9)).toEqual(['a raised', 'a cleared', 'a repeated']);
  expect(queue.dropped()).toBe(0);
});

test('drops an expired or over-retried message together with its resolution', () => {
  const queue = createMessageQueue<string>(9);
  queue.add(buildMessage('a', 'raised'), 10);
  queue.add(buildMessage('a', 'cleared'), 20);
  queue.add(buildMessage('b', 'raised'), 30);
  queue.begin(1);
  expect(queue.requeue(2, 0)).toBe(0);
  queue.begin(1);
  expect(queue.requeue(2, 0)).toBe(2);
  expect(queue.expire(31)).toBe(1);
  expect(queue.size()).toBe(0);
});

describe('a critical message', () => {
  const critical = (key: string, occasion: Occasion) => ({ ...buildMessage(key, occasion), isCritical: true });

  test('outlasts its attempts and the usual age, and blocks no other alert', () => {
    const queue = createMessageQueue<string>(9, 100);
    for (const message of [critical('a', 'raised'), critical('b', 'raised'), critical('a', 'cleared')])
      queue.add(message, 0);
    queue.begin(1);
    expect(queue.requeue(1, 50)).toBe(1);
    expect(queue.begin(9)).toEqual(['b raised', 'a raised', 'a cleared']);
    queue.requeue(9, 50);
    expect(queue.expire(101)).toBe(3);
  });

  test('is dropped last, even if its alert began as a warning that was dropped', () => {
    const queue = createMessageQueue<string>(3);
    queue.add(critical('a', 'raised'), 0);
    queue.add(buildMessage('b', 'raised'), 0);
    queue.add(critical('b', 'worse'), 0);
    queue.add(critical('b', 'cleared'), 0);
    expect(queue.begin(9)).toEqual(['a raised', 'b worse', 'b cleared']);
  });
});

test('stays bounded and never sends a resolution without its firing notification', async () => {
  const step = fc.record({
    key: fc.constantFrom('a', 'b', 'c', 'd'),
    operation: fc.constantFrom('add', 'add', 'add', 'end', 'requeue', 'begin', 'expire'),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), fc.integer({ min: 1, max: 6 }), (steps, limit) => {
      const queue = createMessageQueue<AlertMessage<string>>(limit);
      const active = new Set<string>();
      const delivered = new Set<string>();
      let inFlight: readonly AlertMessage<string>[] = [];
      let [added, removed] = [0, 0];
      const add = (key: string, now: number) => {
        const occasion = active.delete(key) ? 'cleared' : 'raised';
        if (occasion === 'raised') active.add(key);
        queue.add({ ...buildMessage(key, occasion), content: buildMessage(key, occasion) }, now);
        added += 1;
      };
      const deliver = () => {
        for (const { state, key } of inFlight) {
          if (state === 'firing') delivered.add(key);
          else expect(delivered.delete(key)).toBe(true);
        }
        removed += queue.end();
        inFlight = [];
      };
      for (const [now, { key, operation }] of steps.entries()) {
        if (operation === 'add') add(key, now);
        else if (operation === 'begin' && inFlight.length === 0) inFlight = queue.begin(2);
        else if (operation === 'end') deliver();
        else if (operation === 'requeue' && inFlight.length > 0) {
          removed += queue.requeue(3, now - 50);
          inFlight = [];
        } else if (operation === 'expire' && inFlight.length === 0) removed += queue.expire(now - 50);
        expect(queue.size()).toBeLessThanOrEqual(Math.max(limit, 2));
        expect(queue.size() + queue.dropped() + removed).toBe(added);
      }
    }),
  );
});
