import { describe, expect, test } from 'vitest';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { metricRegistry } from '../../../src/model/metrics/registry.ts';
import { formatErrorLine } from '../../../src/text/errors.ts';

const captureErrorLine = (run: () => unknown): string => {
  try {
    run();
  } catch (error) {
    return formatErrorLine(error).trimEnd();
  }
  return 'no error';
};

describe('a config file', () => {
  test.each([
    ['', 'empty'],
    ['# nothing yet\n', 'a comment'],
    ['etcd:\n', 'an empty group'],
  ])('accepts %j (%s)', (text) => expect(captureErrorLine(() => parseConfig(text, 'c.yaml'))).toBe('no error'));

  test.each([
    ['an unknown group', 'etcdd:\n  endpoints: a\n', 'etcdoc: c.yaml line 1 (etcdd): unknown key: did you mean etcd?'],
    [
      'an unknown key',
      'etcd:\n  ca_file: a\n\n  cert_fil: b\n',
      'etcdoc: c.yaml line 4 (etcd.cert_fil): unknown key: did you mean cert_file?',
    ],
    [
      'an unknown threshold',
      'thresholds:\n  fsync_latency_secs: 1\n',
      'etcdoc: c.yaml line 2 (thresholds.fsync_latency_secs): unknown key: did you mean fsync_latency_seconds?',
    ],
    [
      'an unknown metric',
      'thresholds:\n  metrics:\n    # disk\n    walFsyncP9:\n      warning: 1\n',
      'etcdoc: c.yaml line 4 (thresholds.metrics.walFsyncP9): unknown key: did you mean walFsyncP99?',
    ],
    [
      'an unknown level',
      'thresholds:\n  metrics:\n    walFsyncP99: { warn: 1 }\n',
      'etcdoc: c.yaml line 3 (thresholds.metrics.walFsyncP99.warn): unknown key: did you mean warning?',
    ],
    [
      'bounds of a metric the wrong way round',
      'thresholds:\n  metrics:\n    walFsyncP99: { warning: 0.5, critical: 0.1 }\n',
      'etcdoc: c.yaml line 3 (thresholds.metrics.walFsyncP99): has a critical threshold that triggers before the warning: set it above the warning',
    ],
    [
      'bounds the wrong way round where little is bad',
      'thresholds:\n  checks:\n    cert-expiry: { warning: 86400, critical: 604800 }\n',
      'etcdoc: c.yaml line 3 (thresholds.checks.cert-expiry): has a critical threshold that triggers before the warning: set it below the warning',
    ],
    [
      'not a number',
      'thresholds:\n  max_pending_proposals: many\n',
      'etcdoc: c.yaml line 2 (thresholds.max_pending_proposals): is not a count: use 500, 1.5k or 2M',
    ],
    [
      'a number with the wrong unit',
      'thresholds:\n  fsync_latency_seconds: 5GiB\n',
      'etcdoc: c.yaml line 2 (thresholds.fsync_latency_seconds): is not a duration: use 20ms, 2s, 5m or 30d',
    ],
    [
      'a negative number',
      'thresholds:\n  max_db_size_bytes: -1\n',
      'etcdoc: c.yaml line 2 (thresholds.max_db_size_bytes): must be at least 0',
    ],
    [
      'duplicate key',
      'etcd:\n  ca_file: a\n  ca_file: b\n',
      'etcdoc: c.yaml line 3: duplicated mapping key: correct the YAML',
    ],
    ['a mapping', '- a\n', 'etcdoc: c.yaml (the whole file): is not a mapping: put keys and values below it'],
    [
      'a log level',
      'logging:\n  level: loud\n',
      'etcdoc: c.yaml line 2 (logging.level): has an unknown value: use debug, info, warn, error',
    ],
  ])('with %s', (_, text, line) => expect(captureErrorLine(() => parseConfig(text, 'c.yaml'))).toBe(line));

  test('tracks line numbers through quoted strings, lists and anchors', () => {
    const config = parseConfig('etcd:\n  endpoints:\n    - a\n    - "b"\n  "user": x\n', 'c.yaml');
    expect(config.locate('etcd.user')).toBe('c.yaml line 5 (etcd.user)');
  });
});

describe('thresholds', () => {
  test('are undefined unless configured', () => expect(readThresholds({}, undefined)).toBeUndefined());

  test('from the Go etcdoc become critical thresholds and drop a higher warning threshold', () => {
    const config = parseConfig(
      'thresholds:\n  fsync_latency_seconds: 0.3\n  backend_commit_latency_seconds: 0.01\n',
      'c',
    );
    expect(readThresholds({}, config)?.metrics).toEqual({
      walFsyncP99: { critical: 0.3, warning: metricRegistry.walFsyncP99.levels?.warning },
      backendCommitP99: { critical: 0.01 },
    });
  });

  test('from variables override the file', () => {
    const config = parseConfig('thresholds:\n  max_db_size_bytes: 5\n', 'c');
    expect(readThresholds({ MAX_DB_SIZE_BYTES: '7' }, config)?.metrics?.dbSizeBytes).toEqual({ critical: 7 });
  });

  test('for leader changes keep their five-minute window, and the check of that name overrides them', () => {
    expect(readThresholds({ MAX_LEADER_CHANGES_5M: '3' }, undefined)).toEqual({
      metrics: {},
      checks: { 'leader-changes': { critical: 3, criticalWithinSeconds: 300 } },
    });
    const off = parseConfig('thresholds:\n  max_leader_changes_5m: 3\n  checks: { leader-changes: false }\n', 'c');
    expect(readThresholds({}, off)?.checks).toEqual({ 'leader-changes': false });
  });

  test('in the native format replace one level and keep the other', () => {
    const config = parseConfig(
      'thresholds:\n  metrics:\n    peerRttP99: { warning: 0.2 }\n  checks:\n    learner: false\n',
      'c',
    );
    expect(readThresholds({}, config)).toEqual({
      metrics: { peerRttP99: { ...metricRegistry.peerRttP99.levels, warning: 0.2 } },
      checks: { learner: false },
    });
  });

  test('can be set by check id', () => {
    const config = (text: string) => parseConfig(`thresholds:\n  checks:\n    ${text}\n`, 'c');
    expect(readThresholds({}, config('fragmentation: { warning: 0.3 }'))?.checks).toEqual({
      fragmentation: { warning: 0.3 },
    });
    expect(captureErrorLine(() => config('fragmentation: { warn: 0.3 }'))).toBe(
      'etcdoc: c line 3 (thresholds.checks.fragmentation.warn): unknown key: did you mean warning?',
    );
    expect(captureErrorLine(() => config('fragmentation: yes'))).toBe(
      'etcdoc: c line 3 (thresholds.checks.fragmentation): must be false or a mapping of thresholds: use false, { for: 5m } or { warning: 1, critical: 2 }',
    );
    for (const text of ['quorum-lost: { warning: 5 }', 'quorum-lost: yes'])
      expect(captureErrorLine(() => config(text))).toBe(
        'etcdoc: c line 3 (thresholds.checks.quorum-lost): has no thresholds: set false to disable it, or { for: 5m }',
      );
    expect(readThresholds({}, config('follower-lag: { critical: 9 }'))?.checks).toEqual({
      'follower-lag': { critical: 9 },
    });
  });

  test('name the variable when not numeric', () => {
    expect(captureErrorLine(() => readThresholds({ MAX_PENDING_PROPOSALS: '1e999' }, undefined))).toBe(
      'etcdoc: MAX_PENDING_PROPOSALS: "1e999" is not a count: use 500, 1.5k or 2M',
    );
  });
});
