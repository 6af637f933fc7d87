import { describeCheckAlert } from '../../model/alerts/alert-text.ts';
import type { AlertNotification, Heartbeat } from '../../model/alerts/notification.ts';
import { getCheckMetric } from '../../report/check-metric.ts';
import { expositionTypes, negotiateFormat } from '../../report/metrics/exposition-format.ts';
import { formatJson, redactUrls } from '../../text/clean.ts';
import { formatIsoTime } from '../../util/time.ts';
import { formatFiring } from '../log/daemon-log.ts';
import { type DaemonState, getHealthStatus } from '../state/daemon-state.ts';
import { runbooksPath } from '../state/runbook-url.ts';
import { contentTypes, type HttpPage, type PageResponse } from './page.ts';

export const daemonPages: readonly HttpPage[] = [
  {
    path: '/',
    description: 'this page',
    render: async (data, client) => (await import('./index-page.ts')).renderIndexPage(data, client),
  },
  {
    path: '/health',
    description: 'cluster status and firing alerts as JSON; 200 if healthy, 503 otherwise',
    render: ({ daemonState }, { isTrusted }) => {
      const status = getHealthStatus(daemonState);
      const body = renderHealth(status, daemonState, isTrusted);
      return { status: status === 'healthy' ? 200 : 503, type: contentTypes.json, body };
    },
  },
  {
    path: '/livez',
    description: "whether the daemon's polling loop is running, regardless of etcd",
    isPublic: true,
    render: ({ daemonState }) =>
      daemonState.secondsSinceSample() > getDeadlockSeconds(daemonState)
        ? unavailable('the polling loop is stalled\n')
        : ok('ok\n'),
  },
  {
    path: '/readyz',
    description: 'whether a first sample was taken',
    isPublic: true,
    render: ({ daemonState }) => (daemonState.view === undefined ? unavailable('no sample yet\n') : ok('ok\n')),
  },
  {
    path: '/metrics',
    description: 'Prometheus metrics; OpenMetrics on request',
    isLarge: true,
    render: async ({ renderMetrics }, { accept }) => {
      const format = negotiateFormat(accept);
      const headers = { Vary: 'Accept' };
      return { status: 200, type: expositionTypes[format], body: await renderMetrics(format), headers };
    },
  },
  {
    path: '/member',
    description: 'the last raw sample of the local member, for etcdoc top on other hosts',
    isForMembers: true,
    isLarge: true,
    render: ({ memberPage }) => {
      const body = memberPage();
      return body === undefined
        ? unavailable('no sample of a local member yet\n')
        : { status: 200, type: contentTypes.json, body };
    },
  },
  {
    path: runbooksPath,
    description: 'what to do about each alert',
    isPublic: true,
    render: async () => (await import('./runbooks-page.ts')).runbooksResponse,
  },
];

const ok = (body: string): PageResponse => ({ status: 200, type: contentTypes.plain, body });
const unavailable = (body: string): PageResponse => ({ status: 503, type: contentTypes.plain, body });

/** After this long without a sample, only a restart helps. Even with etcd down, timeouts bound each poll. */
function getDeadlockSeconds({ intervalSeconds }: DaemonState): number {
  return Math.max(60, 5 * intervalSeconds);
}

function renderHealth(status: Heartbeat['status'], { sample, firing }: DaemonState, isTrusted: boolean): string {
  const body = {
    status,
    last_check: sample === undefined ? null : formatIsoTime(sample.at),
    alerts: firing.map((notification) => toHealthAlert(notification, isTrusted)),
  };
  return redactUrls(formatJson(body));
}

function toHealthAlert(notification: AlertNotification, isTrusted: boolean) {
  const { alert, severity, cause, runbook } = notification;
  return {
    check: alert.check,
    metric: getCheckMetric(alert.check),
    message: isTrusted ? formatFiring(notification) : describeCheckAlert(alert.check).problem,
    value: alert.finding.value ?? null,
    threshold: alert.finding.threshold ?? null,
    severity,
    member: alert.subjectName,
    since: formatIsoTime(alert.raisedAt),
    ...(cause && { cause: cause.cause }),
    runbook,
  };
}
