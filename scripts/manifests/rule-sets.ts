import { getCheckRunbook } from '../../src/model/checks/custom-thresholds.ts';
import { describeRuleValue, getRuleRemedy, type Rule, type RuleSet } from '../../src/model/rules/rule.ts';
import type { Unit } from '../../src/util/format.ts';
import { formatPromDuration, toPromql } from './promql.ts';
import { type AlertingRule, buildPrometheusRule } from './rule-object.ts';
import { buildRunbookTemplate } from './runbook-link.ts';

/** Converts a third-party rule set for a Prometheus that scrapes etcd directly. */
export function buildRuleSetManifest({ id, rules }: RuleSet) {
  return buildPrometheusRule(`etcd-${id}`, [{ name: `etcd-${id}`, rules: rules.map(toAlertingRule) }]);
}

function toAlertingRule(rule: Rule): AlertingRule {
  const { title, unit } = describeRuleValue(rule);
  return {
    alert: rule.alert.replaceAll(' ', ''),
    expr: toPromql(rule.expr, getJobMatchers),
    ...(rule.forSeconds > 0 && { for: formatPromDuration(rule.forSeconds) }),
    labels: { severity: rule.severity },
    annotations: {
      summary: `etcd: ${title} {{ $value | ${humanizeFunctions[unit]} }}{{ with $labels.instance }} on {{ . }}{{ end }}.`,
      description: getRuleRemedy(rule),
      runbook_url: buildRunbookTemplate(rule.runbook ?? getCheckRunbook(rule.check)),
    },
  };
}

/** Selects etcd targets as the etcd mixin does, and the backup job as Platform9 does. */
function getJobMatchers(name: string): readonly string[] {
  return name === 'kube_job_status_failed' ? ['job_name=~"etcd-backup.*"'] : ['job=~".*etcd.*"'];
}

const humanizeFunctions: Readonly<Record<Unit, string>> = {
  seconds: 'humanizeDuration',
  bytes: 'humanize1024',
  bytesPerSecond: 'humanize1024',
  ratio: 'humanizePercentage',
  perSecond: 'humanize',
  count: 'humanize',
  entries: 'humanize',
  cores: 'humanize',
};
