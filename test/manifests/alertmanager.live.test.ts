import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../lab/wait.ts';
import { endedAlertSeconds } from '../../src/daemon/outputs/alertmanager.ts';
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

test('outages skip the group wait, and each group notifies before an ended alert resolves', () => {
  type Route = {
    matchers: string[];
    group_by?: string[];
    group_wait?: string;
    group_interval?: string;
    routes: Route[];
  };
  const { routes } = (load(text) as { route: Route }).route;
  for (const { group_by } of routes) expect(group_by).toContain('etcdoc_cluster');
  const [outage, ...others] =
    routes[0]?.routes.filter(({ matchers }) => matchers.includes('severity="critical"')) ?? [];
  expect(outage).toMatchObject({ matchers: expect.arrayContaining(['etcdoc_group="outage"']), group_wait: '0s' });
  expect(outage?.group_by).toContain('etcdoc_cluster');
  const waits = [outage, ...others].flatMap((route) => [route?.group_wait, route?.group_interval]);
  for (const wait of [routes[0]?.group_wait, ...waits])
    expect(Number(wait?.replace(/s$/, ''))).toBeLessThan(endedAlertSeconds);
});

/** Parses "check severity group [label=value]". All alerts of one case share their name, so that one query lists them. */
function toLabels(alert: string, cluster: string) {
  const [check, severity, etcdoc_group, ...rest] = alert.split(' ');
  return {
    alertname: cluster,
    cluster,
    check,
    severity,
    etcdoc_group,
    ...Object.fromEntries(rest.map((word) => `etcdoc_${word}`.split('='))),
  };
}

const down = 'member-down critical availability';

test.each([
  ['a symptom', 'quota-used critical database-full symptom=true', 'alarm-nospace critical outage', 'suppressed'],
  [
    'the symptom of a warning',
    'slow-apply warning performance symptom=true',
    'grpc-slow warning performance',
    'suppressed',
  ],
  ['an escalated warning', 'quota-used warning database-full', 'quota-used critical database-full', 'suppressed'],
  ['an early sign of a failure', 'repeated-failure warning availability', down, 'suppressed'],
  ['a lesser delay', 'slow-apply warning performance', 'wal-fsync-p99 critical performance', 'suppressed'],
  ['a member in a quorum loss', down, 'quorum-lost critical outage', 'suppressed'],
  ['a full database', 'quota-used warning database-full', 'alarm-nospace critical outage', 'suppressed'],
  ['a member during NOSPACE', down, 'alarm-nospace critical outage', 'active'],
  ['a slow disk beside a failure', 'wal-fsync-p99 warning performance', down, 'active'],
  ['a critical symptom beside a warning', `${down} symptom=true`, 'slow-apply warning performance', 'active'],
  ['a member of another cluster', `${down} cluster=b`, 'quorum-lost critical outage cluster=a', 'active'],
  ['a member after an outage', `${down} episode=1`, 'quorum-lost critical outage', 'active'],
  ['a warning after a failure', 'repeated-failure warning availability episode=1', down, 'active'],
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
