import { describe, expect, test } from 'vitest';
import { formatLogLine, toDaemonLogEntry } from '../../../src/daemon/log/daemon-log.ts';
import type { LogFormat } from '../../../src/daemon/state/settings.ts';
import { createNotifier } from '../../../src/model/alerts/notifier.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { makeNotification, slowDiskCause } from '../outputs/notifications.ts';

const at = Date.UTC(2026, 10, 21, 14, 2, 11);
const formatAlertLine = (overrides: Parameters<typeof makeNotification>[0], format: LogFormat = 'json') =>
  formatLogLine(toDaemonLogEntry(makeNotification({ at, raisedAt: at - 30_000, ...overrides }), 'node-a'), format);

describe('an alert line', () => {
  test('is one JSON object with every field that tools use', () => {
    const text = formatAlertLine({ severity: 'critical', cause: slowDiskCause });
    expect(text.endsWith('}\n')).toBe(true);
    expect(text.trimEnd()).not.toContain('\n');
    expect(JSON.parse(text)).toEqual({
      clusterId: '9c1f2b71d04ae3f5',
      time: '2026-11-21T14:02:11.000Z',
      level: 'error',
      msg: 'ETCD_ALERT',
      check: 'wal-fsync-p99',
      metric: 'walFsyncP99',
      severity: 'critical',
      state: 'firing',
      occasion: 'raised',
      member: 'cp-1',
      memberId: '8e9e05c52164694d',
      endpoint: 'https://10.0.0.11:2379',
      node: 'node-a',
      value: 0.0382,
      threshold: 0.01,
      for: 30,
      since: '2026-11-21T14:01:41.000Z',
      message: 'cp-1: WAL fsync p99 38 ms > 10 ms',
      cause: 'slow-disk',
      causeText: 'cp-1 has a slow disk',
      next: 'iostat -x 1',
    });
  });

  test("uses the check's next step if there is no cause, and omits it once resolved", () => {
    expect(JSON.parse(formatAlertLine({}))).toMatchObject({ level: 'warn', next: 'give etcd a faster disk' });
    const over = JSON.parse(formatAlertLine({ occasion: 'cleared' }));
    expect(over).toMatchObject({ level: 'info', state: 'resolved' });
    expect(over.message).toMatch(/^cp-1: WAL fsync p99 is back to normal after /);
    expect(over).not.toHaveProperty('next');
  });

  test('is key=value in logfmt, and a sentence as text', () => {
    const logfmt = formatAlertLine({ cause: slowDiskCause }, 'logfmt');
    expect(logfmt).toMatch(/^time=2026-11-21T14:02:11\.000Z level=warn msg=ETCD_ALERT check=wal-fsync-p99 /);
    expect(logfmt).toContain(' message="cp-1: WAL fsync p99 38 ms > 10 ms" ');
    expect(formatAlertLine({ cause: slowDiskCause }, 'text')).toBe(
      '2026-11-21T14:02:11.000Z WARN  ETCD_ALERT firing warning wal-fsync-p99 cp-1: WAL fsync p99 38 ms > 10 ms | cause: cp-1 has a slow disk | next: iostat -x 1\n',
    );
  });

  test('begins with "was:" when the finding cannot be measured now', () => {
    expect(JSON.parse(formatAlertLine({ findingGone: true, occasion: 'repeated' })).message).toBe(
      'cp-1: was: WAL fsync p99 38 ms > 10 ms',
    );
  });

  test.each(['the CA of kubeadm (/etc/kubernetes/pki/etcd/ca.crt)', 'https://10.0.0.9:2379', 'cluster'])(
    'has a member id only for a member: %s',
    (subject) => {
      expect(JSON.parse(formatAlertLine({ subject, name: subject }))).toMatchObject({
        member: subject,
        memberId: null,
      });
    },
  );

  test.each(['json', 'logfmt', 'text'] as const)(
    'keeps untrusted text from breaking a %s line, and leaks no secret',
    (format) => {
      const text = formatAlertLine(
        {
          name: 'cp\n{"msg":"ETCD_ALERT"}\x1b[31m',
          text: 'refused by https://root:hunter2@cp:2379/?token=abc',
          endpoint: 'https://u:p@h',
        },
        format,
      );
      expect(text.trimEnd()).not.toContain('\n');
      expect(text).not.toContain('\x1b');
      expect(text).not.toMatch(/hunter2|abc|u:p@/);
      if (format === 'json') expect(JSON.parse(text).member).toContain('\\x0a');
    },
  );

  test('has null for a missing number', () => {
    const notices = createNotifier(300);
    const error = { kind: 'refused', text: 'connection refused' } as const;
    const view = createMonitor({ windowSeconds: 60 }).push({
      ...{ at, mono: 0, intervalSeconds: 15, members: [] },
      endpoints: [{ endpoint: 'https://127.0.0.1:2379', error }],
    });
    const [notice] = notices.update(view, 0);
    expect(notice && JSON.parse(formatLogLine(toDaemonLogEntry(notice, 'n'), 'json'))).toMatchObject({
      ...{ check: 'endpoint-down', metric: 'endpoint-down', severity: 'critical', member: 'cluster', memberId: null },
      ...{ endpoint: 'https://127.0.0.1:2379', value: null, threshold: null, for: 0 },
      message: 'all endpoints are unreachable: https://127.0.0.1:2379: connection refused',
    });
  });
});

test('a heartbeat uses the same line format', () => {
  const beat = { kind: 'heartbeat', at, status: 'healthy', firing: 0, summary: '9c1f2b71 3/3 OK' } as const;
  expect(JSON.parse(formatLogLine(toDaemonLogEntry(beat, 'n'), 'json'))).toEqual({
    ...{ time: '2026-11-21T14:02:11.000Z', level: 'info', msg: 'ETCD_HEARTBEAT' },
    ...{ status: 'healthy', firing: 0, node: 'n', message: '9c1f2b71 3/3 OK' },
  });
});

test('a report keeps its lines in every format', () => {
  const entry = { at, level: 'info', msg: 'ETCD_REPORT', fields: { verdict: 'healthy' }, text: 'healthy' } as const;
  const lines = ['HEALTHY', '', '  a: \x1b[2J'];
  expect(JSON.parse(formatLogLine({ ...entry, lines }, 'json')).report).toEqual(['HEALTHY', '', '  a: \\x1b[2J']);
  expect(formatLogLine({ ...entry, lines }, 'logfmt')).toMatch(/report="HEALTHY \| .*"\n$/);
  expect(
    formatLogLine({ ...entry, lines }, 'text')
      .split('\n')
      .slice(1),
  ).toEqual(['  HEALTHY', '', '    a: \\x1b[2J', '']);
});
