import { expect, test } from 'vitest';
import { makeHostSample, startTimeMs } from '../../../../lab/samples/samples.ts';
import { buildBrief } from '../../../../src/report/check/brief.ts';
import { makeView, simulateSamples } from '../../causes/views.ts';

test('settings that differ are a note during a restart, and a warning after it', () => {
  const drift = {
    changedAt: startTimeMs,
    differences: [{ name: 'max-wals', file: '/a', configured: '2', running: '1' }],
  };
  const report = (seconds: number) =>
    buildBrief(
      makeView(simulateSamples(seconds, (at) => ({ c: { host: { ...makeHostSample(at), nextStart: { drift } } } }))),
      { failOn: 'critical' },
    ).text;
  expect(report(50)).toMatch(/^HEALTHY.*note {2}--max-wals is 2 in \/a, but 1 in the process/s);
  expect(report(70)).toMatch(/^DEGRADED.*why {3}--max-wals is 2 in \/a, but 1 in the process/s);
});
