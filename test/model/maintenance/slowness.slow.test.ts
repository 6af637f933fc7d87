import { expect, test } from 'vitest';
import {
  type MemberPlan,
  makePage,
  type Page,
  sampleCluster,
  startTimeMs,
  toMemberId,
} from '../../../lab/samples/samples.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { roundTripFamily } from '../../../src/model/metrics/first-round-trip.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

type Plan = (second: number) => Record<string, MemberPlan>;

function watch(first: number, last: number, plan: Plan, windowSeconds = 60) {
  const monitor = createMonitor({ windowSeconds });
  const seconds = Array.from({ length: (last - first) / 2 + 1 }, (_, index) => first + 2 * index);
  return seconds.map((second) => monitor.push(sampleCluster(second, plan(second))));
}

const askAboutC = (view: ClusterView | undefined) => assessDrains(view ?? expect.fail())[2];
const slowFsync = (second: number): Page => ({
  etcd_disk_wal_fsync_duration_seconds: { 0.256: 0, 0.512: second, Infinity: 0 },
});
const slowCommit = (second: number): Page => ({
  etcd_disk_backend_commit_duration_seconds: { 0.128: 0, 0.256: second, Infinity: 0 },
});
const modestCommit = (second: number): Page => ({
  etcd_disk_backend_commit_duration_seconds: { 0.032: 0, 0.064: second, Infinity: 0 },
});

/** Both probers of each link of b record every 30 seconds, and are slow until `recoveredAt`. */
const slowNetwork =
  (recoveredAt = Infinity, readSeconds = 0.2): Plan =>
  (second) => {
    const countRecords = (until: number) => 2 * Math.floor(until / 30);
    const slow = countRecords(Math.min(second, recoveredAt));
    const buckets = { 0.0016: countRecords(second) - slow, 0.1024: 0, 0.2048: slow, Infinity: 0 };
    const links = ['a', 'c'].map((name) => [`${roundTripFamily}{To="${toMemberId(name)}"}`, buckets]);
    const linearizable = { at: startTimeMs + 1000 * second, seconds: readSeconds };
    return { b: { page: makePage(second, Object.fromEntries(links)), linearizable } };
  };

test('a refusal gives the measurement of each slow voter, the worst first', () => {
  const plan: Plan = (second) => ({
    a: { page: makePage(second, slowCommit(second)) },
    b: { page: makePage(second, slowFsync(second)) },
  });
  expect(askAboutC(watch(0, 20, plan).at(-1))?.reasons).toEqual([
    '0 healthy voters of 3 would remain, 2 needed: b is SLOW (fsync p99 509 ms), a is SLOW (commit p99 255 ms)',
  ]);
});

test('line 2 names the worst voter even if it is the drained one', () => {
  const node = { cordoned: true, podsLeft: 0, hasAllPods: true };
  const plan: Plan = (second) => ({
    a: { page: makePage(second, slowCommit(second)) },
    c: { page: makePage(second, slowFsync(second)), node },
  });
  expect(watch(0, 20, plan).map(getDiagnosis).at(-1)?.goOn?.text).toBe(
    'Keep a, b and c up: c is SLOW (fsync p99 509 ms).',
  );
});

test('the answer does not depend on the window of the command', () => {
  const plan: Plan = (second) => {
    const fsyncs = { 0.002: 10 * second, 0.256: 0, 0.512: Math.floor(second / 6), Infinity: 0 };
    return { b: { page: makePage(second, { etcd_disk_wal_fsync_duration_seconds: fsyncs }) } };
  };
  const listAnswers = (windowSeconds: number) =>
    watch(0, 60, plan, windowSeconds).map((view) => askAboutC(view)?.answer);
  expect(listAnswers(5)).toEqual(listAnswers(60));
  expect(listAnswers(5).at(-1)).toBe('no');
});

test.each([120, 134, 148])('a process that starts at second %i never passes a slow network', (first) => {
  const drains = watch(first, first + 70, slowNetwork()).map(askAboutC);
  expect(new Set(drains.map((drain) => drain?.answer))).toEqual(new Set(['unknown', 'no']));
  expect(drains.at(-1)?.brief).toBe('b is SLOW (peer RTT 205 ms)');
});

test('a network that was slow earlier passes with its next record', () => {
  const answers = watch(140, 150, slowNetwork(90, 0.04)).map((view) => askAboutC(view)?.answer);
  expect(answers.slice(-2)).toEqual(['unknown', 'yes']);
});

test('fast reads prove that a network is no longer slow', () => {
  expect(askAboutC(watch(140, 148, slowNetwork(90, 0.004)).at(-1))?.answer).toBe('yes');
});

test('a slow member stays slow when its metrics are lost', () => {
  const plan: Plan = (second) => ({
    b: { status: { connectedMono: 0 }, page: second < 20 && makePage(second, slowFsync(second)) },
  });
  expect(askAboutC(watch(0, 100, plan).at(-1))?.brief).toBe('b is SLOW (fsync p99 509 ms)');
});

test('equally modest disks do not hold up line 2', () => {
  const plan: Plan = (second) => {
    const page = makePage(second, modestCommit(second));
    return { a: { page }, b: { page }, c: { page, node: { cordoned: second > 0, podsLeft: 0, hasAllPods: true } } };
  };
  const view = watch(0, 20, plan).at(-1) ?? expect.fail();
  expect(askAboutC(view)?.answer).toBe('yes');
  expect(getDiagnosis(view)).toMatchObject({ badge: { label: 'MAINTENANCE' }, goOn: { word: 'GO' } });
});

test('line 2 gives the figure of a slow voter that five could spare', () => {
  const plan: Plan = (second) => ({
    c: { node: { cordoned: second > 0, podsLeft: 0, hasAllPods: true } },
    d: { page: makePage(second, slowCommit(second)) },
    e: {},
  });
  expect(watch(0, 20, plan).map(getDiagnosis).at(-1)?.goOn?.text).toBe(
    'drain-ready allows c, but d is SLOW (commit p99 255 ms). Check that first.',
  );
});

test("line 2 gives the gate's answer if only the drained member is slow", () => {
  const plan: Plan = (second) => ({
    c: { page: makePage(second, slowFsync(second)), node: { cordoned: second > 0, podsLeft: 0, hasAllPods: true } },
  });
  const view = watch(0, 20, plan).at(-1) ?? expect.fail();
  expect(askAboutC(view)?.answer).toBe('yes');
  expect(getDiagnosis(view).goOn).toMatchObject({
    word: 'WAIT',
    text: 'drain-ready allows c, but check the problem first.',
  });
});

test.each([
  ['a slow read through one voter blocks', 0.002, ['b does not serve reads in time']],
  ['a slow read through every voter blocks', 2.5, ['reads through a and b do not complete in time']],
])('without metrics, %s the drain', (_, otherSeconds, blockers) => {
  const plan: Plan = (second) => {
    const readIn = (seconds: number): MemberPlan => ({
      status: { connectedMono: 0 },
      page: false,
      linearizable: { at: sampleCluster(second, {}).at, seconds },
    });
    return { a: readIn(otherSeconds), b: readIn(2.5), c: readIn(otherSeconds) };
  };
  expect(askAboutC(watch(0, 70, plan).at(-1))?.blockers.map(({ brief, reason }) => brief ?? reason)).toEqual(blockers);
});

test('lines 1 and 2 name the same member if several are slow', () => {
  const plan: Plan = (second) => ({
    a: { page: makePage(second, slowCommit(second)) },
    b: { page: makePage(second, slowFsync(second)) },
    c: { node: { cordoned: second > 0, podsLeft: 0, hasAllPods: true } },
    ...{ d: {}, e: {}, f: {}, g: {} },
  });
  const { headline, goOn, dont } = getDiagnosis(watch(0, 20, plan).at(-1) ?? expect.fail());
  expect([headline, goOn?.text, dont]).toEqual([
    'b has a slow disk.',
    'drain-ready allows c, but b is SLOW (fsync p99 509 ms). Check that first.',
    'take down a, d, e, f or g',
  ]);
});
