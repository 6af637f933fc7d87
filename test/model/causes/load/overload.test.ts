import { describe, expect, test } from 'vitest';
import { makeHostSample, makePage } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { describeUnloggedReads } from '../../../../src/tools/diagnostics/cluster-notes.ts';
import { toGrpcSeries } from '../cases/counters.ts';
import {
  expectOnlyCause,
  makeRttPage,
  makeSlowPage,
  makeView,
  type OnlyCauseCase,
  planAll,
  simulateSamples,
  simulateView,
} from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'large reads',
    20,
    (at) => ({
      b: {
        page: makePage(at, {
          etcd_server_slow_apply_total: at * 2,
          etcd_network_client_grpc_sent_bytes_total: at * 40e6,
        }),
      },
    }),
    'overload b high',
  ],
  [
    'reads that fill a link before anything is slow',
    20,
    (at) => ({ b: { page: makePage(at, { etcd_network_client_grpc_sent_bytes_total: at * 400e6 }) } }),
    'overload b medium',
  ],
  [
    'a leader with more to do than it can, while its disk and its links are well',
    20,
    (at) => ({
      a: { page: makePage(at, { etcd_server_slow_apply_total: at * 2, process_cpu_seconds_total: at * 1.9 }) },
    }),
    'overload a medium',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('CPU use', () => {
  const diagnoseLoad = (method: string, perSecond: number) =>
    getDiagnosis(
      simulateView(
        90,
        planAll((at) => {
          const busy = Math.max(0, at - 60);
          return {
            page: makePage(at, {
              process_cpu_seconds_total: 0.05 * at + busy,
              [toGrpcSeries(method)]: perSecond * busy,
            }),
          };
        }),
      ),
    );

  test('the method that changed explains it', () => {
    expect(diagnoseLoad('MemberList', 900).brief).toBe('a is busy with MemberList calls');
    expect(diagnoseLoad('HashKV', 2).brief).toBe('a is busy with HashKV calls');
  });

  test.each([
    ['Range', 900],
    ['Authenticate', 1],
  ])('%s at %d/s is not blamed', (method, perSecond) => {
    expect(diagnoseLoad(method, perSecond).badge.label).toBe('HEALTHY');
  });

  test.each([
    ['slow commits', (at: number) => makeSlowPage(at, 0.002, 0.128), 'are slow, and the host CPU of b is saturated'],
    [
      'slow round trips',
      (at: number) => makeRttPage(at, ['a', 'c'], 0.2),
      'are slow, and the host CPU of b is saturated',
    ],
    ['slow fsyncs', (at: number) => makeSlowPage(at, 0.128, 0.128), 'b has a slow disk'],
  ])('%s on a saturated host', (_, page, headline) => {
    const diagnosis = getDiagnosis(
      simulateView(70, (at) => ({ b: { page: page(at), host: makeHostSample(at, { busySeconds: 2 }) } })),
    );
    expect(diagnosis.headline).toContain(headline);
    expect(diagnosis.why).toContain('host CPU usage on b is 100%');
  });
});

test('lists that etcd does not log are counted from its metrics', () => {
  const describeCalls = (method: string) => {
    const series = { [`grpc_server_handled_total{grpc_code="OK",grpc_method="${method}"}`]: 7 };
    return describeUnloggedReads(makeView(simulateSamples(2, (at) => ({ c: { page: makePage(at, series) } }))));
  };
  expect(describeCalls('RangeStream')).toContain('7 RangeStream calls');
  expect(describeCalls('Range')).toBe(false);
});
