import type { AlertNotice, Heartbeat } from '../../model/alerts/notice.ts';
import { metricOfCheck } from '../../report/metric-of-check.ts';
import { expositionTypes, wantedFormat } from '../../report/metrics/exposition-format.ts';
import { clean, jsonText, withoutSecrets } from '../../text/clean.ts';
import { firingText } from '../log/alert-line.ts';
import { type DaemonState, statusOf } from '../state/daemon-state.ts';
import { type Answer, contentTypes, type HttpPage, memberHeader, type PageData, silentHeader } from './page.ts';

/** ★ Everything the daemon answers over HTTP. */
export const pages: readonly HttpPage[] = [
  {
    path: '/',
    about: 'this page',
    answer: (data) => ({ status: 200, type: contentTypes.html, body: indexPage(data) }),
  },
  {
    path: '/health',
    about: 'cluster status and firing alerts as JSON; 200 if healthy, 503 otherwise',
    answer: ({ daemonState }) => {
      const status = statusOf(daemonState);
      const body = healthJson(status, daemonState);
      return { status: status === 'healthy' ? 200 : 503, type: contentTypes.json, body };
    },
  },
  {
    path: '/livez',
    about: "whether the daemon's polling loop is running, regardless of etcd",
    open: true,
    answer: ({ daemonState }) =>
      daemonState.silentSeconds() > deadlockSeconds(daemonState)
        ? unavailable('the polling loop is stalled\n')
        : { ...ok('ok\n'), headers: { ...memberOf(daemonState), ...silenceOf(daemonState) } },
  },
  {
    path: '/readyz',
    about: 'whether a first sample was taken',
    open: true,
    answer: ({ daemonState }) => (daemonState.view === undefined ? unavailable('no sample yet\n') : ok('ok\n')),
  },
  {
    path: '/metrics',
    about: 'Prometheus metrics; OpenMetrics on request',
    large: true,
    answer: async ({ exposition }, accept) => {
      const format = wantedFormat(accept);
      const headers = { Vary: 'Accept' };
      return { status: 200, type: expositionTypes[format], body: await exposition(format), headers };
    },
  },
  {
    path: '/member',
    about: 'the last raw sample of the local member, for etcdoc top on other hosts',
    large: true,
    answer: ({ memberPage }) => {
      const body = memberPage();
      return body === undefined
        ? unavailable('no sample of a local member yet\n')
        : { status: 200, type: contentTypes.json, body };
    },
  },
];

const ok = (body: string): Answer => ({ status: 200, type: contentTypes.plain, body });
const unavailable = (body: string): Answer => ({ status: 503, type: contentTypes.plain, body });

/** Anything but a member id would be foreign text, which must not get into a header. */
function memberOf({ localId = '' }: DaemonState): Answer['headers'] {
  return /^[0-9a-f]{1,16}$/.test(localId) ? { [memberHeader]: localId } : undefined;
}

/** A disk may be full, or the reader of stdout busy, for a shorter time. */
const silentAfterSeconds = 10;

function silenceOf({ totals }: DaemonState): Answer['headers'] {
  return totals.linesStuckSeconds > silentAfterSeconds ? { [silentHeader]: 'true' } : undefined;
}

/** Seconds without a sample after which only a restart helps: even with etcd down a sample takes no longer than its time-outs. */
function deadlockSeconds({ intervalSeconds }: DaemonState): number {
  return Math.max(60, 5 * intervalSeconds);
}

const mostMembers = 32;

/** The page at `/`: what this daemon watches, and links to the other pages. It loads nothing and has no script or style. */
function indexPage({ daemonState, version, pages }: PageData): string {
  const { view, scope, node, intervalSeconds } = daemonState;
  const members = (view?.members ?? []).slice(0, mostMembers);
  const watched =
    view === undefined
      ? 'waiting for the first sample'
      : `cluster ${view.clusterId ?? '(unknown id)'}, ${members.map(({ label }) => label).join(', ') || 'no member found'}`;
  const scopeText = scope === 'local' ? 'the member on this host' : 'the whole cluster';
  return `<!DOCTYPE html>
<html lang="en">
<head><meta charset="utf-8"><title>etcdoc</title></head>
<body>
<h1>etcdoc ${safe(version)}</h1>
<p>On ${safe(node)}, watching ${scopeText} every ${intervalSeconds} s: ${safe(watched)}.</p>
<ul>
${pages.map(({ path, about }) => `<li><a href="${path}">${path}</a>: ${about}</li>`).join('\n')}
</ul>
</body>
</html>
`;
}

function safe(text: string): string {
  return withoutSecrets(clean(text.slice(0, 4000)))
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&#39;');
}

/** The body of /health, one JSON object on one line. */
function healthJson(status: Heartbeat['status'], { sample, firing }: DaemonState): string {
  const body = {
    status,
    last_check: sample === undefined ? null : new Date(sample.at).toISOString(),
    alerts: firing.map(alertOf),
  };
  return withoutSecrets(jsonText(body));
}

function alertOf(notice: AlertNotice) {
  const { alert, severity, cause } = notice;
  return {
    check: alert.check,
    metric: metricOfCheck(alert.check),
    message: firingText(notice),
    severity,
    member: alert.subjectName,
    since: new Date(alert.raisedAt).toISOString(),
    ...(cause && { cause: cause.cause }),
  };
}
