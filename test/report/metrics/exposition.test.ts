import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { countRoundTrips, toMemberId } from '../../../lab/samples/samples.ts';
import { makeHealthyView, makeLatestView, makeTroubledView } from '../../../lab/samples/views.ts';
import { metricIds, metricRegistry } from '../../../src/model/metrics/registry.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { writeExposition } from '../../../src/report/metrics/exposition.ts';
import { negotiateFormat } from '../../../src/report/metrics/exposition-format.ts';
import { counterFamily, gaugeFamily } from '../../../src/report/metrics/metric-family.ts';
import { buildViewFamilies, toExportedName } from '../../../src/report/metrics/view-families.ts';
import { checkOpenMetrics, parseExposition } from '../exposition-lines.ts';

const exposeView = async (view: ClusterView, options = {}) =>
  parseExposition(await writeExposition(buildViewFamilies(view, options), 'text'));
const formatMemberLabels = (name: string) => `{member="${name}",member_id="${toMemberId(name)}"}`;

/** A view with writes to `resources` resources. The first resource has the highest rate. */
function makeViewWithWrites(resources: number): ClusterView {
  const rates = (writes: number) => ({ writesPerSecond: writes, deletesPerSecond: 0, bytesPerSecond: 100 * writes });
  const writers = Array.from({ length: resources }, (_, at) => ({
    ...{ resource: `resource-${at}`, writer: 'somebody', namespaces: [], share: 0.1, nowPerSecond: 1, objects: 1 },
    ...{ keys: [], exact: true, ...rates(resources - at) },
  }));
  return { ...makeHealthyView(), writes: { seconds: 20, writers, others: rates(1), total: rates(9) } };
}

describe('the name of a metric', () => {
  test.each([
    ['walFsyncP99', 'etcdoc_wal_fsync_p99_seconds'],
    ['dbSizeBytes', 'etcdoc_db_size_bytes'],
    ['dbGrowthBytesPerSecond', 'etcdoc_db_growth_bytes_per_second'],
    ['secondsToQuota', 'etcdoc_time_to_quota_seconds'],
    ['raftIndexLag', 'etcdoc_raft_index_lag_entries'],
    ['quotaUsedRatio', 'etcdoc_quota_used_ratio'],
    ['cpuCores', 'etcdoc_cpu_cores'],
    ['keys', 'etcdoc_keys'],
  ] as const)('%s is %s', (id, name) => expect(toExportedName(id)).toBe(name));

  test('is unique among exported metrics', () => {
    const names = [...buildViewFamilies(makeViewWithWrites(3))].map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    for (const id of metricIds) expect(names).toContain(toExportedName(id));
  });
});

describe('a view as metrics', () => {
  test('exports every known member value exactly, and no series for unknown values', async () => {
    const view = makeHealthyView();
    const series = await exposeView(view);
    let known = 0;
    for (const { id, label, readings } of view.members) {
      for (const metric of metricIds) {
        const { value } = readings[metric];
        expect(series.get(`${toExportedName(metric)}{member="${label}",member_id="${id}"}`), metric).toBe(value);
        if (value !== undefined) known += 1;
      }
    }
    expect(known).toBeGreaterThan(20);
  });

  test('has writers by resource, up to the series limit', async () => {
    const few = await exposeView(makeViewWithWrites(2));
    const writes = (resource: string) => `etcdoc_resource_writes_per_second{resource="${resource}"}`;
    expect([few.get(writes('resource-0')), few.get(writes('resource-1')), few.get(writes('others'))]).toEqual([
      2, 1, 1,
    ]);
    expect(few.get('etcdoc_resource_written_bytes_per_second{resource="resource-0"}')).toBe(200);
    const many = [...(await exposeView(makeViewWithWrites(300)))].filter(([key]) =>
      key.startsWith('etcdoc_resource_writes'),
    );
    expect(many).toHaveLength(21);
    expect(many.reduce((sum, [, value]) => sum + Number(value), 0)).toBe((300 * 301) / 2 + 1);
  });

  test('exports only the down state of an unresponsive member', async () => {
    const series = await exposeView(makeTroubledView());
    const ofC = [...series].filter(([key]) => key.includes('member="c"'));
    expect(ofC).toContainEqual([`etcdoc_up${formatMemberLabels('c')}`, 0]);
    const names = new Set(ofC.map(([key]) => key.split('{')[0]));
    expect([...names].sort()).toEqual([
      'etcdoc_cause_active',
      'etcdoc_check_blind',
      'etcdoc_finding_active',
      'etcdoc_member_access',
      'etcdoc_member_level',
      'etcdoc_up',
    ]);
    expect(series.get(`etcdoc_up${formatMemberLabels('a')}`)).toBe(1);
    expect(series.get('etcdoc_quorum_voters')).toBe(3);
    expect(series.get('etcdoc_quorum_healthy_voters')).toBe(2);
    expect(series.get('etcdoc_quorum_needed_voters')).toBe(2);
    expect(series.get('etcdoc_quorum_can_lose_voters')).toBe(0);
    expect(series.get('etcdoc_verdict{verdict="unhealthy"}')).toBe(1);
    expect(series.get('etcdoc_verdict{verdict="healthy"}')).toBe(0);
  });

  test('reports neither quorum nor leader when no member responds', async () => {
    const series = await exposeView(makeLatestView(() => ({ a: { status: false }, b: { status: false } })));
    const names = [...series.keys()].join('\n');
    for (const unknown of ['etcdoc_has_leader', 'etcdoc_quorum_healthy_voters', 'etcdoc_quorum_can_lose_voters'])
      expect(names).not.toContain(unknown);
    expect(series.get('etcdoc_verdict{verdict="unknown"}')).toBe(1);
  });

  test('that is stale reports only that no member responds', async () => {
    expect([...(await exposeView(makeHealthyView(), { isStale: true }))]).toEqual(
      ['a', 'b', 'c'].map((name) => [`etcdoc_up${formatMemberLabels(name)}`, 0]),
    );
  });

  test('has the round trip of each pair', async () => {
    const to = (name: string) => `etcd_network_peer_round_trip_time_seconds{To="${toMemberId(name)}"}`;
    const view = makeLatestView((seconds) => ({
      a: { page: { [to('b')]: { 0.1: countRoundTrips(seconds - 100), Infinity: 0 } } },
      b: {},
    }));
    const value = view.rtt[toMemberId('a')]?.[toMemberId('b')]?.value;
    const key = `etcdoc_peer_pair_rtt_p99_seconds{member="a",member_id="${toMemberId('a')}",peer="b",peer_id="${toMemberId('b')}"}`;
    expect(value).toBeGreaterThan(0);
    expect((await exposeView(view)).get(key)).toBe(value);
  });

  test('does not leak endpoint credentials', async () => {
    const view: ClusterView = {
      ...makeHealthyView(),
      endpoints: [{ endpoint: 'https://user:pass@x:2379/?token=t', error: { kind: 'refused', text: '' } }],
    };
    const keys = [...(await exposeView(view)).keys()].filter((key) => key.startsWith('etcdoc_endpoint_error'));
    expect(keys).toEqual(['etcdoc_endpoint_error{endpoint="https://x:2379/?...",kind="refused"}']);
  });
});

describe('both formats', () => {
  test('handle any name, with one series per line', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 300 }), fc.double(), async (text, value) => {
        const families = [
          gaugeFamily('etcdoc_a', 'A "help" with a \\ in it.', [
            [{ member: text, member_id: '1' }, value],
            [{ member: text, member_id: '2' }, 2],
          ]),
          counterFamily('etcdoc_b_total', 'B.', [[{ kind: text }, 1]]),
        ];
        expect(checkOpenMetrics(await writeExposition(families, 'openmetrics'))).toEqual([]);
        const plain = await writeExposition(families, 'text');
        expect(parseExposition(plain).size).toBe(Number.isFinite(value) ? 3 : 2);
        // biome-ignore lint/suspicious/noControlCharactersInRegex: what must not come through
        expect(plain).not.toMatch(/[\x00-\x09\x0b-\x1f\x7f-\x9f\u200b-\u200f\u202a-\u202e\ud800-\udfff]/u);
        for (const line of plain.split('\n')) expect(line.length).toBeLessThan(500);
      }),
      { numRuns: 150 },
    );
  });

  test('omit a family without series instead of exporting 0', async () => {
    const families = [gaugeFamily('etcdoc_a', 'A.', []), gaugeFamily('etcdoc_b', 'B.', [[{}, undefined]])];
    expect((await writeExposition(families, 'text')).trim()).toBe('');
  });

  test.each(['healthy', 'troubled'])('are OpenMetrics for a %s cluster', async (state) => {
    const view = state === 'healthy' ? makeHealthyView() : makeTroubledView('"\\\n} 1\nx{');
    expect(checkOpenMetrics(await writeExposition(buildViewFamilies(view), 'openmetrics'))).toEqual([]);
  });

  test('are selected by the Accept header', () => {
    const prometheus =
      'application/openmetrics-text;version=1.0.0,application/openmetrics-text;version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1';
    expect(negotiateFormat(prometheus)).toBe('openmetrics');
    expect(negotiateFormat('application/openmetrics-text')).toBe('openmetrics');
    for (const accept of [
      undefined,
      '',
      '*/*',
      'text/html',
      'application/openmetrics-text;version=2.0.0',
      'application/openmetrics-text;q=0.1,text/plain',
      'application/openmetrics-text;q=0',
      'application/openmetrics-text;q=x',
    ])
      expect(negotiateFormat(accept), accept).toBe('text');
  });
});

test('every registry metric has help text that ends with a period', () => {
  for (const family of buildViewFamilies(makeHealthyView())) expect(family.help).toMatch(/^\S.*\.$/);
  expect(metricRegistry.walFsyncP99.help).toMatch(/\.$/);
});
