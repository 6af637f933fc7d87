import { expect, test } from 'vitest';
import { makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

test('requests that keep failing after an outage are an after-effect only until new failures prove otherwise', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const severities = new Map<number, string | undefined>();
  const lastSecondDown = 10;
  for (let seconds = 0; seconds <= 90; seconds += 10) {
    const page = makePage(seconds, {
      'grpc_server_handled_total{grpc_code="OK",grpc_type="unary"}': 1000 + seconds * 10,
      'grpc_server_handled_total{grpc_code="Unavailable",grpc_type="unary"}': seconds * 10,
    });
    const view = monitor.push(
      sampleCluster(seconds, { b: seconds === lastSecondDown ? 'down' : { page } }, { interval: 10 }),
    );
    const finding = view.findings.find(({ check, subject }) => check === 'grpc-failed' && subject === toMemberId('b'));
    severities.set(seconds - lastSecondDown, finding?.severity);
  }
  expect([10, 50, 80].map((seconds) => severities.get(seconds))).toEqual(['info', 'critical', 'critical']);
});
