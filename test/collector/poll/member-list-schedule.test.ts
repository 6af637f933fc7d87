import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createMemberListSchedule } from '../../../src/collector/poll/member-list-schedule.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';

type Entry = 'put' | 'lease' | 'member';
/** `lags` has the unapplied entries of each member, or undefined if it is down. */
type Poll = { readonly entries: readonly Entry[]; readonly lags: readonly (number | undefined)[] };

/** Returns, for each poll, how many member changes etcdoc and the first responding member know. */
async function simulate(polls: readonly Poll[], intervalMs = 0) {
  const log: Entry[] = [];
  const applied = [0, 0, 0];
  const count = (kind: Entry, end: number) => log.slice(0, end).filter((entry) => entry === kind).length;
  let [now, known, requests] = [0, 0, 0];
  const pollWithList = createMemberListSchedule(() => now);
  const results = [];
  for (const { entries, lags } of polls) {
    log.push(...entries);
    now += intervalMs;
    const members = lags.map((lag, id) => {
      if (lag === undefined) return {};
      const index = Math.max(applied[id] ?? 0, log.length - lag);
      applied[id] = index;
      const revision = BigInt(count('put', index));
      return { status: { raftIndex: BigInt(log.length), appliedIndex: BigInt(index), revision } };
    });
    const source = applied[lags.findIndex((lag) => lag !== undefined)];
    const refresh = async () => {
      requests += 1;
      if (source !== undefined) known = count('member', source);
      return source !== undefined;
    };
    await pollWithList(async () => members as MemberSample[], refresh);
    results.push({ known, served: source === undefined ? known : count('member', source) });
  }
  return { results, requests };
}

test('every poll knows the members that a request would return', async () => {
  const entry = fc.constantFrom<Entry>('put', 'put', 'put', 'lease', 'member');
  const lag = fc.constantFrom(0, 0, 0, 0, 0, 0, 1, 2, undefined);
  const poll = fc.record({ entries: fc.array(entry, { maxLength: 3 }), lags: fc.tuple(lag, lag, lag) });
  await fc.assert(
    fc.asyncProperty(fc.array(poll, { minLength: 10, maxLength: 30 }), async (polls) => {
      for (const { known, served } of (await simulate(polls)).results) expect(known).toBe(served);
    }),
    { numRuns: 300, seed: 145 },
  );
});

test('a cluster that only takes writes is asked every 30 seconds', async () => {
  const polls = Array.from({ length: 32 }, (): Poll => ({ entries: ['put', 'put'], lags: [0, 0, 0] }));
  expect((await simulate(polls, 2000)).requests).toBe(4);
});
