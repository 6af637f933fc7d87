import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ErrorCode } from '../../../src/model/sample/sample.ts';
import { adviseOnMissingMetrics } from '../../../src/model/summary/metrics-hint.ts';

/** The hint for a cluster in which the request to the daemon on the host of c fails with `code`. */
function adviseAfter(code: ErrorCode): string | undefined {
  const sample = sampleCluster(0, {});
  const metricsError = { kind: 'other', text: 'failed', attempts: [{ url: 'http://c:8080/member', code }] } as const;
  const members = sample.members.map((member) =>
    member.name === 'c' ? { ...member, metrics: undefined, metricsError } : member,
  );
  return adviseOnMissingMetrics(createMonitor({ windowSeconds: 60 }).push({ ...sample, members }))?.text;
}

test('the hint asks for a daemon only if none has answered', () => {
  expect(adviseAfter('port-closed')).toContain('For the metrics of c, run etcdoc serve there');
  expect(adviseAfter('token-required')).toContain('For the metrics of c, run the daemons with TLS');
});
