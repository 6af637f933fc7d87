import { describe, expect, test } from 'vitest';
import { makePage, type Page, sampleCluster } from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { getBadge } from '../../../../src/model/summary/states.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { makeCallsPage } from '../cases/requests-refused.ts';
import { makeView, simulateSamples } from '../views.ts';

type PageAt = (seconds: number) => Page;

const toPlans = (pageAt: PageAt) => (at: number) => ({ b: { page: makePage(at, pageAt(at)) } });

/** The seconds, within two minutes, at which the badge is NOTICE. */
function listNoticeSeconds(pageAt: PageAt): number[] {
  const monitor = createMonitor({ windowSeconds: 60 });
  return simulateSamples(120, toPlans(pageAt)).flatMap((sample, at) =>
    getBadge(monitor.push(sample)).label === 'NOTICE' ? [2 * at] : [],
  );
}

/** The view of a five-second check. */
const makeCheckView = (pageAt: PageAt) =>
  makeView([0, 5].map((at) => sampleCluster(at, toPlans(pageAt)(at), { interval: 5 })));

const listSampleSeconds = (from: number, to: number) =>
  Array.from({ length: (to - from) / 2 + 1 }, (_, at) => from + 2 * at);
/** How many seconds of the range from `from` to `to` have elapsed at second `at`. */
const getElapsedSeconds = (at: number, from: number, to: number) => Math.max(0, Math.min(at, to) - from);
const makeAuthPage = (revision: number) => ({ etcd_debugging_auth_revision: revision });

describe('rejected writes', () => {
  test('raise a steady notice within seconds that clears soon after', () => {
    expect(
      listNoticeSeconds((at) => makeCallsPage('Txn', 'InvalidArgument', 7 * getElapsedSeconds(at, 20, 80))),
    ).toEqual(listSampleSeconds(24, 84));
  });

  test('stay one notice if a client retries only every ten seconds', () => {
    const count = (at: number) => Math.floor(getElapsedSeconds(at, 10, 120) / 10);
    expect(listNoticeSeconds((at) => makeCallsPage('Put', 'InvalidArgument', count(at)))).toEqual(
      listSampleSeconds(40, 120),
    );
  });

  test('are reported by a five-second check with the client-facing error, without failing it', () => {
    const view = makeCheckView((at) => ({
      ...makeCallsPage('Txn', 'InvalidArgument', 400 + 7 * at),
      ...makeAuthPage(1),
    }));
    expect(view.causes[0]).toMatchObject({
      headline: 'b rejects 7 writes/s: request too large or too many operations.',
      why: [
        'clients get "etcdserver: request is too large"',
        'or "etcdserver: too many operations in txn request"',
        '35 Txn calls in 5s on b',
      ],
    });
    expect(view.causes[0]?.do.join()).toMatch(/--max-request-bytes.*--max-txn-ops/);
    expect(assessCluster(view).exitCode).toBe(0);
  });

  test('suggest a missing user only if users exist, and too many operations only for a transaction', () => {
    const diagnoseRevision = (revision: number) =>
      makeCheckView((at) => ({ ...makeCallsPage('Put', 'InvalidArgument', 7 * at), ...makeAuthPage(revision) }))
        .causes[0]?.headline;
    expect([diagnoseRevision(1), diagnoseRevision(5)]).toEqual([
      'b rejects 7 writes/s: request too large.',
      'b rejects 7 writes/s: missing user, outdated JWT or request too large.',
    ]);
  });

  test('are a guess if several errors share the gRPC code, and each gets its advice', () => {
    const cause = makeCheckView((at) => ({ ...makeCallsPage('Range', 'InvalidArgument', 7 * at), ...makeAuthPage(5) }))
      .causes[0];
    expect(cause).toMatchObject({
      headline: 'b rejects 7 requests/s: missing user or outdated JWT.',
      confidence: 'medium',
    });
    expect(cause?.do.join()).toMatch(/user and password.*log in again/);
  });
});

const makeWatchPage = (ended: number, open: number, events: number): Page => ({
  ...makeCallsPage('Watch', 'Canceled', ended),
  etcd_debugging_mvcc_watcher_total: open,
  etcd_debugging_mvcc_events_total: events,
});
const makeKeepAlivePage = (answered: number, renewed: number): Page => ({
  'grpc_server_msg_sent_total{grpc_method="LeaseKeepAlive"}': answered,
  etcd_debugging_lease_renewed_total: renewed,
});

test.each<[string, PageAt, RegExp]>([
  [
    'a token that is gone',
    (at) => makeCallsPage('Range', 'Unauthenticated', 3 * at),
    /3 requests\/s: invalid auth token/,
  ],
  ['a compacted revision', (at) => makeCallsPage('Range', 'OutOfRange', 3 * at), /3 reads\/s: compacted revision/],
  ['keepalives of a lease that is gone', (at) => makeKeepAlivePage(9 * at, 4 * at), /5 keepalives\/s: lease not found/],
  ['watches that end at once', (at) => makeWatchPage(9 * at, 3, 0), /^9 watches\/s end without an event/],
])('a client that persists with %s raises a notice', (_, pageAt, headline) => {
  expect(makeCheckView(pageAt).causes[0]?.headline).toMatch(headline);
  expect(listNoticeSeconds(pageAt)).toEqual(listSampleSeconds(4, 120));
});

test.each<[string, PageAt]>([
  ['refusals of long ago', () => makeCallsPage('Txn', 'InvalidArgument', 9000)],
  ['one write that is too large', (at) => makeCallsPage('Put', 'InvalidArgument', Number(at > 30))],
  [
    'lists that a compaction breaks off',
    (at) => makeCallsPage('Range', 'OutOfRange', 20 * getElapsedSeconds(at, 30, 36)),
  ],
  ['a lease that is gone now and then', (at) => makeCallsPage('LeaseRevoke', 'NotFound', Math.floor(at / 5))],
  ["etcdoc's own polls without a user", (at) => makeCallsPage('Status', 'InvalidArgument', 2 * at)],
  [
    "etcdoc's own reads without a user",
    (at) => makeCallsPage('Range', 'PermissionDenied', at && 3 + Math.floor(at / 10)),
  ],
  [
    'tokens that end and are renewed',
    (at) => ({ ...makeCallsPage('Range', 'Unauthenticated', 3 * at), ...makeCallsPage('Authenticate', 'OK', 3 * at) }),
  ],
  ['keepalives that renew', (at) => makeKeepAlivePage(300 * at + (at % 4) * 20, 300 * at)],
  ['watches that end after their event, as those of locks', (at) => makeWatchPage(20 * at, 3, 20 * at)],
  ['watches that wait half a minute for an event', (at) => makeWatchPage(40 * at, 1200, 0)],
  ['the watches of an API server that stops', (at) => (at < 2 ? makeWatchPage(0, 200, 0) : makeWatchPage(200, 0, 0))],
])('%s: no notice', (_, pageAt) => {
  expect(listNoticeSeconds(pageAt)).toEqual([]);
  expect(makeCheckView(pageAt).causes).toEqual([]);
});

test("etcdoc's own denied reads at startup are not blamed on a client", () => {
  const simulateDeniedCalls = (denied: number, lockProblem?: 'denied') => {
    const page = (at: number) => ({
      ...makeCallsPage('Range', 'PermissionDenied', at === 0 ? 0 : denied),
      ...makeAuthPage(5),
    });
    const samples = [0, 5].map((at) => ({ ...sampleCluster(at, toPlans(page)(at), { interval: 5 }), lockProblem }));
    return makeView(samples).causes.map(({ cause }) => cause);
  };
  expect(simulateDeniedCalls(6, 'denied')).toEqual([]);
  expect(simulateDeniedCalls(6)).toEqual(['requests-refused']);
  expect(simulateDeniedCalls(35, 'denied')).toEqual(['requests-refused']);
});

describe('reads of a compacted revision', () => {
  /** The cluster starts at revision 10,000 and has ten writes per second. */
  const findCause = (compactedAt: (seconds: number) => number) =>
    makeView(
      simulateSamples(40, (at) => {
        const status = { revision: BigInt(10_000 + 10 * at) };
        const page = {
          ...makeCallsPage('Range', 'OutOfRange', 3 * at),
          etcd_debugging_mvcc_compact_revision: compactedAt(at),
        };
        return { a: { status }, b: { status, page: makePage(at, page) }, c: { status } };
      }),
    ).causes.find(({ cause }) => cause === 'requests-refused');

  test('name a short retention, and the flag to raise', () => {
    const cause = findCause((at) => 9950 + 10 * at);
    expect(cause?.headline).toBe('etcd keeps only about 5s of history, which is too short for its clients.');
    expect(cause?.do[0]).toMatch(/^Raise --auto-compaction-retention/);
  });

  test.each([
    ['a long retention', (at: number) => 5000 + 10 * at],
    ['a single compaction', (at: number) => (at < 10 ? 100 : 10_100)],
    ['one compaction during a write burst', (at: number) => (at < 10 ? 9500 : 9800)],
    ['no compaction', () => -1],
  ])('do not blame the retention with %s', (_, compactedAt) => {
    expect(findCause(compactedAt)?.headline).toBe('b rejects 3 reads/s: compacted revision or future revision.');
  });
});
