import { describe, expect, test } from 'vitest';
import {
  type ExpectedMember,
  openMemberPage,
  readMemberPage,
} from '../../../src/collector/peer-daemons/member-page.ts';
import { collectedFamilies, singleSeries } from '../../../src/model/metrics/registry.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';
import { sumSeries } from '../../../src/model/sample/series-index.ts';
import { clusterId, leaderMetricSet, makeDaemonSample, memberId } from './member-pages.ts';

const expected: ExpectedMember = { memberId, clusterId, isVerified: true, host: '10.0.0.11:8080' };

/** Renders the member page after these samples, as requested at `now`. */
function renderPage(samples: readonly ClusterSample[], now = 1e9, localId: string | undefined = memberId): string {
  const page = openMemberPage(() => now);
  for (const sample of samples) page.update(sample, localId);
  return page.text() ?? 'nothing';
}

const editPage = (change: (page: Record<string, never>) => unknown) => {
  const page = JSON.parse(renderPage([makeDaemonSample(0)]));
  return JSON.stringify(change(page) ?? page);
};
const captureFailure = (text: string, whose: Partial<ExpectedMember> = {}) => {
  try {
    readMemberPage(text, { ...expected, ...whose });
  } catch (error) {
    return { kind: (error as { kind: string }).kind, text: (error as Error).message };
  }
  return undefined;
};

describe('the page', () => {
  test('round-trips every sampled value', () => {
    const parsed = readMemberPage(renderPage([makeDaemonSample(0), makeDaemonSample(15_000)], 21_000), expected);
    expect(parsed).toMatchObject({ mono: 21_000, samples: [{ mono: 0 }, { mono: 15_000, everySeconds: 15 }] });
    const metrics = parsed.samples[1]?.member.metrics;
    expect(metrics?.set.shape.keys).toEqual(leaderMetricSet.shape.keys);
    expect(metrics?.set.values).toEqual(leaderMetricSet.values);
    expect(metrics).toMatchObject({ from: 'http://127.0.0.1:2381/metrics', mono: 15_005, bytes: 190_000 });
  });

  test('of format 1 is migrated', () => {
    const page = JSON.parse(renderPage([makeDaemonSample(0)]));
    const startFaults = [{ effect: 'tls', doubt: 'possible', text: 'a.key is empty', remedy: 'Restore it' }];
    page.samples[0].members[0].host = { upSeconds: 5, startFaults };
    const { samples } = readMemberPage(JSON.stringify({ ...page, etcdoc: 'etcdoc/member/v1' }), expected);
    expect(samples[0]?.member.host?.startFaults).toMatchObject([
      { answer: 'unknown', fact: { text: 'a.key is empty' } },
    ]);
  });

  test('gives a reader without TLS only its measurements and the kinds of its risks', () => {
    const stats = { upSeconds: 5, busySeconds: 1, diskBytes: 9 };
    const startFiles = { volatileFiles: [{ storage: 'deleted', path: '/invented' }] } as const;
    const host = { ...stats, startFiles, etcdProcess: { pid: 1, state: 'stopped' } } as const;
    const page = renderPage([makeDaemonSample(0, { host })]);
    const read = (isVerified: boolean) => readMemberPage(page, { ...expected, isVerified }).samples[0]?.member;
    expect([read(true)?.host, read(false)?.host]).toEqual([host, { ...stats, reportedRisks: ['storage'] }]);
    const sum = (isVerified: boolean, family: string) =>
      sumSeries(read(isVerified)?.metrics?.set ?? expect.fail(), family);
    expect([sum(true, 'etcd_disk_defrag_inflight'), sum(false, 'etcd_disk_defrag_inflight')]).toEqual([0, undefined]);
    expect(sum(false, 'process_open_fds')).toBe(sumSeries(leaderMetricSet, 'process_open_fds'));
  });

  test("reuses the reader's cached shape, and shares one shape between its two samples", () => {
    const { samples } = readMemberPage(renderPage([makeDaemonSample(0), makeDaemonSample(15_000)]), {
      ...expected,
      shape: leaderMetricSet.shape,
    });
    expect(samples.map(({ member }) => member.metrics?.set.shape === leaderMetricSet.shape)).toEqual([true, true]);
  });

  test('includes its age at request time and the daemon instance', () => {
    const page = openMemberPage(() => 42_000);
    page.update(makeDaemonSample(30_000), memberId);
    const { etcdoc, ageSeconds, mono, instance } = JSON.parse(page.text() ?? '');
    expect({ etcdoc, ageSeconds, mono }).toEqual({ etcdoc: 'etcdoc/member/v2', ageSeconds: 12, mono: 42_000 });
    expect(instance).not.toBe(JSON.parse(renderPage([makeDaemonSample(0)])).instance);
  });

  test('is undefined before the first sample, and while the member on this host is unknown', () => {
    expect(openMemberPage().text()).toBeUndefined();
    expect(renderPage([makeDaemonSample(0)], 0, 'ff')).toBe('nothing');
    const page = openMemberPage();
    page.update(makeDaemonSample(0), undefined);
    expect(page.text()).toBeUndefined();
  });

  test('omits a sample that precedes a gap or has no metrics', () => {
    const monos = (...samples: ClusterSample[]) =>
      readMemberPage(renderPage(samples), expected).samples.map((one) => one.mono);
    expect(monos(makeDaemonSample(0), makeDaemonSample(15_000), makeDaemonSample(30_000))).toEqual([15_000, 30_000]);
    expect(monos(makeDaemonSample(0), makeDaemonSample(900_000))).toEqual([900_000]);
    expect(monos(makeDaemonSample(0, { metrics: undefined }), makeDaemonSample(15_000))).toEqual([15_000]);
  });

  test('has no metrics that come from another daemon', () => {
    const { metrics } = makeDaemonSample(0).members[0] as MemberSample;
    const relay = { from: 'http://127.0.0.1:2381/metrics', everySeconds: 15 };
    const page = renderPage([makeDaemonSample(0, { metrics: metrics && { ...metrics, relay } })]);
    const [sample] = readMemberPage(page, expected).samples;
    expect(sample?.member.metrics).toBeUndefined();
    expect(sample?.member.metricsError?.text).toContain('from another daemon');
  });
});

describe('the page exposes no secrets', () => {
  test('has only the local member and requested families, and no notes, paths or certificates', () => {
    const text = renderPage([makeDaemonSample(0)]);
    const page = JSON.parse(text);
    expect(page.samples[0].members.map(({ id }: { id: string }) => id)).toEqual([memberId]);
    expect(text).not.toMatch(/\/etc\/|10\.0\.0\.19|a note of a person|BEGIN|Bearer|password/);
    const families = (page.shapes as string[][]).flat().map((key) => key.replace(/\{.*/, ''));
    const wanted = families.filter(
      (name) =>
        singleSeries.has(name) ||
        collectedFamilies.has(name) ||
        collectedFamilies.has(name.replace(/_(bucket|sum|count)$/, '')),
    );
    expect(wanted).toEqual(families);
    expect(Object.keys(page.samples[0]).sort()).toEqual([
      'at',
      'clusterId',
      'endpoints',
      'intervalSeconds',
      'members',
      'mono',
    ]);
    expect(page.samples[0].endpoints).toEqual([]);
  });

  test('strips users, passwords and tokens from every URL', () => {
    const secret = 'https://root:hunter2@10.0.0.11:2381/metrics?token=hunter2';
    const { metrics } = makeDaemonSample(0).members[0] as MemberSample;
    const text = renderPage([
      makeDaemonSample(0, {
        endpoint: secret,
        clientUrls: [secret],
        metrics: metrics && { ...metrics, from: secret },
        statusError: { kind: 'other', text: `${secret} returned HTTP 500` },
      }),
    ]);
    expect(text).not.toContain('hunter2');
    expect(readMemberPage(text, expected).samples[0]?.member.metrics?.from).toContain('https://10.0.0.11:2381/metrics');
  });
});

describe('a malformed page or one for another member yields one typed error', () => {
  const wide = Array.from({ length: 20_001 }, (_, index) => `etcd_x{a="${index}"}`);
  test.each<[string, string, string, RegExp]>([
    ['of another member', renderPage([makeDaemonSample(0)], 1e9, '2'), 'other', /monitors another member \(2\)/],
    ['HTML', '<html>login</html>', 'parse', /10\.0\.0\.11:8080 did not respond like an etcdoc daemon$/],
    ['null', 'null', 'parse', /did not respond like an etcdoc daemon/],
    ['JSON of something else', '{"members":[]}', 'parse', /did not respond like an etcdoc daemon/],
    ['a later format', '{"etcdoc":"etcdoc/member/v9"}', 'parse', /runs an incompatible release \(etcdoc\/member\/v9\)/],
    ['truncated', renderPage([makeDaemonSample(0)]).slice(0, -50), 'parse', /did not respond like/],
    ['nested without end', '['.repeat(500_000), 'parse', /did not respond like/],
    ['nested deep and whole', `${'['.repeat(100_000)}${']'.repeat(100_000)}`, 'parse', /did not respond like/],
    ['without samples', editPage((page) => ({ ...page, samples: [] })), 'parse', /did not respond like/],
    ['with too many series', editPage((page) => ({ ...page, shapes: [wide] })), 'parse', /did not respond like/],
    ['with values and no series', editPage((page) => ({ ...page, shapes: [[]] })), 'parse', /values without series/],
    [
      'with a malformed series',
      editPage((page) => ({ ...page, shapes: [['x{'], ...[page.shapes].flat()] })),
      'parse',
      /not a metrics line/,
    ],
    ['from the future', renderPage([makeDaemonSample(5_000)], 4_000), 'parse', /the sample is newer than the response/],
    ['with a text for a number', editPage((page) => ({ ...page, mono: 'soon' })), 'parse', /did not respond like/],
    [
      'with a number beyond all',
      renderPage([makeDaemonSample(0)]).replace('"mono":1000000000', '"mono":1e999'),
      'parse',
      /did not respond like/,
    ],
  ])('%s', (_, text, kind, words) =>
    expect(captureFailure(text)).toEqual({ kind, text: expect.stringMatching(words) }),
  );

  test('a daemon that reads only metrics need not know the cluster', () => {
    const { clusterId: _, ...alone } = makeDaemonSample(0);
    expect(captureFailure(renderPage([alone]))).toBeUndefined();
  });

  test('a page from another cluster', () => {
    expect(captureFailure(renderPage([makeDaemonSample(0)]), { clusterId: 'c2' })).toEqual({
      kind: 'cluster-mismatch',
      text: expect.stringContaining(`monitors another cluster (${clusterId})`),
    });
  });
});

test("omits the member's node", () => {
  const sample = makeDaemonSample(0);
  const members = sample.members.map((member) => ({
    ...member,
    node: { name: 'cp-1', cordoned: true },
    nodeProblem: 'none',
  }));
  expect(JSON.parse(renderPage([{ ...sample, members }])).samples).toEqual(JSON.parse(renderPage([sample])).samples);
});
