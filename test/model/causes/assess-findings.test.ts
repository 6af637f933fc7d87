import { expect, test } from 'vitest';
import { makePage, makeWrites, sampleCluster } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { makeView, planAll, simulateSamples, simulateView } from './views.ts';

/** The first second at which the clients are blamed, if writes stop at second 60 and quorum is lost until `until`. */
function findFirstBlame(until: number): number | undefined {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let at = 0; at <= 240; at += 5) {
    const revision = BigInt(900 + 5 * Math.min(at, 60));
    const up = { status: { revision } };
    const lost = { a: { status: { revision, leaderId: undefined } }, b: 'down', c: 'down' } as const;
    const view = monitor.push(
      sampleCluster(at, at >= 60 && at < until ? lost : { a: up, b: up, c: up }, { interval: 5 }),
    );
    if (view.causes.some(({ cause }) => cause === 'clients-gone')) return at;
  }
  return undefined;
}

test('clients get time to reconnect after an outage', () => {
  expect(findFirstBlame(0)).toBe(80);
  expect(findFirstBlame(90) ?? Number.POSITIVE_INFINITY).toBeGreaterThanOrEqual(210);
});

test.each([
  ['MemberPromote', false],
  ['Txn', true],
])('%s calls that fail with FailedPrecondition raise grpc-failed: %s', (method, isRaised) => {
  const calls = (name: string, code: string) =>
    `grpc_server_handled_total{grpc_code="${code}",grpc_method="${name}",grpc_service="x",grpc_type="unary"}`;
  const view = simulateView(20, (at) => ({
    a: { page: makePage(at, { [calls('Range', 'OK')]: 20 * at, [calls(method, 'FailedPrecondition')]: 10 * at }) },
  }));
  expect(view.findings.some(({ check }) => check === 'grpc-failed')).toBe(isRaised);
});

test('writes that an alarm rejects are not presented as stored', () => {
  const errors = ['memberID:10276657743932975425 alarm:NOSPACE '];
  const writes = makeWrites([{ resource: 'configmaps', writer: 'sync', puts: 200 }]);
  const view = makeView(
    simulateSamples(
      20,
      planAll(() => ({ status: { errors, dbSizeBytes: 2.15e9 } })),
    ).map((sample) => ({ ...sample, writes })),
  );
  expect(view.causes[0]?.why[0]).toMatch(/^sync sent .* including rejected writes\)$/);
});
