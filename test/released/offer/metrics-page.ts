import { asSet, type Offered } from './offered.ts';

/** Metrics with a series for each word that a label may have, from the first page on: the words are offered, too. */
const withEveryWord = [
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

/** Labels that say what a series is about, and no word of the program. */
const aboutWhat = ['member', 'member_id'];

/** The metrics of a page with their types and labels. */
export function metricsOn(page: string): Offered {
  const types = [...page.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name, type]) => `${name} is a ${type}`);
  const series = [...page.matchAll(/^(\w+)(?:\{(.*)\})? \S+/gm)].map(([, name = '', labels = '']) => ({
    name,
    labels: [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, label = '', value = '']) => ({ label, value })),
  }));
  return {
    types: asSet(types),
    series: asSet(series.map(({ name, labels }) => `${name}{${labels.map(({ label }) => label).join(',')}}`)),
    words: asSet(
      series
        .filter(({ name }) => withEveryWord.includes(name))
        .map(({ name, labels }) => {
          const words = labels.filter(({ label }) => !aboutWhat.includes(label));
          return `${name}{${words.map(({ label, value }) => `${label}="${value}"`).join(',')}}`;
        }),
    ),
  };
}
