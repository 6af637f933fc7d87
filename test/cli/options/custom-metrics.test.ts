import { expect, test } from 'vitest';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { listCustomFamilies } from '../../../src/model/metrics/custom-metrics.ts';
import { formatErrorLine } from '../../../src/text/errors.ts';

const read = (text: string) => readThresholds({}, parseConfig(text, 'c.yaml'));

function captureError(text: string): string {
  try {
    read(text);
  } catch (error) {
    return formatErrorLine(error).trimEnd().replace('etcdoc: c.yaml ', '');
  }
  return 'no error';
}

test.each([
  ['metrics:\n  watchers: { gauge: a }', /^line 2 \(metrics.watchers\): is the name of a built-in metric/],
  ['metrics:\n  constructor: { gauge: a }', /built-in metric/],
  ['metrics:\n  my leases: { gauge: a }', /is not a valid metric/],
  ['metrics:\n  a: {}', /^line 2 \(metrics.a\): has no recipe: set one of gauge, rate/],
  ['metrics:\n  a: etcd_a', /is not a mapping/],
  ['metrics:\n  - gauge: a', /is not a mapping/],
  ['metrics:\n  a: { gauge: a, rate: b }', /has several recipes/],
  ['metrics:\n  a:\n    guage: a', /^line 3 \(metrics.a.guage\): unknown key: did you mean gauge\?/],
  ['metrics:\n  a:\n    rate: a{b="c"}', /put labels under where/],
  ['metrics:\n  a: { percentile: 99 }', /has no histogram: set it with "of"/],
  ['metrics:\n  a: { percentile: 0.99, of: b }', /use 50, 99 or 99.9/],
  ['metrics:\n  a: { ratio: [{ rate: a }] }', /needs two parts/],
  ['metrics:\n  a: { ratio: [{ rate: a }, { rat: b }] }', /did you mean rate\?/],
  ['metrics:\n  a: { gauge: a, unit: ms }', /use seconds, bytes/],
  ['metrics:\n  a: { gauge: a, warning: 1 }', /set its thresholds under thresholds.metrics.a/],
  ['metrics:\n  leases: { gauge: a }\nthresholds:\n  metrics:\n    lease: { warning: 1 }', /did you mean leases\?/],
  ['metrics:\n  a: { gauge: a, below: true }\nthresholds:\n  metrics:\n    a: { warning: 1, critical: 2 }', /below/],
  ['thresholds:\n  metrics:\n    watchers: { for: 5m }', /^line 3 .*: has no threshold: add warning or critical/],
  ['thresholds:\n  checks:\n    member-down: { for: soon }', /^line 3 .*invalid duration "soon"/],
  ['thresholds:\n  checks:\n    member-down: { warning: 1 }', /has no thresholds: set false .*or \{ for: 5m \}/],
])('rejects %j with a one-line error', (text, line) => {
  expect(captureError(text)).toMatch(line);
});

test('for: accepts seconds and durations, per check or metric, and leaves thresholds unchanged', () => {
  const checks = 'member-down: { for: 300 }, peer-rtt-p99: { for: 10m }';
  expect(read(`thresholds: { checks: { ${checks} }, metrics: { walFsyncP99: { for: 1m30s } } }`)).toEqual({
    metrics: {},
    alertDelays: { 'member-down': 300, 'peer-rtt-p99': 600, 'wal-fsync-p99': 90 },
  });
});

test('the view can reference custom metrics', () => {
  const text = 'metrics: { leases: { rate: a } }\nview: { chart: leases, sort: leases, columns: { leases: true } }';
  expect(parseConfig(text, 'c.yaml').view).toEqual({ chart: 'leases', sort: 'leases', columns: { leases: true } });
});

test('the sum of a histogram is read with its family', () => {
  expect(listCustomFamilies(read('metrics: { a: { rate: etcd_a_seconds_sum } }'))).toContain('etcd_a_seconds');
});
