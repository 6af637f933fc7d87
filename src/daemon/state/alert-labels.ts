import type { GroupedAlert } from '../../model/alerts/alert-groups.ts';
import type { RoutedAlert } from '../../model/alerts/alert-hold.ts';

export const toGroupLabels = ({ first, severity, group, isSymptom }: GroupedAlert) => ({
  check: first.alert.check,
  severity,
  etcdoc_group: group,
  etcdoc_symptom: isSymptom ? 'true' : '',
});

/** The labels that the shipped routes and inhibit rules match, both on /metrics and in the Alertmanager output. */
export const toRoutingLabels = (alert: RoutedAlert) => ({
  ...toGroupLabels(alert),
  // Users set `cluster` themselves, often to a Kubernetes cluster, which can have two etcd clusters.
  etcdoc_cluster: alert.cluster,
  etcdoc_episode: alert.episode === 0 ? '' : String(alert.episode),
});
