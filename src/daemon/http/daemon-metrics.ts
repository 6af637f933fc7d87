import type { CheckId } from '../../model/basics/check-id.ts';
import { checksWith } from '../../model/checks/own-limits.ts';
import { errorKinds } from '../../model/sample/sample.ts';
import { metricOfCheck } from '../../report/metric-of-check.ts';
import { counter, type Family, gaugeFamily, moment, one, states } from '../../report/metrics/exposition-family.ts';
import { subjectLabels } from '../../report/metrics/exposition-view.ts';
import { countedAs, type DaemonState, statusOf } from '../state/daemon-state.ts';
import type { Traffic } from './traffic.ts';

/** An alert of severity info is never reported, and so not counted. */
const alertSeverities = ['warning', 'critical'] as const;

type OwnParts = { readonly version: string; readonly traffic: Traffic; readonly process: readonly Family[] };

/** The metrics of the daemon itself: its alerts, loop, outputs, listener and process. */
export function daemonFamilies(daemonState: DaemonState, own: OwnParts): readonly Family[] {
  return [
    gaugeFamily('etcdoc_build_info', 'Version of the running etcdoc; always 1.', [
      [{ version: own.version, node_version: process.version }, 1],
    ]),
    gaugeFamily(
      'etcdoc_status',
      'The cluster status that /health reports.',
      states('status', ['initializing', 'healthy', 'unhealthy', 'unknown', 'stale'], statusOf(daemonState)),
    ),
    ...alertFamilies(daemonState),
    ...loopFamilies(daemonState),
    ...outputFamilies(daemonState),
    ...trafficFamilies(own.traffic),
    ...own.process,
    ...formerFamilies(daemonState),
  ];
}

function alertFamilies({ firing, totals, view }: DaemonState): readonly Family[] {
  return [
    gaugeFamily(
      'etcdoc_alert_active',
      'Firing alerts. Resolved alerts have no series.',
      firing.map(({ alert, severity }) => [{ check: alert.check, severity, ...subjectLabels(alert) }, 1]),
    ),
    counter(
      'etcdoc_alerts_total',
      'Alerts raised, not counting repeats.',
      // Every series begins with 0, so that the first alert is an increase too.
      checkIdsOf(view).flatMap((check) =>
        alertSeverities.map(
          (severity) => [{ check, severity }, totals.alerts.get(countedAs(check, severity)) ?? 0] as const,
        ),
      ),
    ),
  ];
}

const checkIdsOf = (view: DaemonState['view']): readonly CheckId[] => checksWith(view?.bounds).map(({ id }) => id);

function loopFamilies(daemonState: DaemonState): readonly Family[] {
  const { sample, intervalSeconds, totals } = daemonState;
  return [
    one('etcdoc_interval_seconds', 'Time between samples.', intervalSeconds),
    counter('etcdoc_samples_total', 'Samples taken.', [[{}, totals.samples]]),
    moment('etcdoc_last_sample_timestamp_seconds', 'When the last sample was taken, successful or not.', sample?.at),
    one(
      'etcdoc_silent_seconds',
      'Time since the last sample, or since startup before the first one.',
      daemonState.silentSeconds(),
    ),
    counter(
      'etcdoc_scrape_errors_total',
      'Failed member polls.',
      errorKinds.map((kind) => [{ kind }, totals.scrapeErrors.get(kind) ?? 0]),
    ),
    counter('etcdoc_loop_errors_total', 'Failed steps of the polling loop.', [[{}, totals.loopErrors]]),
    counter(
      'etcdoc_reloads_total',
      'Configuration reloads, by result.',
      Object.entries(totals.reloads).map(([result, count]) => [{ result }, count]),
    ),
  ];
}

function outputFamilies({ totals }: DaemonState): readonly Family[] {
  return [
    counter('etcdoc_lines_dropped_total', 'Alert lines dropped because stdout was blocked.', [
      [{}, totals.linesDropped],
    ]),
    one(
      'etcdoc_lines_stuck_seconds',
      'Time for which stdout has been blocked, because the reader is stuck or the disk is full.',
      totals.linesStuckSeconds,
    ),
    counter(
      'etcdoc_output_notices_total',
      'Notifications by output and result: sent, failed after all retries, or dropped from a full queue.',
      [...totals.outputs].flatMap(([output, counts]) =>
        Object.entries(counts).map(([result, count]) => [{ output, result }, count] as const),
      ),
    ),
  ];
}

function trafficFamilies({ answered, refused, openConnections }: Traffic): readonly Family[] {
  return [
    counter(
      'etcdoc_http_requests_total',
      'HTTP requests served, by page and status.',
      [...answered].map(([key, count]) => {
        const [page = '', code = ''] = key.split(' ');
        return [{ page, code }, count];
      }),
    ),
    counter(
      'etcdoc_http_refused_total',
      'Rejected requests and connections, by reason.',
      [...refused].map(([reason, count]) => [{ reason }, count]),
    ),
    one('etcdoc_http_connections', 'Open connections to this listener.', openConnections),
  ];
}

/** The metrics of the earlier etcdoc, which was written in Go, under the names that existing dashboards use. */
function formerFamilies({ totals, view }: DaemonState): readonly Family[] {
  const raised = (check: CheckId) => alertSeverities.map((one) => totals.alerts.get(countedAs(check, one)) ?? 0);
  const byMetric = Map.groupBy(checkIdsOf(view), metricOfCheck);
  const answeredAt = (view?.members ?? []).flatMap(({ ageSeconds }) =>
    view === undefined || ageSeconds === undefined ? [] : [view.at / 1000 - ageSeconds],
  );
  const scrapeErrors = [...totals.scrapeErrors.values()].reduce((sum, count) => sum + count, 0);
  return [
    counter('etcd_reliability_scrape_errors_total', 'Failed member polls.', [[{}, scrapeErrors]]),
    counter('etcd_reliability_eval_errors_total', 'Failed steps of the polling loop.', [[{}, totals.loopErrors]]),
    counter(
      'etcd_reliability_alerts_dispatched_total',
      'Alerts raised, by metric, or by check if it has no single metric.',
      [...byMetric].map(([metric, checks]) => [{ metric }, checks.flatMap(raised).reduce((sum, one) => sum + one, 0)]),
    ),
    one(
      'etcd_reliability_last_success_timestamp_seconds',
      'When a member last responded.',
      answeredAt.length === 0 ? undefined : Math.max(...answeredAt),
    ),
  ];
}
