import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../lab/wait.ts';
import { type AlertmanagerServer, startAlertmanager } from '../daemon/outputs/alertmanager-server.ts';

const path = join(import.meta.dirname, '../../manifests/monitoring/alertmanager.yaml');
const text = readFileSync(path, 'utf8');
let server: AlertmanagerServer;

beforeAll(async () => {
  server = await startAlertmanager(undefined, fetch, (load(text) as { inhibit_rules: object[] }).inhibit_rules);
});
afterAll(() => server.remove());

test('amtool accepts the shipped configuration', () => {
  expect(execFileSync('amtool', ['check-config', path], { encoding: 'utf8' })).toContain('SUCCESS');
});

/** Parses "check severity group [symptom]". All alerts of one cluster share their name, so that one query lists them. */
function toLabels(alert: string, cluster: string) {
  const [check, severity, etcdoc_group, etcdoc_symptom] = alert.split(' ');
  return { alertname: cluster, cluster, check, severity, etcdoc_group, etcdoc_symptom };
}

const down = 'member-down critical availability';

test.each([
  ['a symptom', 'quota-used critical database-full true', 'alarm-nospace critical outage', 'suppressed'],
  ['the symptom of a warning', 'slow-apply warning performance true', 'grpc-slow warning performance', 'suppressed'],
  ['an escalated warning', 'quota-used warning database-full', 'quota-used critical database-full', 'suppressed'],
  ['an early sign of a failure', 'repeated-failure warning availability', down, 'suppressed'],
  ['a lesser delay', 'slow-apply warning performance', 'wal-fsync-p99 critical performance', 'suppressed'],
  ['a member in a quorum loss', down, 'quorum-lost critical outage', 'suppressed'],
  ['a full database', 'quota-used warning database-full', 'alarm-nospace critical outage', 'suppressed'],
  ['a member during NOSPACE', down, 'alarm-nospace critical outage', 'active'],
  ['a slow disk beside a failure', 'wal-fsync-p99 warning performance', down, 'active'],
  ['a critical symptom beside a warning', `${down} true`, 'slow-apply warning performance', 'active'],
  ["another program's alert", 'other warning', 'quorum-lost critical outage', 'active'],
])('%s: "%s" beside "%s" is %s', async (cluster, target, source, state) => {
  const post = async (alert: string) => {
    const body = JSON.stringify([{ labels: toLabels(alert, cluster) }]);
    await fetch(`${server.url}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
  };
  await post(source);
  // By the time that Alertmanager forwards the source, its inhibitor has it too.
  await eventually(() => server.forwarded(cluster).length > 0);
  await post(target);
  const { check, severity } = toLabels(target, cluster);
  const alerts = await server.active(cluster);
  const isTarget = ({ labels }: (typeof alerts)[number]) => labels.check === check && labels.severity === severity;
  expect(alerts.find(isTarget)?.status.state).toBe(state);
  expect(alerts.find((alert) => !isTarget(alert))?.status.state).toBe('active');
});
