import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample, StatusSample } from '../../../src/model/sample/sample.ts';
import { createPeriod } from '../../../src/model/timeline/period/period.ts';

type State = { term: number; index: number; revision: number; keys: number; leader: string };

/** All members restart between the seconds 0 and 60. */
function planMember(seconds: number, { term, index, revision, keys, leader }: State, extra?: Partial<StatusSample>) {
  const page = makePage(seconds, { etcd_debugging_mvcc_keys_total: keys, process_cpu_seconds_total: seconds ? 1 : 9 });
  const log = { term: BigInt(term), raftIndex: BigInt(index), appliedIndex: BigInt(index) };
  return {
    page,
    status: { ...log, revision: BigInt(revision), leaderId: toMemberId(leader), connectedMono: seconds, ...extra },
  };
}

function sampleAll(seconds: number, state: State): ClusterSample {
  const plan = planMember(seconds, state);
  return sampleCluster(seconds, { a: plan, b: plan, c: plan });
}

/** Whether the screen reports a rollback, and whether the report withholds "intact". */
function judge(...samples: ClusterSample[]): boolean[] {
  const [monitor, period] = [createMonitor({ windowSeconds: 60 }), createPeriod()];
  for (const sample of samples) {
    monitor.push(sample);
    period.add(monitor);
  }
  return [
    monitor.latest?.findings.some(({ check }) => check === 'went-back') ?? false,
    period.result()?.data.kind !== 'intact',
  ];
}

const size = fc.integer({ min: 10, max: 5000 });
const states = fc.record({
  term: fc.integer({ min: 2, max: 4 }),
  index: size,
  revision: size,
  keys: fc.integer({ min: 100, max: 150 }),
  leader: fc.constantFrom('a', 'b'),
});

test('a restore is reported, whatever the revision and the key count are', () =>
  fc.assert(
    fc.property(states, states, fc.constantFrom(0, 1e9), (before, after, bump) => {
      const restored = { ...after, term: 2, revision: after.revision + bump };
      expect(judge(sampleAll(0, before), sampleAll(60, restored))).toEqual([true, true]);
    }),
    { numRuns: 40 },
  ));

test('a restart of the whole cluster is not a rollback', () =>
  fc.assert(
    fc.property(states, states, fc.integer({ min: -3, max: 9000 }), (before, after, entries) => {
      const revision = before.revision + Math.max(0, entries);
      const restarted = { ...after, term: before.term + 1, index: before.index + entries, revision };
      expect(judge(sampleAll(0, before), sampleAll(60, restarted))).toEqual([false, false]);
    }),
    { numRuns: 40 },
  ));

const old: State = { term: 2, index: 500, revision: 400, keys: 100, leader: 'a' };

test('a restore is reported if the recording starts without quorum', () => {
  const outage = sampleCluster(0, { a: planMember(0, old, { leaderId: undefined }), b: 'down', c: 'down' });
  expect(judge(outage, sampleAll(60, { ...old, index: 9, revision: 1e9 }))).toEqual([true, true]);
});

test('a follower can report the new leader before that leader does', () => {
  const a = planMember(60, { ...old, term: 3, leader: 'b' });
  const election = sampleCluster(60, { a, b: planMember(60, old, { leaderId: undefined }), c: 'down' });
  expect(judge(sampleAll(0, old), election)).toEqual([false, false]);
});
