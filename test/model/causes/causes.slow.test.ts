import { describe, expect, test } from 'vitest';
import { isDisruptive } from '../../../lab/oracle/judge.ts';
import { makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { causeDefinitions } from '../../../src/model/causes/causes.ts';
import { checkIds } from '../../../src/model/core/check-id.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import type { CauseId } from '../../../src/model/view/cause.ts';
import { causeIds } from '../../../src/model/view/cause.ts';
import { causeCases } from './cases/cases.ts';
import { listSeriousCauses, type MemberPlans, makeView, planAll, simulateView, summarizeCauses } from './views.ts';

describe('a healthy cluster has no cause above info', () => {
  const makeRestartedPage = (at: number, from: number) =>
    makePage(
      at,
      at < from ? {} : { process_start_time_seconds: startTimeMs / 1000 + from, process_cpu_seconds_total: at - from },
    );
  const planOutage =
    (name: string, from: number, until: number): MemberPlans =>
    (at) =>
      at >= from && at < until ? { [name]: 'down' as const } : { [name]: { page: makeRestartedPage(at, until) } };
  test.each<[string, number, MemberPlans]>([
    [
      'idle',
      60,
      planAll((at) => ({
        page: makePage(at, {
          etcd_mvcc_put_total: 5,
          etcd_disk_wal_fsync_duration_seconds: { 0.001: 3, Infinity: 0 },
        }),
      })),
    ],
    [
      'busy',
      60,
      planAll((at) => ({
        page: makePage(at, { etcd_mvcc_put_total: at * 400 }),
        status: {
          revision: BigInt(900 + at * 400),
          raftIndex: BigInt(1000 + at * 400),
          appliedIndex: BigInt(1000 + at * 400),
        },
      })),
    ],
    [
      'a rolling restart done right',
      90,
      (at) => ({ ...planOutage('b', 10, 16)(at), ...planOutage('c', 40, 48)(at), ...planOutage('a', 70, 76)(at) }),
    ],
    [
      'a leader moved on purpose',
      40,
      planAll((at) => ({
        page: makePage(at),
        status: { leaderId: toMemberId(at < 20 ? 'a' : 'b'), term: at < 20 ? 2n : 3n },
      })),
    ],
    [
      'a snapshot taken',
      40,
      (at) => ({ b: { page: makePage(at, { etcd_network_client_grpc_sent_bytes_total: at < 20 ? 0 : 20e6 }) } }),
    ],

    [
      'a learner that is catching up',
      40,
      (at) => ({ d: { learner: true, page: makePage(at), status: { raftIndex: BigInt(at * 20) } } }),
    ],
    ['a member added', 40, (at) => (at < 20 ? {} : { d: { page: makePage(at) }, e: { page: makePage(at) } })],
    [
      'members that are a few entries apart',
      20,
      (at) => {
        const behind = (entries: number) => ({
          page: makePage(at),
          status: { raftIndex: BigInt(1000 - entries + at) },
        });
        return { a: behind(0), b: behind(0), c: behind(40) };
      },
    ],
    ['metrics that were never there', 20, planAll(() => ({ page: false }))],
  ])('%s', (_, seconds, course) => {
    for (let until = 0; until <= seconds; until += 10)
      expect(summarizeCauses(listSeriousCauses(simulateView(until, course)))).toEqual([]);
  });
});

test('every cause has a definition with a title', () => {
  expect(causeDefinitions.map(({ id }) => id).sort()).toEqual([...causeIds].sort());
  for (const { title } of causeDefinitions) expect(title.length).toBeGreaterThan(0);
  expect(checkIds.length).toBeGreaterThan(0);
});

const printed = Object.entries(causeCases).map(([id, all]) => {
  const found = all.flatMap((samples) => makeView(samples).causes.find(({ cause }) => cause === id) ?? []);
  return { id: id as CauseId, count: all.length, found };
});

test('each case produces its cause', () => {
  expect(printed.filter(({ found, count }) => found.length < count).map(({ id }) => id)).toEqual([]);
});

test('warnings about what not to do are not pasteable commands', () => {
  const warnings = printed.flatMap(({ found }) => found.flatMap(({ dont }) => dont ?? []));
  expect(warnings.length).toBeGreaterThan(10);
  expect(warnings.filter((text) => /: (?:\w+=\S+ )*[a-z]+ -/.test(text))).toEqual([]);
});

test('only a certain cause advises a restart, a replacement or --without', () => {
  const causes = Object.values(causeCases).flatMap((cases) => cases.flatMap((samples) => makeView(samples).causes));
  const disruptive = causes.filter(({ next }) => next.map(formatStep).some(isDisruptive));
  expect(disruptive.length).toBeGreaterThan(3);
  expect(disruptive.filter(({ confidence }) => confidence !== 'high').map(({ headline }) => headline)).toEqual([]);
});

test('no headline guesses', () => {
  const headlines = printed.flatMap(({ found }) => found.flatMap(({ headline, brief = '' }) => [headline, brief]));
  expect(headlines.filter((text) => /\b(?:probably|possibly|likely|perhaps|maybe)\b|\?/i.test(text))).toEqual([]);
});
