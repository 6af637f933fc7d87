import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Service } from 'kubernetes-types/core/v1.d.ts';
import { describe, expect, test, vi } from 'vitest';
import type * as z from 'zod';
import { nonAlertingChecks } from '../../src/model/checks/checks.ts';
import { getCheckRunbook } from '../../src/model/checks/custom-thresholds.ts';
import { checkIds } from '../../src/model/core/check-id.ts';
import { mixinRules } from '../../src/model/rules/mixin.ts';
import { platform9Rules } from '../../src/model/rules/platform9.ts';
import { evaluateScene } from '../model/rules/evaluate-scene.ts';
import { findPromtoolMismatches } from '../model/rules/prometheus/promtool.ts';
import { scenes } from '../model/rules/prometheus/scenes.ts';
import { collectExposedMetrics } from './exposed-metrics.ts';
import { kustomize } from './kubectl.ts';
import { findTypeErrors } from './kubernetes-types.ts';
import { getOnlyObject, parseObjects, readText } from './objects.ts';
import { alertmanagerConfigSchema, operatorSchemas } from './prometheus-operator.ts';
import { checkRules, testRules } from './promtool.ts';
import { findUnexposedNames } from './queries.ts';

// The timeout allows for downloading kubectl first.
vi.setConfig({ testTimeout: 120_000 });

type RuleObject = z.infer<(typeof operatorSchemas)['PrometheusRule']>;
const ruleFiles = ['prometheusrule', 'prometheusrule-mixin', 'prometheusrule-platform9'];
const readRuleObject = (file: string) =>
  getOnlyObject<RuleObject>(parseObjects(readText(`manifests/monitoring/${file}.yaml`)), 'PrometheusRule');
const own = readRuleObject('prometheusrule');
const ownRules = own.spec.groups.flatMap(({ rules }) => rules);

describe.each(['monitoring', 'monitoring-rancher'])('%s', (directory) => {
  const rendered = kustomize(`manifests/${directory}`).then(parseObjects);

  test('contains a ServiceMonitor, rules and a dashboard, with no unknown fields', async () => {
    const objects = await rendered;
    expect(objects.map(({ kind }) => kind).sort()).toEqual([
      'AlertmanagerConfig',
      'ConfigMap',
      'PrometheusRule',
      'ServiceMonitor',
    ]);
    expect(alertmanagerConfigSchema.safeParse(getOnlyObject(objects, 'AlertmanagerConfig')).error).toBeUndefined();
    for (const kind of ['PrometheusRule', 'ServiceMonitor'] as const)
      expect(operatorSchemas[kind].safeParse(getOnlyObject(objects, kind)).error).toBeUndefined();
    expect(await findTypeErrors([getOnlyObject<{ apiVersion: string; kind: string }>(objects, 'ConfigMap')])).toBe('');
  });

  test("has the operator's selector label", async () => {
    const release = directory === 'monitoring' ? 'kube-prometheus-stack' : 'rancher-monitoring';
    for (const { metadata } of await rendered) expect(metadata.labels).toMatchObject({ release });
  });

  test('makes the dashboard discoverable by the sidecar and small enough for kubectl apply', async () => {
    const { metadata } = getOnlyObject(await rendered, 'ConfigMap');
    expect(metadata.labels?.grafana_dashboard).toBe('1');
    expect(metadata.namespace).toBe(directory === 'monitoring' ? 'kube-system' : 'cattle-dashboards');
    // kubectl apply stores the whole object in an annotation, which is limited to 256 KiB.
    expect(JSON.stringify(JSON.stringify(getOnlyObject(await rendered, 'ConfigMap'))).length).toBeLessThan(200_000);
  });
});

test.each(Object.keys(operatorSchemas))('rejects unknown fields and wrong types in a %s', (kind) => {
  const schema = operatorSchemas[kind as keyof typeof operatorSchemas];
  const good = kind === 'ServiceMonitor' ? readServiceMonitor() : structuredClone(own);
  expect(schema.safeParse(good).error).toBeUndefined();
  expect(schema.safeParse({ ...good, spec: { ...good.spec, selektor: {} } }).success).toBe(false);
  const list = kind === 'ServiceMonitor' ? 'endpoints' : 'groups';
  const { error } = schema.safeParse({ ...good, spec: { ...good.spec, [list]: 'one' } });
  expect(error?.issues.map(({ code, path }) => ({ code, path }))).toEqual([
    { code: 'invalid_type', path: ['spec', list] },
  ]);
});

test('the ServiceMonitor finds the Service, its port and its namespace', () => {
  const service = getOnlyObject<Service>(parseObjects(readText('manifests/etcdoc.yaml')), 'Service');
  const { spec } = readServiceMonitor();
  expect(service.metadata?.labels).toMatchObject(spec.selector.matchLabels ?? { none: '' });
  expect(spec.namespaceSelector?.matchNames).toEqual([service.metadata?.namespace]);
  expect(spec.endpoints.map(({ port }) => port)).toEqual(service.spec?.ports?.map(({ name }) => name));
});

test("the job name does not match the mixin's etcd selector", () => {
  const job = readServiceMonitor().spec.endpoints[0]?.relabelings?.find(({ targetLabel }) => targetLabel === 'job');
  expect(job?.replacement).toBe('doctor');
  expect(job?.replacement).not.toMatch(/etcd/);
});

test.each(ruleFiles)('promtool accepts %s', async (file) => {
  expect(await checkRules(readRuleObject(file).spec)).toBe('');
});

test('promtool rejects an invalid expression', async () => {
  const spec = structuredClone(own.spec);
  Object.assign(spec.groups[0]?.rules[0] ?? {}, { expr: 'max by (etcdoc_notification' });
  expect(await checkRules(spec)).toContain('could not parse expression');
});

describe.each([
  ['mixin', mixinRules],
  ['platform9', platform9Rules],
] as const)('the rules of %s', (id, rules) => {
  test.each(scenes.slice(0, 4))('alert as --rules does: $name', async (scene) => {
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-written-'));
    try {
      const file = join(directory, 'rules.yaml');
      const { spec } = readRuleObject(`prometheusrule-${id}`);
      // Annotations are not alert labels, so they do not affect the comparison.
      writeFileSync(file, JSON.stringify(spec));
      expect((await findPromtoolMismatches(file, scene, evaluateScene(rules, scene))).slice(0, 4000)).toBe('');
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
});

describe("the rules for etcdoc's metrics", () => {
  test('cover every paging check and etcdoc itself', () => {
    const queried = ownRules.flatMap(
      ({ expr }) => /etcdoc_notification\{check="([^"]+)"/.exec(String(expr))?.[1] ?? [],
    );
    expect(queried).toEqual(checkIds.filter((id) => !nonAlertingChecks.includes(id)));
    expect(new Set(ownRules.map(({ alert }) => alert)).size).toBe(ownRules.length);
  });

  test('use only metrics and labels that the daemon exposes', async () => {
    const exposed = await collectExposedMetrics('slow-disk.ndjson.gz', 'member-killed.ndjson.gz');
    for (const { alert, expr } of ownRules)
      expect([alert, ...findUnexposedNames(String(expr), exposed)]).toEqual([alert]);
    expect(findUnexposedNames('etcdoc_walfsync{node="n"}', exposed)).toEqual(['etcdoc_walfsync']);
    expect(findUnexposedNames('max by (membr) (etcdoc_up)', exposed)).toEqual(['membr']);
  });

  test('deduplicate three daemons into one alert with its severity, and skip resolved ones', async () => {
    const active = (instance: string, severity: string, values: string) => ({
      series: `etcdoc_notification{check="wal-fsync-p99",severity="${severity}",member="cp-3",member_id="c3",etcdoc_cluster="c1",summary="cp-3: slow.",step="Fix it.",instance="${instance}",job="doctor"}`,
      values,
    });
    expect(
      await testRules(own.spec, [
        {
          interval: '30s',
          input_series: [
            { series: 'etcdoc_build_info{instance="a:8080",version="0"}', values: '1x40' },
            ...['a:8080', 'b:8080', 'c:8080'].map((instance) => active(instance, 'warning', '_ _ 1x3 stale')),
            active('a:8080', 'info', '1x40'),
          ],
          alert_rule_test: [
            { eval_time: '30s', alertname: 'EtcdWalFsyncP99', exp_alerts: [] },
            {
              eval_time: '90s',
              alertname: 'EtcdWalFsyncP99',
              exp_alerts: [
                {
                  exp_labels: {
                    severity: 'warning',
                    check: 'wal-fsync-p99',
                    member: 'cp-3',
                    member_id: 'c3',
                    etcdoc_cluster: 'c1',
                  },
                  exp_annotations: {
                    summary: 'etcd c1, cp-3: slow.',
                    description: 'Fix it.',
                    runbook_url: 'docs/runbooks.md#slow-disk',
                  },
                },
              ],
            },
            { eval_time: '5m', alertname: 'EtcdWalFsyncP99', exp_alerts: [] },
            { eval_time: '10m', alertname: 'EtcdocAbsent', exp_alerts: [] },
          ],
        },
      ]),
    ).toBe('');
  });

  test('take the cause and the first step from the daemon that knows the most, and keep their labels', async () => {
    const labels = {
      check: 'member-down',
      member: 'cp-2',
      severity: 'critical',
      etcdoc_group: 'availability',
      etcdoc_cluster: 'c1',
    };
    const info = (instance: string, text: string) =>
      `etcdoc_notification{check="member-down",member="cp-2",severity="critical",etcdoc_group="availability",etcdoc_cluster="c1",instance="${instance}",summary="${text}",step="fix ${text}"}`;
    const input_series = [
      [info('a', 'down'), '6x4'],
      [info('b', 'unknown flag'), '_ _ 7x2'],
    ].map(([series, values]) => ({ series, values }));
    const says = (eval_time: string, text: string) => {
      const texts = {
        summary: `etcd c1, ${text}`,
        description: `fix ${text}`,
        runbook_url: 'docs/runbooks.md#member-down',
      };
      return { eval_time, alertname: 'EtcdMemberDown', exp_alerts: [{ exp_labels: labels, exp_annotations: texts }] };
    };
    const alert_rule_test = [says('30s', 'down'), says('90s', 'unknown flag')];
    expect(await testRules(own.spec, [{ interval: '30s', input_series, alert_rule_test }])).toBe('');
  });

  test('name the members of its own cluster that no daemon reaches in a quorum alert', async () => {
    const input_series = [
      [
        'etcdoc_notification{check="quorum-margin",severity="warning",member="cluster",cluster="prod",etcdoc_cluster="c1",summary="no margin.",step="Fix it."}',
        '1',
      ],
      ['etcdoc_cluster_name_info{cluster="prod",etcdoc_cluster="c1",instance="a"}', '1'],
      ['etcdoc_cluster_name_info{cluster="prod",etcdoc_cluster="c1",instance="b"}', '1'],
      ['etcdoc_cluster_name_info{cluster="prod",etcdoc_cluster="c2",instance="d"}', '1'],
      ['etcdoc_up{member="events-1",cluster="prod",instance="d"}', '0'],
      ['etcdoc_up{member="cp-2",cluster="prod",instance="a"}', '0'],
      ['etcdoc_up{member="cp-2",cluster="prod",instance="b"}', '1'],
      ['etcdoc_up{member="cp-3",cluster="prod",instance="a"}', '0'],
      ['etcdoc_up{member="cp-1",cluster="test",instance="c"}', '0'],
    ].map(([series, values]) => ({ series, values }));
    const alert = {
      exp_labels: {
        severity: 'warning',
        check: 'quorum-margin',
        member: 'cluster',
        cluster: 'prod',
        etcdoc_cluster: 'c1',
      },
      exp_annotations: {
        summary: 'etcd c1 in prod, no margin. cp-3 is unreachable.',
        description: 'Fix it.',
        runbook_url: `docs/runbooks.md#${getCheckRunbook('quorum-margin')}`,
      },
    };
    const alert_rule_test = [{ eval_time: '1m', alertname: 'EtcdQuorumMargin', exp_alerts: [alert] }];
    expect(await testRules(own.spec, [{ interval: '30s', input_series, alert_rule_test }])).toBe('');
  });

  test('keep clusters, episodes and the outages that metrics-only daemons see apart', async () => {
    const alerts = [
      { etcdoc_cluster: 'c1', instance: 'a' },
      { etcdoc_cluster: 'c1', instance: 'a', etcdoc_episode: '1' },
      { etcdoc_cluster: 'c1', instance: 'b', etcdoc_episode: '2' },
      { etcdoc_cluster: 'c2', instance: 'c' },
    ].map((labels) => ({ ...labels, check: 'no-leader', severity: 'critical', etcdoc_group: 'outage' }));
    const input_series = alerts.map((labels, index) => {
      const matchers = Object.entries({ ...labels, summary: index, step: index }).map(
        ([name, value]) => `${name}="${value}"`,
      );
      return { series: `etcdoc_notification{${matchers.join()}}`, values: '1' };
    });
    const exp_alerts = alerts.map((labels, index) => ({
      exp_labels: labels,
      exp_annotations: {
        summary: `etcd ${labels.etcdoc_cluster}, ${index}`,
        description: `${index}`,
        runbook_url: 'docs/runbooks.md#no-quorum',
      },
    }));
    const alert_rule_test = [{ eval_time: '30s', alertname: 'EtcdNoLeader', exp_alerts }];
    expect(await testRules(own.spec, [{ interval: '30s', input_series, alert_rule_test }])).toBe('');
  });

  test('alert when all daemons are gone, one is gone, one has no data or an output fails', async () => {
    const about = (alertname: string) => {
      const found = ownRules.find(({ alert }) => alert === alertname);
      if (found === undefined) throw new Error(`no alert ${alertname}`);
      return found;
    };
    const fires = (eval_time: string, alertname: string, labels: Record<string, string>) => {
      const { labels: severity, annotations = {} } = about(alertname);
      const filled = (text: string) =>
        text
          .replace(/^\{\{ with query .*\{\{ end \}\}/, 'docs/runbooks.md')
          .replace(/\{\{ \$labels\.(\w+) \}\}/g, (_, label: string) => labels[label] ?? '');
      return {
        eval_time,
        alertname,
        exp_alerts: [
          {
            exp_labels: { ...severity, ...labels },
            exp_annotations: Object.fromEntries(Object.entries(annotations).map(([key, text]) => [key, filled(text)])),
          },
        ],
      };
    };
    const silent = (eval_time: string, alertname: string) => ({ eval_time, alertname, exp_alerts: [] });
    const info = (instance: string, values: string) => [
      { series: `etcdoc_build_info{instance="${instance}",node="n-${instance}",version="0"}`, values },
      { series: `etcdoc_cluster_name_info{instance="${instance}",node="n-${instance}",etcdoc_cluster="c1"}`, values },
    ];
    const tests = [
      {
        name: 'one of two is gone for good',
        interval: '30s',
        input_series: [...info('a', '1x300'), ...info('b', '1x20 stale')],
        alert_rule_test: [
          silent('9m', 'EtcdocGone'),
          silent('20m', 'EtcdocAbsent'),
          fires('25m', 'EtcdocGone', { instance: 'b', node: 'n-b', etcdoc_cluster: 'c1' }),
          silent('2h', 'EtcdocGone'),
        ],
      },
      {
        name: 'all are gone',
        interval: '30s',
        input_series: info('a', '1x20 stale'),
        alert_rule_test: [silent('9m', 'EtcdocAbsent'), fires('20m', 'EtcdocAbsent', {})],
      },
      {
        name: 'one sees nothing, its receiver nothing of it',
        interval: '30s',
        input_series: [
          ...info('a', '1x40'),
          { series: 'etcdoc_status{instance="a",status="stale"}', values: '0x9 1x30' },
          {
            series: 'etcdoc_output_notices_total{instance="a",output="webhook",result="failed"}',
            values: '0x9 1+1x30',
          },
          { series: 'etcdoc_output_notices_total{instance="a",output="webhook",result="sent"}', values: '0+1x40' },
        ],
        alert_rule_test: [
          silent('4m', 'EtcdocSilent'),
          silent('4m', 'EtcdocOutputFails'),
          fires('10m', 'EtcdocSilent', { instance: 'a', status: 'stale', etcdoc_cluster: 'c1' }),
          fires('10m', 'EtcdocOutputFails', { instance: 'a', output: 'webhook', etcdoc_cluster: 'c1' }),
        ],
      },
    ];
    expect(await testRules(own.spec, tests)).toBe('');
    const late = tests.map((one) => ({ ...one, alert_rule_test: [fires('1m', 'EtcdocAbsent', {})] }));
    expect(await testRules(own.spec, late)).toContain('FAILED');
  });
});

describe('the runbook link', () => {
  const page = (host: string, values: string, source = 'daemon') => ({
    series: `etcdoc_runbook_info{url="http://${host}/runbooks",source="${source}",instance="${host}"}`,
    values,
  });
  /** Drops the other annotations, because promtool compares all of them. */
  const keepLinks = ({ spec }: RuleObject) => ({
    groups: spec.groups.map((group) => ({
      ...group,
      rules: group.rules.map((rule) => ({ ...rule, annotations: { runbook_url: rule.annotations?.runbook_url } })),
    })),
  });
  const linksTo = (runbook_url: string, eval_time: string, alertname: string, exp_labels: object) => ({
    eval_time,
    alertname,
    exp_alerts: [{ exp_labels, exp_annotations: { runbook_url } }],
  });

  test('moves to a running daemon, and outlives all daemons only if it was configured', async () => {
    const down = { severity: 'critical', check: 'member-down', member: 'cp-1' };
    const absent = { severity: 'critical', namespace: 'kube-system' };
    const tests = [
      {
        interval: '30s',
        input_series: [
          page('b', '1x60 stale'),
          page('a', '1x10 stale'),
          { series: 'etcdoc_build_info{instance="a"}', values: '1x10 stale' },
          { series: 'etcdoc_cluster_name_info{instance="a"}', values: '1x10 stale' },
          { series: 'etcdoc_build_info{instance="b"}', values: '1x60 stale' },
          { series: 'etcdoc_notification{check="member-down",severity="critical",member="cp-1"}', values: '1x60' },
        ],
        alert_rule_test: [
          linksTo('http://a/runbooks#member-down', '2m', 'EtcdMemberDown', down),
          linksTo('http://b/runbooks#member-down', '6m', 'EtcdMemberDown', down),
          linksTo('http://b/runbooks#etcdoc-itself', '20m', 'EtcdocGone', { severity: 'warning', instance: 'a' }),
          linksTo('docs/runbooks.md#etcdoc-itself', '40m', 'EtcdocAbsent', absent),
        ],
      },
      {
        interval: '30s',
        input_series: [page('wiki', '1x10 stale', 'setting')],
        alert_rule_test: [linksTo('http://wiki/runbooks#etcdoc-itself', '40m', 'EtcdocAbsent', absent)],
      },
    ];
    expect(await testRules(keepLinks(own), tests)).toBe('');
  });

  test.each([
    ['mixin', 'etcdNoLeader'],
    ['platform9', 'EtcdNoLeader'],
  ])('of the %s rules works with and without a daemon', async (id, alertname) => {
    const labels = { severity: 'critical', job: 'etcd' };
    const tests = [
      {
        interval: '30s',
        input_series: [page('a', '1x20 stale'), { series: 'etcd_server_has_leader{job="etcd"}', values: '0x40' }],
        alert_rule_test: [
          linksTo('http://a/runbooks#no-quorum', '8m', alertname, labels),
          linksTo('docs/runbooks.md#no-quorum', '15m', alertname, labels),
        ],
      },
    ];
    expect(await testRules(keepLinks(readRuleObject(`prometheusrule-${id}`)), tests)).toBe('');
  });
});

function readServiceMonitor() {
  return getOnlyObject<z.infer<(typeof operatorSchemas)['ServiceMonitor']>>(
    parseObjects(readText('manifests/monitoring/servicemonitor.yaml')),
    'ServiceMonitor',
  );
}
