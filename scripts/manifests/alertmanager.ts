type Matcher = readonly [name: string, matchType: '=' | '!=' | '=~', value: string];

type InhibitRule = {
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  readonly equal?: readonly string[];
};

const isFromEtcdoc: Matcher = ['etcdoc_group', '=~', '.+'];
const isPrimary: Matcher = ['etcdoc_symptom', '!=', 'true'];
const isSymptom: Matcher = ['etcdoc_symptom', '=', 'true'];
const isDownOrSlow: Matcher = ['etcdoc_group', '=~', 'availability|performance'];
const isCritical: Matcher = ['severity', '=', 'critical'];
const isWarning: Matcher = ['severity', '=', 'warning'];

/** The labels that tell clusters apart. */
const clusterLabels = ['namespace', 'cluster', 'etcdoc_cluster'];
/** An alert outlasts its problem, and must not inhibit one that began afterwards. */
const episodeLabel = 'etcdoc_episode';

const inhibitRules: readonly InhibitRule[] = [
  // A daemon marks the symptoms of a primary alert that is at least as severe.
  { source: [isFromEtcdoc, isPrimary, isCritical], target: [isSymptom] },
  { source: [isFromEtcdoc, isPrimary], target: [isSymptom, isWarning] },
  // A warning that has become critical keeps firing.
  {
    source: [isFromEtcdoc, isPrimary, isCritical],
    target: [isFromEtcdoc, isWarning],
    equal: [episodeLabel, 'alertname', 'check', 'member'],
  },
  // Each daemon can see other signs of one problem, and in another order.
  {
    source: [isDownOrSlow, isPrimary, isCritical],
    target: [isDownOrSlow, isWarning],
    equal: [episodeLabel, 'etcdoc_group'],
  },
  { source: [['check', '=', 'quorum-lost'], isFromEtcdoc], target: [isDownOrSlow], equal: [episodeLabel] },
  // The database is nearly full just before it is full.
  {
    source: [['check', '=', 'alarm-nospace'], isFromEtcdoc],
    target: [['etcdoc_group', '=', 'database-full']],
    equal: [episodeLabel],
  },
];

/** A complete configuration, whose route and inhibit rules users copy into their own. */
export function buildAlertmanagerFile() {
  const format = (matchers: readonly Matcher[]) => matchers.map(([name, type, value]) => `${name}${type}"${value}"`);
  // The daemon keeps an ended alert for longer than these waits and intervals (`endedAlertSeconds`).
  const outageRoute = {
    matchers: format([['etcdoc_group', '=', 'outage'], isCritical]),
    // The resolution of one outage must not repeat the page for the next.
    group_by: [...clusterLabels, 'check'],
    group_wait: '0s',
    group_interval: '10s',
  };
  // The wait outlasts a scrape interval, in which a lost quorum can inhibit the alerts of its members.
  const criticalRoute = { matchers: format([isCritical]), group_wait: '12s', group_interval: '30s' };
  // Each daemon can blame another member or figure for a slow cluster, so that group is updated less often.
  const slowRoute = { matchers: format([['etcdoc_group', '=', 'performance']]), group_interval: '15m' };
  const route = {
    matchers: format([isFromEtcdoc]),
    // A new alert waits for its group's next interval, so a critical one must not share a group with warnings.
    group_by: [...clusterLabels, 'etcdoc_group', 'severity'],
    group_wait: '40s',
    group_interval: '5m',
    routes: [{ matchers: format([isSymptom]), receiver: 'null' }, outageRoute, slowRoute, criticalRoute],
  };
  const selfMonitoringRoute = {
    matchers: format([['alertname', '=~', 'Etcdoc.+']]),
    group_by: [...clusterLabels, 'alertname'],
  };
  return {
    route: { receiver: 'default', routes: [route, selfMonitoringRoute] },
    inhibit_rules: inhibitRules.map(({ source, target, equal = [] }) => ({
      source_matchers: format(source),
      target_matchers: format(target),
      equal: [...clusterLabels, ...equal],
    })),
    receivers: [{ name: 'null' }, { name: 'default' }],
  };
}

/** The Prometheus Operator's resource. It has no route, because a route needs the user's receiver. */
export function buildAlertmanagerConfig() {
  const format = (matchers: readonly Matcher[]) =>
    matchers.map(([name, matchType, value]) => ({ name, matchType, value }));
  return {
    apiVersion: 'monitoring.coreos.com/v1alpha1',
    kind: 'AlertmanagerConfig',
    metadata: { name: 'etcdoc', namespace: 'kube-system', labels: { 'app.kubernetes.io/name': 'etcdoc' } },
    spec: {
      inhibitRules: inhibitRules.map(({ source, target, equal = [] }) => ({
        sourceMatch: format(source),
        targetMatch: format(target),
        equal: [...clusterLabels, ...equal],
      })),
    },
  };
}
