import { toAlertName } from '../../src/daemon/outputs/alertmanager.ts';
import { nonAlertingChecks } from '../../src/model/checks/checks.ts';
import { customThresholdRemedy, findCheck, getCheckRunbook } from '../../src/model/checks/custom-thresholds.ts';
import { type CheckId, checkIds, toThresholdId } from '../../src/model/core/check-id.ts';
import { metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import { getDefaultRuleRemedy } from '../../src/model/rules/rule.ts';
import { type AlertingRule, buildPrometheusRule } from './rule-object.ts';
import { buildRunbookTemplate, lastConfiguredPages } from './runbook-link.ts';

/** Builds one rule per etcdoc check, plus the rules that monitor etcdoc itself. */
export function buildEtcdocRules() {
  return buildPrometheusRule('etcdoc', [
    {
      name: 'etcdoc',
      rules: [...checkIds.filter((id) => !nonAlertingChecks.includes(id)).map(buildCheckRule), thresholdRule],
    },
    { name: 'etcdoc-itself', rules: selfMonitoringRules },
  ]);
}

const subject = 'etcd{{ with $labels.cluster }} in {{ . }}{{ end }}, {{ $labels.member }}';

/** A quorum alert is about the whole cluster, so it looks up the members that no daemon reaches. */
const unreachableMembers =
  '{{ range printf "max by (member) (etcdoc_up{namespace=%q, cluster=%q}) == 0" $labels.namespace $labels.cluster | query | sortByLabel "member" }} {{ .Labels.member }} is unreachable.{{ end }}';

/**
 * Uses the same alert name as the Alertmanager output, and the daemon's severity. There is no `for`, because the daemon
 * has already waited. `max` deduplicates across daemons. It keeps `namespace`, on which the Prometheus Operator matches
 * AlertmanagerConfig routes.
 */
function buildCheckRule(id: CheckId): AlertingRule {
  const metric = metricIds.map((name) => metricRegistry[name]).find(({ check }) => check?.id === id);
  const problem = findCheck(id)?.alertText ?? (metric && `${metric.title} has crossed its threshold`);
  const remedy = findCheck(id)?.alertRemedy ?? getDefaultRuleRemedy(id);
  if (problem === undefined || remedy === undefined)
    throw new Error(`the check ${id} needs an alertText and an alertRemedy`);
  return {
    alert: toAlertName(id),
    expr: `max by (namespace, cluster, check, severity, member, member_id) (etcdoc_alert_active{check="${id}", severity=~"warning|critical"}) > 0`,
    annotations: {
      summary: `${subject}: ${problem}.${id.startsWith('quorum-') ? unreachableMembers : ''}`,
      description: remedy,
      runbook_url: buildRunbookTemplate(getCheckRunbook(id)),
    },
  };
}

/** One rule covers all configured thresholds. The `check` label distinguishes them. */
const thresholdRule: AlertingRule = {
  alert: 'EtcdLimit',
  expr: `max by (namespace, cluster, check, severity, member, member_id) (etcdoc_alert_active{check=~"${toThresholdId('.+')}", severity=~"warning|critical"}) > 0`,
  annotations: {
    summary: `${subject}: a metric crossed your threshold ({{ $labels.check }}).`,
    description: customThresholdRemedy,
    runbook_url: buildRunbookTemplate(getCheckRunbook(toThresholdId('any'))),
  },
};

const selfMonitoringRules: readonly AlertingRule[] = [
  {
    alert: 'EtcdocAbsent',
    expr: 'absent(etcdoc_build_info)',
    for: '5m',
    // absent() has no series to take the namespace from.
    labels: { severity: 'critical', namespace: 'kube-system' },
    annotations: {
      summary: 'No etcdoc instance is being scraped, so etcd is not monitored.',
      description: 'Check the pods of the etcdoc DaemonSet, and that Prometheus lists them as targets.',
      runbook_url: buildRunbookTemplate('etcdoc-itself', lastConfiguredPages),
    },
  },
  {
    alert: 'EtcdocGone',
    expr: 'max by (namespace, cluster, instance, node) (max_over_time(etcdoc_build_info[1h])) unless on (instance) etcdoc_build_info',
    for: '10m',
    labels: { severity: 'warning' },
    annotations: {
      summary: 'etcdoc at {{ $labels.instance }} is no longer being scraped.',
      description: 'Check its pod and node. If the node was removed, this alert resolves within an hour.',
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocSilent',
    expr: 'etcdoc_status{status="stale"} == 1',
    for: '2m',
    labels: { severity: 'critical' },
    annotations: {
      summary: 'etcdoc at {{ $labels.instance }} cannot reach etcd.',
      description: "Check etcd on that host, then the pod's log, which shows why each poll failed.",
      runbook_url: buildRunbookTemplate('etcdoc-cannot-see-the-cluster'),
    },
  },
  {
    alert: 'EtcdocLoopFails',
    expr: 'increase(etcdoc_loop_errors_total[15m]) > 0',
    labels: { severity: 'warning' },
    annotations: {
      summary: 'The polling loop of etcdoc at {{ $labels.instance }} has errors.',
      description: 'This is a problem in etcdoc itself. Its log shows which step failed and why.',
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocReloadFailed',
    expr: 'increase(etcdoc_reloads_total{result="failed"}[15m]) > 0',
    labels: { severity: 'warning' },
    annotations: {
      summary: 'etcdoc at {{ $labels.instance }} failed to reload its configuration.',
      description: "The new configuration is invalid, and the old one stays in use. The pod's log names the line.",
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocOutputFails',
    expr: 'sum without (result) (increase(etcdoc_output_notices_total{result=~"failed|dropped"}[15m])) > 0',
    labels: { severity: 'warning' },
    annotations: {
      summary: 'Alerts from etcdoc at {{ $labels.instance }} are not reaching {{ $labels.output }}.',
      description: "Check that receiver and the network. The pod's log shows why each attempt failed.",
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocLinesDropped',
    expr: 'increase(etcdoc_lines_dropped_total[15m]) > 0 or etcdoc_lines_stuck_seconds > 60',
    labels: { severity: 'warning' },
    annotations: {
      summary: 'Alert lines of etcdoc at {{ $labels.instance }} are delayed or dropped.',
      description: "The reader of the pod's standard output is slow or stuck, or its disk is full.",
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
];
