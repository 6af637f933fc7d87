import type { GroupedAlert } from '../../model/alerts/alert-groups.ts';

/** The labels that the shipped routes and inhibit rules match, both on /metrics and in the Alertmanager output. */
export const toRoutingLabels = ({ first, severity, group, isSymptom }: GroupedAlert) => ({
  check: first.alert.check,
  severity,
  etcdoc_group: group,
  etcdoc_symptom: isSymptom ? 'true' : '',
});
