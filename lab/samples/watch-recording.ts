import { createAlertGrouper, type GroupedAlert } from '../../src/model/alerts/alert-groups.ts';
import { createNotifier } from '../../src/model/alerts/notifier.ts';
import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import { createMonitor, type Monitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { formatCause } from '../../src/model/view/cause.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { labIgnoredReasons } from '../cluster/ignored-reasons.ts';

/** The window, poll interval and alert delay of each way to run etcdoc. An interval of 0 uses every sample. */
const watchModes = {
  screen: { windowSeconds: 60, everySeconds: 0 },
  check: { windowSeconds: 5, everySeconds: 0 },
  daemon: { windowSeconds: 60, everySeconds: 15, alertDelay: 'outlast-window' as const },
};

export type WatchMode = keyof typeof watchModes;

/** Every view of a replay, and every alert that the notifier reported as firing. */
export type WatchResult = {
  readonly monitor: Monitor;
  readonly views: readonly ClusterView[];
  readonly lines: readonly { readonly at: number; readonly check: string }[];
  /** The start of each primary alert, which Alertmanager would notify. */
  readonly pages: readonly { readonly at: number; readonly alert: GroupedAlert }[];
};

/** Processes recorded samples as the screen, `check` or the daemon would. */
export async function watchSamples(
  samples: AsyncIterable<ClusterSample> | Iterable<ClusterSample>,
  mode: WatchMode,
  thresholds?: Thresholds,
): Promise<WatchResult> {
  const { everySeconds, ...options } = watchModes[mode];
  const monitor = createMonitor({ ...options, thresholds, ignoredReasons: labIgnoredReasons });
  const notifier = createNotifier(300);
  const views: ClusterView[] = [];
  const lines: { at: number; check: string }[] = [];
  const groupAlerts = createAlertGrouper();
  const pages: WatchResult['pages'][number][] = [];
  let primaries: readonly GroupedAlert[] = [];
  let count = 0;
  for await (const sample of samples) {
    const stride = Math.max(1, Math.floor(everySeconds / sample.intervalSeconds));
    count += 1;
    if (count % stride !== 0) continue;
    const view = monitor.push({ ...sample, intervalSeconds: sample.intervalSeconds * stride });
    // Keep only the new events. Otherwise each view would retain the whole event log.
    views.push({ ...view, events: view.events.filter(({ at }) => at === view.at) });
    const reported = notifier.update(view, sample.mono);
    for (const { at, state, alert } of reported) if (state === 'firing') lines.push({ at, check: alert.check });
    const known = primaries.map(({ first }) => first);
    primaries = groupAlerts(notifier.firing, sample.mono).filter(({ isSymptom }) => !isSymptom);
    for (const alert of primaries) if (!known.includes(alert.first)) pages.push({ at: view.at, alert });
  }
  return { monitor, views, lines, pages };
}

/**
 * Lists the findings, causes, events and alert lines above info, each with its time, if `isIncluded` accepts that time.
 */
export function listAboveInfo({ views, lines }: WatchResult, isIncluded: (at: number) => boolean): readonly string[] {
  const messages = views
    .filter(({ at }) => isIncluded(at))
    .flatMap(({ at, findings, causes, events }) => [
      ...[...findings, ...causes.map((cause) => ({ ...cause, text: formatCause(cause) }))]
        .filter(({ severity }) => severity !== 'info')
        .map(({ text }) => `${formatUtcTime(at)} ${text}`),
      ...events
        .filter(({ kind }) => kind === 'WARN' || kind === 'CRIT')
        .map(({ text }) => `${formatUtcTime(at)} event ${text}`),
    ]);
  return [
    ...messages,
    ...lines.filter(({ at }) => isIncluded(at)).map(({ at, check }) => `${formatUtcTime(at)} line ${check}`),
  ];
}

/** Formats a time as HH:MM:SS in UTC. */
export const formatUtcTime = (at: number) => new Date(at).toISOString().slice(11, 19);
