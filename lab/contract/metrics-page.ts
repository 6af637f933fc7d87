import { type Contract, sortUnique } from './contract.ts';

/** Metrics that always export one series for each possible label value. Those values are part of the contract. */
const enumMetrics = [
  'etcd_reliability_alerts_dispatched_total',
  'etcdoc_alerts_total',
  'etcdoc_freshness',
  'etcdoc_http_refused_total',
  'etcdoc_member_access',
  'etcdoc_member_level',
  'etcdoc_quorum_state',
  'etcdoc_reloads_total',
  'etcdoc_status',
  'etcdoc_verdict',
];

/** Labels whose values come from the cluster, not from the program. */
const identityLabels = ['member', 'member_id'];

/** Lists the metrics of a page with their types and labels. */
export function listMetrics(page: string): Contract {
  const types = [...page.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name, type]) => `${name} is a ${type}`);
  const series = [...page.matchAll(/^(\w+)(?:\{(.*)\})? \S+/gm)].map(([, name = '', labels = '']) => ({
    name,
    labels: [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, label = '', value = '']) => ({ label, value })),
  }));
  return {
    types: sortUnique(types),
    series: sortUnique(series.map(({ name, labels }) => `${name}{${labels.map(({ label }) => label).join(',')}}`)),
    words: sortUnique(
      series
        .filter(({ name }) => enumMetrics.includes(name))
        .map(({ name, labels }) => {
          const words = labels.filter(({ label }) => !identityLabels.includes(label));
          return `${name}{${words.map(({ label, value }) => `${label}="${value}"`).join(',')}}`;
        }),
    ),
  };
}
