import type { GroupedAlert } from '../../model/alerts/alert-groups.ts';
import { formatEndNote, type RoutedAlert } from '../../model/alerts/alert-hold.ts';
import { describePublicAlert } from '../../model/alerts/alert-text.ts';
import { listChecks } from '../../model/checks/custom-thresholds.ts';
import type { CheckId } from '../../model/core/check-id.ts';
import { errorKinds } from '../../model/sample/field-values.ts';
import type { Confidence } from '../../model/view/cause.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { getCheckMetric } from '../../report/check-metric.ts';
import { writeExposition } from '../../report/metrics/exposition.ts';
import type { ExpositionFormat } from '../../report/metrics/exposition-format.ts';
import {
  counterFamily,
  type ExportedFamily,
  gaugeFamily,
  scalarGauge,
  timestampGauge,
  toStateSeries,
} from '../../report/metrics/metric-family.ts';
import { buildViewFamilies, toSubjectLabels } from '../../report/metrics/view-families.ts';
import { kernelFs } from '../../system/guarded-fs/deferred-fs.ts';
import { repeatEvery } from '../../system/repeat.ts';
import { sum } from '../../util/math.ts';
import { toGroupLabels, toRoutingLabels } from '../state/alert-labels.ts';
import { type DaemonState, getHealthStatus, isLoopStalled, toAlertCountKey } from '../state/daemon-state.ts';
import type { HttpTraffic } from './traffic.ts';

/** The cache expires even without a new sample, so that the page can show a stalled loop. */
const cacheTtlMs = 1000;

type CachedPage = { readonly at: number; readonly view: ClusterView | undefined; readonly text: Promise<Buffer> };

type RuntimeInfo = {
  readonly version: string;
  readonly traffic: HttpTraffic;
  readonly process: readonly ExportedFamily[];
};

const healthStatuses = ['initializing', 'healthy', 'unhealthy', 'unknown', 'stale'] as const;
/** Info alerts are never reported, so they are not counted. */
const alertSeverities = ['warning', 'critical'] as const;

/** Renders /metrics at most once per sample, and at most once a second between samples. */
export function createMetricsPage(daemonState: DaemonState, { version, traffic }: Omit<RuntimeInfo, 'process'>) {
  const processMetrics = watchProcess();
  const cache = new Map<ExpositionFormat, CachedPage>();

  function collectFamilies(): ExportedFamily[] {
    const { view } = daemonState;
    return [
      ...collectDaemonMetrics(daemonState, { version, traffic, process: processMetrics.families() }),
      ...(view ? buildViewFamilies(view, { isStale: isLoopStalled(daemonState) }) : []),
    ];
  }

  return {
    text: (format: ExpositionFormat): Promise<Buffer> => {
      const now = performance.now();
      const { view } = daemonState;
      const cached = cache.get(format);
      if (cached && now - cached.at < cacheTtlMs && cached.view === view) return cached.text;
      const text = writeExposition(collectFamilies(), format).then((content) => Buffer.from(content));
      cache.set(format, { at: now, view, text });
      return text;
    },
    close: processMetrics.close,
  };
}

/** The metrics of the daemon itself: its alerts, loop, outputs, listener and process. */
export function collectDaemonMetrics(daemonState: DaemonState, runtime: RuntimeInfo): readonly ExportedFamily[] {
  const statusSeries = toStateSeries('status', healthStatuses, getHealthStatus(daemonState));
  return [
    gaugeFamily('etcdoc_build_info', 'Version of the running etcdoc; always 1.', [
      [{ version: runtime.version, node_version: process.version }, 1],
    ]),
    gaugeFamily('etcdoc_status', 'The cluster status that /health reports.', statusSeries),
    ...collectAlertMetrics(daemonState),
    ...collectLoopMetrics(daemonState),
    ...collectOutputMetrics(daemonState),
    ...collectHttpMetrics(runtime.traffic),
    ...runtime.process,
    ...collectLegacyMetrics(daemonState),
  ];
}

function collectAlertMetrics(daemonState: DaemonState): readonly ExportedFamily[] {
  const { cluster, firing, grouped, routed, totals, view, runbookPage } = daemonState;
  return [
    gaugeFamily('etcdoc_cluster_name_info', 'The name that alerts give the cluster; always 1.', [
      [{ etcdoc_cluster: cluster }, 1],
    ]),
    gaugeFamily(
      'etcdoc_runbook_info',
      'The runbook page that alerts link to; always 1.',
      runbookPage ? [[runbookPage, 1]] : [],
    ),
    gaugeFamily(
      'etcdoc_alert_active',
      'Firing alerts. Resolved alerts have no series.',
      firing.map(({ alert, severity }) => [{ check: alert.check, severity, ...toSubjectLabels(alert) }, 1]),
    ),
    gaugeFamily(
      'etcdoc_alert_grouped',
      'Firing alerts, with labels that stay the same while the problem lasts.',
      grouped.map((alert) => [{ ...toGroupLabels(alert), ...toSubjectLabels(alert.first.alert) }, 1]),
    ),
    gaugeFamily(
      'etcdoc_alert_info',
      'The cause and the first step of each firing alert. The value is higher if this daemon knows more about it.',
      // The map merges the two entries of a warning that became critical.
      new Map(grouped.map((alert) => [alert.first.alert.key, toAlertInfo(alert)])).values(),
    ),
    gaugeFamily(
      'etcdoc_notification',
      'Firing alerts, and critical ones that ended in the last five minutes. The shipped rules read these.',
      routed.map(toNotificationSeries),
    ),
    counterFamily(
      'etcdoc_alerts_total',
      'Alerts raised, not counting repeats.',
      // Every series starts at 0, so that the first alert shows as an increase.
      listCheckIds(view).flatMap((check) =>
        alertSeverities.map(
          (severity) => [{ check, severity }, totals.alerts.get(toAlertCountKey(check, severity)) ?? 0] as const,
        ),
      ),
    ),
  ];
}

const confidenceScores: Readonly<Record<Confidence, number>> = { low: 2, medium: 4, high: 6 };

function toAlertInfo({ first: { alert }, current }: GroupedAlert) {
  const { cause } = current;
  const score = cause ? confidenceScores[cause.confidence] + Number(cause.hasLocalReason === true) : 1;
  return [{ check: alert.check, ...toSubjectLabels(alert), ...describePublicAlert(current) }, score] as const;
}

/** The rules take the text with the highest value, so a daemon that still sees the problem comes first. */
function toNotificationSeries(alert: RoutedAlert) {
  const [info, score] = toAlertInfo(alert);
  const labels = { ...toRoutingLabels(alert), ...info, summary: `${formatEndNote(alert)}${info.summary}` };
  return [labels, alert.endedAt === undefined ? score : score / 10] as const;
}

const listCheckIds = (view: DaemonState['view']): readonly CheckId[] =>
  listChecks(view?.levelOverrides).map(({ id }) => id);

function collectLoopMetrics(daemonState: DaemonState): readonly ExportedFamily[] {
  const { sample, intervalSeconds, totals } = daemonState;
  return [
    scalarGauge('etcdoc_interval_seconds', 'Time between samples.', intervalSeconds),
    counterFamily('etcdoc_samples_total', 'Samples taken.', [[{}, totals.samples]]),
    timestampGauge(
      'etcdoc_last_sample_timestamp_seconds',
      'When the last sample was taken, successful or not.',
      sample?.at,
    ),
    scalarGauge(
      'etcdoc_silent_seconds',
      'Time since the last sample, or since startup before the first one.',
      daemonState.secondsSinceSample(),
    ),
    counterFamily(
      'etcdoc_scrape_errors_total',
      'Failed member polls.',
      errorKinds.map((kind) => [{ kind }, totals.scrapeErrors.get(kind) ?? 0]),
    ),
    counterFamily('etcdoc_loop_errors_total', 'Failed steps of the polling loop.', [[{}, totals.loopErrors]]),
    counterFamily(
      'etcdoc_reloads_total',
      'Configuration reloads, by result.',
      Object.entries(totals.reloads).map(([result, count]) => [{ result }, count]),
    ),
  ];
}

function collectOutputMetrics({ totals }: DaemonState): readonly ExportedFamily[] {
  return [
    counterFamily('etcdoc_lines_dropped_total', 'Alert lines dropped because stdout was blocked.', [
      [{}, totals.linesDropped],
    ]),
    scalarGauge(
      'etcdoc_lines_stuck_seconds',
      'Time for which stdout has been blocked, because the reader is stuck or the disk is full.',
      totals.linesStuckSeconds,
    ),
    counterFamily(
      'etcdoc_output_notices_total',
      'Notifications by output and result: sent, failed after all retries, or dropped from a full queue.',
      [...totals.outputs].flatMap(([output, counts]) =>
        Object.entries(counts).map(([result, count]) => [{ output, result }, count] as const),
      ),
    ),
  ];
}

function collectHttpMetrics({ responses, rejections, openConnections }: HttpTraffic): readonly ExportedFamily[] {
  return [
    counterFamily(
      'etcdoc_http_requests_total',
      'HTTP requests served, by page and status.',
      [...responses].map(([key, count]) => {
        const [page = '', code = ''] = key.split(' ');
        return [{ page, code }, count];
      }),
    ),
    counterFamily(
      'etcdoc_http_refused_total',
      'Rejected requests and connections, by reason.',
      [...rejections].map(([reason, count]) => [{ reason }, count]),
    ),
    scalarGauge('etcdoc_http_connections', 'Open connections to this listener.', openConnections),
  ];
}

/** The metrics of the Go etcdoc, which existing dashboards use. */
function collectLegacyMetrics({ totals, view }: DaemonState): readonly ExportedFamily[] {
  const listAlertCounts = (check: CheckId) =>
    alertSeverities.map((level) => totals.alerts.get(toAlertCountKey(check, level)) ?? 0);
  const byMetric = Map.groupBy(listCheckIds(view), getCheckMetric);
  const respondedAt = (view?.members ?? []).flatMap(({ ageSeconds }) =>
    view === undefined || ageSeconds === undefined ? [] : [view.at / 1000 - ageSeconds],
  );
  const scrapeErrors = sum([...totals.scrapeErrors.values()]);
  return [
    counterFamily('etcd_reliability_scrape_errors_total', 'Failed member polls.', [[{}, scrapeErrors]]),
    counterFamily('etcd_reliability_eval_errors_total', 'Failed steps of the polling loop.', [[{}, totals.loopErrors]]),
    counterFamily(
      'etcd_reliability_alerts_dispatched_total',
      'Alerts raised, by metric, or by check if it has no single metric.',
      [...byMetric].map(([metric, checks]) => [{ metric }, sum(checks.flatMap(listAlertCounts))]),
    ),
    scalarGauge(
      'etcd_reliability_last_success_timestamp_seconds',
      'When a member last responded.',
      respondedAt.length === 0 ? undefined : Math.max(...respondedAt),
    ),
  ];
}

/** A timer measures the lag, because the frequent wakeups of `monitorEventLoopDelay` cost more than polling. */
const lagIntervalMs = 5000;
const maxLagSamples = 24;

/**
 * Uses the names of the Prometheus client's default metrics, but not their implementation, whose counters start at
 * creation, whose start time is rounded, and whose event loop lag is reset by every scrape.
 */
export function watchProcess() {
  const startedAtSeconds = Date.now() / 1000 - process.uptime();
  const maxFds = readFdLimit();
  const lags: number[] = [];
  const close = repeatEvery(lagIntervalMs, (delayMs) => {
    if (lags.push(delayMs / 1000) > maxLagSamples) lags.shift();
  });
  return {
    families: (): readonly ExportedFamily[] => {
      const { user, system } = process.cpuUsage();
      const { rss, heapUsed, heapTotal, external } = process.memoryUsage();
      const sorted = lags.toSorted((a, b) => a - b);
      const getLag = (quantile: number) => sorted[Math.ceil(quantile * sorted.length) - 1] ?? 0;
      return [
        counterFamily('process_cpu_seconds_total', 'CPU time used by this process.', [[{}, (user + system) / 1e6]]),
        scalarGauge('process_resident_memory_bytes', 'Resident memory of this process.', rss),
        scalarGauge('process_start_time_seconds', 'Start time of this process, in Unix seconds.', startedAtSeconds),
        scalarGauge('process_open_fds', 'Open file descriptors of this process.', countOpenFds()),
        scalarGauge('process_max_fds', 'Limit of open file descriptors.', maxFds),
        scalarGauge('nodejs_heap_size_used_bytes', 'Heap in use.', heapUsed),
        scalarGauge('nodejs_heap_size_total_bytes', 'Heap reserved.', heapTotal),
        scalarGauge('nodejs_external_memory_bytes', 'Memory held outside the heap.', external),
        scalarGauge('nodejs_eventloop_lag_p99_seconds', 'Timer delay over the last two minutes, p99.', getLag(0.99)),
        scalarGauge('nodejs_eventloop_lag_max_seconds', 'Timer delay over the last two minutes, maximum.', getLag(1)),
      ];
    },
    close,
  };
}

function countOpenFds(): number | undefined {
  try {
    // Exclude the descriptor of the directory being read.
    return kernelFs.list('/proc/self/fd').length - 1;
  } catch {
    return undefined;
  }
}

function readFdLimit(): number | undefined {
  try {
    const [, soft] = /^Max open files\s+(\d+)/m.exec(kernelFs.readFile('/proc/self/limits', 1).toString()) ?? [];
    return soft === undefined ? undefined : Number(soft);
  } catch {
    return undefined;
  }
}
