import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { PeerMetrics } from '../../../src/collector/peer-daemons/peer-metrics.ts';
import { createMetricsSource } from '../../../src/collector/poll/metrics-source.ts';
import type { Scraper } from '../../../src/etcd/metrics/scrape.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import { createShape } from '../../../src/model/sample/metric-set.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => vi.useRealTimers());

/** Sets up a fake scraper. `pages` maps each URL to the id of the member that serves it, or to an error. */
function setUpSource(pages: Record<string, string | Error>, sampledAt?: () => number, isUnverified = false) {
  const asked: string[] = [];
  const scrape: Scraper['scrape'] = async (url) => {
    asked.push(url);
    const page = pages[url];
    if (page === undefined || page instanceof Error) throw page ?? new EtcdError('refused', 'nothing there');
    const set = { shape: createShape([`etcd_server_id{server_id="${page}"}`]), values: Float64Array.of(1) };
    return { from: url, seconds: 0, bytes: 1, mono: 0, set };
  };
  const relay = { from: 'there', everySeconds: 15, isUnverified };
  const daemon: Pick<PeerMetrics, 'read'> | undefined = sampledAt && {
    read: async (url) => ({ ...(await scrape(url, 0)), mono: sampledAt(), relay }),
  };
  const source = createMetricsSource({ scrape }, daemon);
  const read = (up = true) =>
    source.read({
      id: 'm',
      clusterId: 'c',
      directUrls: () => ['one', 'two', 'three'],
      daemonUrls: () => (daemon === undefined ? [] : ['daemon']),
      isUp: Promise.resolve(up),
      deadlineAt: performance.now() + 1_000,
    });
  return { asked, read, pages };
}

test('pages are tried in order, and the one that works is remembered', async () => {
  const { asked, read } = setUpSource({ two: 'm', three: 'm' });
  expect((await read()).metrics?.from).toBe('two');
  expect((await read()).metrics?.from).toBe('two');
  expect(asked).toEqual(['one', 'two', 'two']);
});

test('the page of another member is not used', async () => {
  const { read } = setUpSource({ one: 'other', three: 'm' });
  expect((await read()).metrics?.from).toBe('three');
});

test('the error lists all URLs that failed, and they are tried again only after 30 seconds', async () => {
  const { asked, read, pages } = setUpSource({ one: 'other', two: new EtcdError('http', 'gRPC only') });
  const failed = await read();
  expect(failed.metricsError).toMatchObject({
    kind: 'other',
    text: 'one: the page belongs to member other; two: gRPC only; three: nothing there',
  });
  pages.three = 'm';
  expect((await read()).metricsError).toEqual(failed.metricsError);
  expect(asked).toHaveLength(3);
  vi.advanceTimersByTime(30_001);
  expect((await read()).metrics?.from).toBe('three');
});

test('while a member is down its last URL is tried in each poll, and no other', async () => {
  const { asked, read, pages } = setUpSource({ two: 'm' });
  await read();
  pages.two = new EtcdError('timeout', 'late');
  expect((await read(false)).metricsError).toMatchObject({ kind: 'timeout', text: 'two: late' });
  expect((await read(false)).metricsError?.kind).toBe('timeout');
  pages.two = 'm';
  expect((await read()).metrics?.from).toBe('two');
  expect(asked).toEqual(['one', 'two', 'two', 'two', 'two']);
});

test('after a timeout the same URL is tried again, and after three of them another one', async () => {
  const late = new EtcdError('timeout', 'late');
  const { asked, read, pages } = setUpSource({ one: late, two: 'm' });
  expect((await read()).metricsError).toMatchObject({ kind: 'timeout', text: 'one: late' });
  pages.one = 'm';
  expect((await read()).metrics?.from).toBe('one');
  pages.one = late;
  expect((await read()).metrics).toBeUndefined();
  expect((await read()).metrics).toBeUndefined();
  expect((await read()).metrics?.from).toBe('two');
  expect(asked).toEqual(['one', 'one', 'one', 'one', 'one', 'two']);
});

test('a page that stops working while the member is up is replaced by another', async () => {
  const { read, pages } = setUpSource({ two: 'm' });
  await read();
  pages.two = new EtcdError('http', 'HTTP 404');
  pages.three = 'm';
  expect((await read()).metrics?.from).toBe('three');
});

describe("the member's peer daemon", () => {
  const late = new EtcdError('timeout', 'late');

  test("is used and remembered when none of the member's metrics URLs work", async () => {
    const { asked, read } = setUpSource({ daemon: 'm' }, () => 0);
    expect((await read()).metrics).toMatchObject({ from: 'daemon', relay: { from: 'there' } });
    expect((await read()).metrics?.from).toBe('daemon');
    expect(asked).toEqual(['one', 'two', 'three', 'daemon', 'daemon']);
  });

  test("is not queried while one of the member's metrics URLs works", async () => {
    const { asked, read } = setUpSource({ three: 'm', daemon: 'm' }, () => 0);
    await read();
    await read();
    expect(asked).not.toContain('daemon');
  });

  test('is listed in the error if it also fails, and is retried after 30 seconds', async () => {
    const { asked, read, pages } = setUpSource({}, () => 0);
    expect((await read()).metricsError?.text).toMatch(/^one: nothing there; .*; daemon: nothing there$/);
    await read();
    expect(asked).toHaveLength(4);
    vi.advanceTimersByTime(30_001);
    pages.daemon = 'm';
    expect((await read()).metrics?.from).toBe('daemon');
  });

  test('is used from the first poll if a firewall drops scrapes, and is remembered later', async () => {
    const { asked, read } = setUpSource({ two: late, daemon: 'm' }, () => 0);
    for (let poll = 0; poll < 4; poll += 1) expect((await read()).metrics?.from).toBe('daemon');
    expect(asked).toEqual(['one', 'two', 'daemon', 'two', 'daemon', 'two', 'daemon', 'daemon']);
  });

  test('is no longer queried once a metrics URL recovers', async () => {
    const { read, pages } = setUpSource({ daemon: 'm' }, () => 0);
    await read();
    pages.two = 'm';
    expect((await read()).metrics?.from).toBe('daemon');
    vi.advanceTimersByTime(300_001);
    expect((await read()).metrics?.from).toBe('two');
  });

  test('is no longer queried once the member recovers from an outage', async () => {
    const { read, pages } = setUpSource({ daemon: 'm' }, () => 0);
    await read();
    pages.two = 'm';
    await read(false);
    await read();
    expect((await read()).metrics?.from).toBe('two');
  });

  test('adds metrics without TLS, but cannot make a dead member look alive', async () => {
    const { read } = setUpSource({ daemon: 'm' }, () => performance.now(), true);
    expect((await read()).metrics?.from).toBe('daemon');
    for (let poll = 0; poll < 3; poll += 1) {
      vi.advanceTimersByTime(2_000);
      expect((await read(false)).metrics).toBeUndefined();
    }
  });

  test('does not make a dead member look alive with samples from before its last response', async () => {
    let sampledAt = 0;
    const { read } = setUpSource({ daemon: 'm' }, () => sampledAt);
    await read();
    sampledAt = performance.now();
    vi.advanceTimersByTime(2_000);
    expect((await read(false)).metricsError?.text).toContain('not sampled since');
    vi.advanceTimersByTime(2_000);
    expect((await read(false)).metricsError).toBeDefined();
    sampledAt = performance.now();
    expect((await read(false)).metrics?.from).toBe('daemon');
  });
});
