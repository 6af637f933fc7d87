import { mkdtempSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { removeAtExit, removeDirectory } from '../../../lab/children.ts';
import { createAuthority, issueServerCert, writeAuthority, writePem } from '../../../lab/cluster/certificates.ts';
import { eventually } from '../../../lab/wait.ts';
import {
  type AlertmanagerConfig,
  endedAlertSeconds,
  openAlertmanager,
} from '../../../src/daemon/outputs/alertmanager.ts';
import type { AlertOutput, OutputContext } from '../../../src/daemon/outputs/delivery.ts';
import type { AlertNotification } from '../../../src/model/alerts/notification.ts';
import { type AlertmanagerServer, startAlertmanager } from './alertmanager-server.ts';
import { makeNotification, makeOutputContext, slowDiskCause } from './notifications.ts';

let server: AlertmanagerServer;
const opened: AlertOutput[] = [];

beforeAll(async () => {
  server = await startAlertmanager();
});
afterAll(() => server.remove());
afterEach(async () => {
  await Promise.all(opened.splice(0).map((output) => output.close(0)));
});

/** Opens an output to the real Alertmanager that resends every 1.5 s. An alert that is not resent expires after 6 s. */
function open(config: Partial<AlertmanagerConfig> = {}, context: OutputContext = makeOutputContext()): AlertOutput {
  const output = openAlertmanager({ urls: [server.url], resend_seconds: 1.5, ...config }, context);
  opened.push(output);
  return output;
}

const longWait = { timeoutMs: 60_000 };

/** Waits until exactly one alert with this name is active, and returns it. */
const waitForSingleAlert = (name: string) =>
  eventually(async () => {
    const alerts = await server.active(name);
    return alerts.length === 1 && alerts[0];
  }, longWait);
const waitForNoAlert = (name: string) => eventually(async () => (await server.active(name)).length === 0, longWait);

describe('a real Alertmanager', () => {
  test('shows an alert with all labels and annotations, and forwards its resolution', async () => {
    const firing: AlertNotification[] = [makeNotification({ cause: slowDiskCause })];
    const output = open(
      { labels: { team: 'storage' } },
      makeOutputContext({ environment: { POD_NAMESPACE: 'monitoring' } }, () => firing),
    );
    const shown = await waitForSingleAlert('EtcdWalFsyncP99');
    expect(shown.status.state).toBe('active');
    expect(shown.labels).toEqual({
      ...{ alertname: 'EtcdWalFsyncP99', check: 'wal-fsync-p99', severity: 'warning', member: 'cp-1' },
      ...{ cluster: '9c1f2b71d04ae3f5', team: 'storage', namespace: 'monitoring', etcdoc_group: 'performance' },
      etcdoc_cluster: '9c1f2b71d04ae3f5',
    });
    expect(shown.annotations).toEqual({
      summary: 'cp-1 has a slow disk',
      description: 'cp-1: WAL fsync p99 38 ms > 10 ms. iostat -x 1',
      cause: 'slow-disk: cp-1 has a slow disk',
      next: 'iostat -x 1\nmove etcd to its own disk',
      ...{ remedy: 'give etcd a faster disk', value: '0.0382', threshold: '0.01', source: 'etcd FAQ' },
      ...{ node: 'node-a', endpoint: 'https://10.0.0.11:2379' },
    });
    expect(Date.parse(shown.startsAt)).toBe(firing[0]?.at);
    firing.length = 0;
    output.enqueue([makeNotification({ occasion: 'cleared' })]);
    await waitForNoAlert('EtcdWalFsyncP99');
    await eventually(() => server.forwarded('EtcdWalFsyncP99').at(-1)?.status === 'resolved', longWait);
    expect(server.forwarded('EtcdWalFsyncP99').map(({ status }) => status)).toEqual(['firing', 'resolved']);
    expect(output.problem()).toBeUndefined();
    expect(output.getCounts()).toMatchObject({ failed: 0, dropped: 0 });
  });

  test('deduplicates a cluster alert sent by two daemons', async () => {
    const lost = makeNotification({ check: 'quorum-lost', subject: 'cluster', severity: 'critical' });
    const daemonState = () => [lost];
    const [one, two] = ['node-a', 'node-b'].map((node) => open({}, makeOutputContext({ node }, daemonState)));
    await eventually(() => (one?.getCounts().sent ?? 0) > 1 && (two?.getCounts().sent ?? 0) > 1, longWait);
    const shown = await waitForSingleAlert('EtcdQuorumLost');
    expect(Object.keys(shown.labels).sort()).toEqual([
      'alertname',
      'check',
      'cluster',
      'etcdoc_cluster',
      'etcdoc_group',
      'severity',
    ]);
  });

  test('receives an unchanged alert again after a restart', async () => {
    const firing = [makeNotification({ check: 'nothing-committed', subject: 'cluster', severity: 'critical' })];
    open(
      {},
      makeOutputContext({}, () => firing),
    ).enqueue(firing);
    await waitForSingleAlert('EtcdNothingCommitted');
    await server.kill();
    await server.start();
    await waitForSingleAlert('EtcdNothingCommitted');
  });

  test('notifies once of a critical alert that ended while it was down, with the length', async () => {
    await server.kill();
    const firing = [makeNotification({ check: 'alarm-corrupt', subject: 'cluster', severity: 'critical' })];
    const output = open(
      {},
      makeOutputContext({}, () => firing),
    );
    await eventually(() => output.problem() !== undefined);
    firing.length = 0;
    output.enqueue([]);
    await server.start();
    await eventually(() => server.forwarded('EtcdAlarmCorrupt').length > 0, longWait);
    const summary = expect.stringMatching(/^Ended at \S+, observed for [\d.ms]+\. /);
    expect(server.forwarded('EtcdAlarmCorrupt')).toMatchObject([{ status: 'firing', annotations: { summary } }]);
    output.enqueue([]);
    await waitForSingleAlert('EtcdAlarmCorrupt');

    const later = performance.now() + endedAlertSeconds * 1000;
    const clock = vi.spyOn(performance, 'now').mockReturnValue(later);
    output.enqueue([]);
    clock.mockRestore();
    await eventually(() => server.forwarded('EtcdAlarmCorrupt').at(-1)?.status === 'resolved', longWait);
  });

  test('keeps a warning that becomes critical, and adds a critical alert', async () => {
    const firing = [makeNotification({ check: 'quota-used', severity: 'warning' })];
    const output = open(
      {},
      makeOutputContext({}, () => firing),
    );
    const { labels } = await waitForSingleAlert('EtcdQuotaUsed');
    firing[0] = makeNotification({ check: 'quota-used', severity: 'critical', occasion: 'worse' });
    output.enqueue(firing);
    await eventually(async () => (await server.active('EtcdQuotaUsed')).length === 2, longWait);
    const active = (await server.active('EtcdQuotaUsed')).map((alert) => alert.labels);
    expect(active).toEqual(expect.arrayContaining([labels, { ...labels, severity: 'critical' }]));
  });

  test('keeps an alert while an output is reopened', async () => {
    const firing = [makeNotification({ check: 'follower-lag' })];
    const context = makeOutputContext({}, () => firing);
    await (async () => {
      const before = open({}, context);
      await waitForSingleAlert('EtcdFollowerLag');
      await before.close(5_000);
    })();
    const after = open({}, context);
    // Waits until the alert from the first output would have expired.
    await eventually(() => after.getCounts().sent > 5, longWait);
    await waitForSingleAlert('EtcdFollowerLag');
    expect(server.forwarded('EtcdFollowerLag').map(({ status }) => status)).toEqual(['firing']);
  });

  test('expires an alert that no daemon resends', async () => {
    const killed = open(
      {},
      makeOutputContext({}, () => [makeNotification({ check: 'fd-usage' })]),
    );
    await waitForSingleAlert('EtcdFdUsage');
    await killed.close(0);
    await waitForNoAlert('EtcdFdUsage');
  });
});

test('a real Alertmanager with TLS and a password gets every alert while another is down', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-alertmanager-tls-'));
  removeAtExit(directory);
  const authority = await createAuthority();
  const pem = writePem(directory, 'server', await issueServerCert(authority));
  const ca_file = writeAuthority(directory, authority);
  const password_file = join(directory, 'password');
  writeFileSync(password_file, 'lab-password\n');
  const web = [
    `tls_server_config: { cert_file: ${pem.cert}, key_file: ${pem.key} }`,
    `basic_auth_users: { etcdoc: '${bcryptOfLabPassword}' }`,
  ];
  const guarded = await startAlertmanager(web.join('\n'), createTrustingFetch(authority.pem));
  try {
    const down = 'http://127.0.0.1:1';
    const urls = [down, guarded.url];
    const context = makeOutputContext({}, () => [makeNotification({ check: 'clock-skew' })]);
    const output = open({ urls, ca_file, username: 'etcdoc', password_file }, context);
    await eventually(async () => (await guarded.active('EtcdClockSkew')).length === 1, longWait);
    expect(output.problem()).toContain('127.0.0.1:1: ');
    const stranger = open({ urls: [guarded.url], ca_file }, context);
    await eventually(() => stranger.problem()?.includes('returned 401'), longWait);
    const distrustful = open({ urls: [guarded.url] }, context);
    await eventually(() => /certificate/.test(distrustful.problem() ?? ''), longWait);
  } finally {
    await guarded.remove();
    removeDirectory(directory);
  }
});

const bcryptOfLabPassword = '$2b$04$abcdefghijklmnopqrstuuRmh8HtELSGLRIbn8Tav9ZLLfCC8wwMW';

/** Creates a minimal fetch that trusts one CA. */
function createTrustingFetch(ca: string): typeof fetch {
  const headers = { authorization: `Basic ${Buffer.from('etcdoc:lab-password').toString('base64')}` };
  return ((url: string) =>
    new Promise<Response>((resolve, reject) => {
      request(url, { ca, headers, agent: false }, async (response) => {
        let text = '';
        for await (const chunk of response.setEncoding('utf8')) text += chunk;
        resolve(new Response(text, { status: response.statusCode ?? 500 }));
      })
        .on('error', reject)
        .end();
    })) as typeof fetch;
}
