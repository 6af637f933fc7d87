import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs } from '../../../../lab/samples/samples.ts';
import type { Thresholds } from '../../../../src/model/metrics/thresholds.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from '../check-findings.ts';

describe('the database', () => {
  test('fragmentation must exceed both a size and a ratio', () => {
    const at = (dbSizeBytes: number, dbInUseBytes: number, thresholds?: Thresholds) =>
      listFindingsFor(
        'fragmentation',
        [sampleCluster(0, { c: { status: { dbSizeBytes, dbInUseBytes } } })],
        thresholds,
      );
    expect(at(1e9, 3e8)).toMatchObject([
      { value: 0.3, text: 'only 30% of 954M in use < 50%; defragmentation would free 668M' },
    ]);
    expect(at(1e9, 6e8)).toEqual([]);
    expect(at(2e8, 5e7)).toEqual([]);
    expect(at(1e9, 3e8, { checks: { fragmentation: { critical: 0.4 } } })).toMatchObject([
      { severity: 'critical', threshold: 0.4 },
    ]);
    expect(at(1e9, 6e8, { metrics: { dbInUseRatio: { warning: 0.7 } } })).toMatchObject([{ threshold: 0.7 }]);
  });
});

const mib = 1024 * 1024;

describe('growth-forecast', () => {
  const planDbSize = (bytes: (at: number) => number) => (at: number) => ({
    c: { status: { dbSizeBytes: bytes(at), dbInUseBytes: bytes(at) }, page: makePage(at) },
  });
  const planGrowth = (perSecond: number, from = 600 * mib) => planDbSize((at) => from + perSecond * at);
  test("forecasts hours until full, with a range from the slope's uncertainty", () => {
    const [finding] = listFindingsFor('growth-forecast', sampleEvery(10, 1200, planGrowth(mib / 8)));
    expect(finding).toMatchObject({ severity: 'warning', subjectName: 'c' });
    expect(finding?.text).toMatch(/^database full in 2h53m \(2h\d\dm to 2h5\dm\) at 7\.5M\/min; quota 2\.0G$/);
  });
  test('critical within the hour, once half the quota is used', () => {
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 700, planGrowth(mib, 1100 * mib)))).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 600, planGrowth(mib, 20 * mib)))).toMatchObject([
      { severity: 'warning' },
    ]);
  });
  test('ignores a single step, flat data and shrinking data', () => {
    const step = (at: number) => (at < 300 ? 600 : 664) * mib;
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 700, planDbSize(step)))).toEqual([]);
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 700, planGrowth(0)))).toEqual([]);
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 700, planGrowth(-mib / 10)))).toEqual([]);
  });
  test('a file with free pages takes new data without growing', () => {
    const free = (at: number) => ({
      c: { status: { dbSizeBytes: (600 + at) * mib, dbInUseBytes: 20 * mib }, page: makePage(at) },
    });
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 700, free))).toEqual([]);
  });
  test('a finished burst is not a trend, however much it skews the fit', () => {
    const burst = (at: number) => (600 + 3 * Math.min(180, Math.max(0, at - 300))) * mib;
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 1200, planDbSize(burst)))).toEqual([]);
  });
  test('reports data that grows despite compaction every five minutes', () => {
    const getRisingSize = (at: number) => 1000 * mib + (at * mib) / 4 + ((at % 300) * mib) / 10;
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 3000, planDbSize(getRisingSize)))).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(
      listFindingsFor(
        'growth-forecast',
        sampleEvery(
          10,
          3000,
          planDbSize((at) => getRisingSize(at) - (at * mib) / 4),
        ),
      ),
    ).toEqual([]);
  });
  test('a drop from deletion or compaction resets the history', () => {
    const getShrunkSize = (at: number) => ((at < 400 ? 1200 : 100) + at / 4) * mib;
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 900, planDbSize(getShrunkSize)))).toEqual([]);
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 1400, planDbSize(getShrunkSize)))).toMatchObject([
      { severity: 'warning' },
    ]);
  });
  test('is unknown before ten minutes if the quota is further away, and without a quota', () => {
    expect(listFindingsFor('growth-forecast', sampleEvery(10, 300, planGrowth(mib / 2)))).toEqual([]);
    expect(listUnmeasuredFor('growth-forecast', sampleEvery(10, 300, planGrowth(mib / 2)))).toMatchObject([
      { text: 'needs 5m00s more history' },
      { text: 'needs 5m00s more history' },
      { text: 'needs 5m00s more history' },
    ]);
    expect(listUnmeasuredFor('growth-forecast', [sampleCluster(0, { c: { page: {} } })]).at(-1)).toMatchObject({
      text: 'it reports no quota',
    });
  });
});

describe('compaction-stalled', () => {
  const planCompaction =
    (secondsAgo: number, kept = 50_000, perSecond = 10) =>
    (at: number) => {
      const member: MemberPlan = {
        status: { revision: BigInt(100_000 + at * perSecond) },
        page: makePage(at, {
          etcd_debugging_mvcc_db_compaction_last: secondsAgo < 0 ? 0 : startTimeMs / 1000 - secondsAgo,
          etcd_debugging_mvcc_compact_revision: secondsAgo < 0 ? -1 : 100_000 - kept,
        }),
      };
      return { a: member, b: member, c: member };
    };
  test('last compacted over 15 minutes ago', () => {
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, planCompaction(1200)))).toMatchObject([
      { severity: 'warning', subject: 'cluster', text: 'no compaction for 20m10s, 50k revisions retained' },
    ]);
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, planCompaction(400)))).toEqual([]);
  });
  test('never compacted in an hour of uptime with writes', () =>
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, planCompaction(-1)))).toMatchObject([
      { text: 'no compaction since startup 1h00m ago, 100k revisions retained' },
    ]));
  test('never compacted on 3.4, which reports no compaction time', () => {
    const old = (at: number) => {
      const status = { revision: BigInt(100_000 + at * 10) };
      const member: MemberPlan = { status, page: makePage(at, { etcd_debugging_mvcc_compact_revision: -1 }) };
      return { a: member, b: member, c: member };
    };
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, old))).toMatchObject([
      { text: 'no compaction since startup 1h00m ago, 100k revisions retained' },
    ]);
  });
  test('is critical if configured', () => {
    const bounds = { checks: { 'compaction-stalled': { critical: 1000 } } };
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, planCompaction(1200)), bounds)).toMatchObject([
      { severity: 'critical', threshold: 1000 },
    ]);
  });
  test('without writes, or with few revisions, there is nothing to compact', () => {
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, planCompaction(1200, 50_000, 0)))).toEqual([]);
    expect(listFindingsFor('compaction-stalled', sampleEvery(2, 10, planCompaction(1200, 500)))).toEqual([]);
  });
  test('uses observed compactions on 3.4, which reports no time', () => {
    const old = (at: number) => {
      const member: MemberPlan = {
        status: { revision: BigInt(100_000 + at * 10) },
        page: makePage(at, { etcd_debugging_mvcc_compact_revision: at < 20 ? 10 : 500 }),
      };
      return { a: member, b: member, c: member };
    };
    expect(listFindingsFor('compaction-stalled', sampleEvery(10, 900, old))).toEqual([]);
    expect(listUnmeasuredFor('compaction-stalled', sampleEvery(10, 10, old))).toMatchObject([
      { text: 'needs 14m50s more history', secondsLeft: 890 },
    ]);
    expect(listUnmeasuredFor('compaction-stalled', sampleEvery(10, 30, old))).toEqual([]);
    expect(listFindingsFor('compaction-stalled', sampleEvery(10, 960, old))).toMatchObject([
      { text: expect.stringMatching(/^no compaction for 15m/) },
    ]);
    expect(listUnmeasuredFor('compaction-stalled', [sampleCluster(0)])).toMatchObject([
      { text: 'not exposed by this version (since 3.5.0)' },
    ]);
  });
});
