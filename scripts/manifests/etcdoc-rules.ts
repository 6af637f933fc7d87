import { toAlertName } from '../../src/daemon/outputs/alertmanager.ts';
import { describeCheckAlert } from '../../src/model/alerts/alert-text.ts';
import { nonAlertingChecks } from '../../src/model/checks/checks.ts';
import { getCheckRunbook } from '../../src/model/checks/custom-thresholds.ts';
import { type CheckId, checkIds, toThresholdId } from '../../src/model/core/check-id.ts';
import { type AlertingRule, buildPrometheusRule } from './rule-object.ts';
import { buildRunbookTemplate, lastConfiguredPages } from './runbook-link.ts';

/** Builds one rule per etcdoc check, plus the rules that monitor etcdoc itself. */
export function buildEtcdocRules() {
  return buildPrometheusRule('etcdoc', [
    {
      name: 'etcdoc',
      // Prometheus's default would add up to a minute to each page. These rules only select a few series.
      interval: '5s',
      rules: [...checkIds.filter((id) => !nonAlertingChecks.includes(id)).map(buildCheckRule), buildThresholdRule()],
    },
    { name: 'etcdoc-itself', rules: selfMonitoringRules },
  ]);
}

/** A quorum alert is about the whole cluster, so it looks up the members that no daemon reaches. */
const unreachableMembers =
  '{{ range printf "max by (member) (etcdoc_up and on (namespace, cluster, job, instance) etcdoc_cluster_name_info{namespace=%q, cluster=%q, etcdoc_cluster=%q}) == 0" $labels.namespace $labels.cluster $labels.etcdoc_cluster | query | sortByLabel "member" }} {{ .Labels.member }} is unreachable.{{ end }}';

/** Uses the same alert name as the Alertmanager output. There is no `for`, because the daemon has already waited. */
function buildCheckRule(id: CheckId): AlertingRule {
  return {
    alert: toAlertName(id),
    expr: id === 'no-leader' ? selectNoLeaderAlerts() : selectAlerts(`check="${id}"`),
    annotations: buildAnnotations(id, id.startsWith('quorum-') ? unreachableMembers : ''),
  };
}

/** One rule covers all configured thresholds. The `check` label distinguishes them. */
const buildThresholdRule = (): AlertingRule => ({
  alert: 'EtcdLimit',
  expr: selectAlerts(`check=~"${toThresholdId('.+')}"`),
  annotations: buildAnnotations(toThresholdId('any'), ' The check is {{ $labels.check }}.'),
});

/** `max` merges the daemons. It keeps `namespace`, on which the Prometheus Operator matches AlertmanagerConfig routes. */
const selectAlerts = (matcher: string, extraLabels = ''): string =>
  `max by (namespace, cluster, etcdoc_cluster, check, severity, member, member_id, etcdoc_group, etcdoc_symptom, etcdoc_episode${extraLabels}) (etcdoc_notification{${matcher}, severity=~"warning|critical"}) > 0`;

/** Daemons without a member list can each see another outage, and the ended one must not hide the next. */
const selectNoLeaderAlerts = (): string =>
  [
    selectAlerts('check="no-leader", etcdoc_group!="outage"'),
    selectAlerts('check="no-leader", etcdoc_group="outage"', ', instance'),
  ].join(' or ');

function buildAnnotations(id: CheckId, suffix: string): AlertingRule['annotations'] {
  const { problem, step } = describeCheckAlert(id);
  const summary = lookUpText('summary', `{{ $labels.member }}: ${problem}.`);
  return {
    summary: `etcd {{ $labels.etcdoc_cluster }}{{ with $labels.cluster }} in {{ . }}{{ end }}, ${summary}${suffix}`,
    description: lookUpText('step', step),
    runbook_url: buildRunbookTemplate(getCheckRunbook(id)),
  };
}

/** The cause can change while an alert fires, so it is no label. It comes from the daemon that knows the most. */
function lookUpText(label: 'summary' | 'step', fallback: string): string {
  const names = ['namespace', 'cluster', 'etcdoc_cluster', 'etcdoc_episode', 'check', 'member'];
  const query = `topk(1, etcdoc_notification{${names.map((name) => `${name}=%q`).join(', ')}})`;
  const values = names.map((name) => `$labels.${name}`).join(' ');
  return `{{ with printf "${query}" ${values} | query }}{{ . | first | label "${label}" }}{{ else }}${fallback}{{ end }}`;
}

/** Adds the label `etcdoc_cluster` to an expression about one daemon. */
const addClusterName = (expr: string): string =>
  `(${expr}) * on (namespace, cluster, job, instance) group_left (etcdoc_cluster) etcdoc_cluster_name_info`;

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
    expr: 'max by (namespace, cluster, etcdoc_cluster, instance, node) (max_over_time(etcdoc_cluster_name_info[1h])) unless on (instance) etcdoc_build_info',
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
    // The daemon's own alert, such as EtcdMemberDown, has the cause.
    expr: addClusterName(
      'etcdoc_status{status="stale"} == 1 unless on (instance) etcdoc_alert_grouped{severity="critical"}',
    ),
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
    expr: addClusterName('increase(etcdoc_loop_errors_total[15m]) > 0'),
    labels: { severity: 'warning' },
    annotations: {
      summary: 'The polling loop of etcdoc at {{ $labels.instance }} has errors.',
      description: 'This is a problem in etcdoc itself. Its log shows which step failed and why.',
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocReloadFailed',
    expr: addClusterName('increase(etcdoc_reloads_total{result="failed"}[15m]) > 0'),
    labels: { severity: 'warning' },
    annotations: {
      summary: 'etcdoc at {{ $labels.instance }} failed to reload its configuration.',
      description: "The new configuration is invalid, and the old one stays in use. The pod's log names the line.",
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocOutputFails',
    expr: addClusterName(
      'sum without (result) (increase(etcdoc_output_notices_total{result=~"failed|dropped"}[15m])) > 0',
    ),
    labels: { severity: 'warning' },
    annotations: {
      summary: 'Alerts from etcdoc at {{ $labels.instance }} are not reaching {{ $labels.output }}.',
      description: "Check that receiver and the network. The pod's log shows why each attempt failed.",
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
  {
    alert: 'EtcdocLinesDropped',
    expr: addClusterName('increase(etcdoc_lines_dropped_total[15m]) > 0 or etcdoc_lines_stuck_seconds > 60'),
    labels: { severity: 'warning' },
    annotations: {
      summary: 'Alert lines of etcdoc at {{ $labels.instance }} are delayed or dropped.',
      description: "The reader of the pod's standard output is slow or stuck, or its disk is full.",
      runbook_url: buildRunbookTemplate('etcdoc-itself'),
    },
  },
];
