/** A Prometheus alerting rule. */
export type AlertingRule = {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations: Readonly<Record<'summary' | 'description' | 'runbook_url', string>>;
};

type RuleGroup = { readonly name: string; readonly interval?: string; readonly rules: readonly AlertingRule[] };

/** Builds the Prometheus Operator's custom resource. */
export function buildPrometheusRule(name: string, groups: readonly RuleGroup[]) {
  return {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    metadata: { name, namespace: 'kube-system', labels: { 'app.kubernetes.io/name': 'etcdoc' } },
    spec: { groups },
  };
}
