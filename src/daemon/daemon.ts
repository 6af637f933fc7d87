import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { getMaxPollSeconds } from '../collector/poll/poller.ts';
import { alertMemoryMs } from '../loop/measure-recording.ts';
import { createAlertGrouper, type GroupedAlert } from '../model/alerts/alert-groups.ts';
import { createAlertHolder, type RoutedAlert } from '../model/alerts/alert-hold.ts';
import type { AlertNotification, Notification } from '../model/alerts/notification.ts';
import { createHeartbeatClock, createNotifier, createQuietNotifier } from '../model/alerts/notifier.ts';
import { createMonitor, type Monitor, type MonitorOptions } from '../model/monitor.ts';
import { getAccess, isOutOfReach, isStatusDenied, isUnstarted, seesLeader } from '../model/sample/access.ts';
import type { ClusterSample, ErrorKind } from '../model/sample/sample.ts';
import type { Alert } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';
import { incrementCount } from '../util/collections.ts';
import { formatDuration } from '../util/format.ts';
import type { LineQueue } from './log/line-queue.ts';
import { nameCluster } from './state/cluster-name.ts';
import { type DaemonState, type DaemonTotals, getHealthStatus, toAlertCountKey } from './state/daemon-state.ts';
import { formatRunbookLink, type RunbookPage } from './state/runbook-url.ts';
import type { ServeSettings } from './state/settings.ts';

export type DaemonSettings = ServeSettings &
  Pick<MonitorOptions, 'thresholds' | 'ignoredReasons' | 'distribution' | 'connection'> & {
    readonly commandTimeoutMs: number;
  };

export type DaemonOptions = {
  readonly settings: DaemonSettings;
  readonly node: string;
  readonly findLocalId: (sample: ClusterSample) => string | undefined;
  /** Called after every sample, even without notifications. */
  readonly report: (notifications: readonly Notification[]) => void;
  /** Wall-clock and monotonic time in ms. */
  readonly clock: () => { readonly at: number; readonly mono: number };
  readonly hostUptimeSeconds: () => number;
  readonly lines: Pick<LineQueue, 'dropped' | 'stuckSeconds'>;
  readonly getOutputCounts: () => DaemonState['totals']['outputs'];
};

const historySeconds = 3600;

/** Turns samples into notifications, and maintains the daemon's state and counters. Performs no I/O. */
export type Daemon = {
  readonly state: DaemonState;
  readonly counters: DaemonCounters;
  readonly addSample: (sample: ClusterSample) => ClusterView;
  /** Raises an alert if samples have stopped. Call it on a timer, with the time by which that timer was late. */
  readonly checkStalled: (delayMs: number) => void;
  /** Applies new settings and preserves samples and alerts. Calls must not overlap. */
  readonly reconfigure: (next: DaemonSettings) => Promise<void>;
  /** Call this before the first sample. The URL is known only once the listener has its port. */
  readonly setOwnRunbookUrl: (url: string) => void;
  /** Call this when the connection changes, because it could lead to another cluster. */
  readonly resetLocalId: () => void;
};

export function createDaemon(options: DaemonOptions): Daemon {
  let { settings } = options;
  const { clock } = options;
  const counters = createCounters(options);
  const notifier = createNotifier(settings.repeatSeconds);
  const groupAlerts = createAlertGrouper();
  let grouped: readonly GroupedAlert[] = [];
  const holdAlerts = createAlertHolder();
  let routed: readonly RoutedAlert[] = [];
  let clusterName: string | undefined;
  const collectQuiet = createQuietNotifier();
  const heartbeat = createHeartbeatClock(settings.heartbeatSeconds);
  const isInBootWait = createBootWait(options.hostUptimeSeconds);
  let waitsForEtcd = false;
  const getLocalId = () => state.localId;
  let monitor = buildMonitor(settings, getLocalId);
  let lastMono = clock().mono;
  /** How long this process has waited for the CPU, or was paused, since the last sample. */
  let starvedMs = 0;
  let ownRunbookPage: RunbookPage | undefined;

  const secondsSinceSample = () => (clock().mono - lastMono) / 1000;
  const state: DaemonState & { sample: ClusterSample | undefined; localId: string | undefined } = {
    node: options.node,
    secondsSinceSample,
    totals: counters.totals,
    sample: undefined,
    localId: undefined,
    get intervalSeconds() {
      return settings.intervalSeconds;
    },
    get staleSeconds() {
      const { intervalSeconds, commandTimeoutMs } = settings;
      return Math.max(3 * intervalSeconds, intervalSeconds + getMaxPollSeconds(intervalSeconds, commandTimeoutMs));
    },
    get cluster() {
      // Until etcd has responded, the name is unique to this daemon. Host names alone repeat among clusters.
      return clusterName ?? `${options.node}@${URL.parse(ownRunbookPage?.url ?? '')?.host ?? ''}`;
    },
    get scope() {
      return settings.scope;
    },
    get isWaitingForEtcd() {
      return waitsForEtcd;
    },
    get view() {
      return state.sample && monitor.latest;
    },
    get firing() {
      return notifier.firing.map(addRunbook);
    },
    get grouped() {
      return grouped;
    },
    get routed() {
      return routed;
    },
    get runbookPage(): RunbookPage | undefined {
      return settings.runbookUrl === undefined ? ownRunbookPage : { url: settings.runbookUrl, source: 'setting' };
    },
  };

  function addRunbook(notification: AlertNotification): AlertNotification {
    const page = state.runbookPage;
    return { ...notification, runbook: page && formatRunbookLink(page, notification.alert.check) };
  }

  function report(alerts: readonly AlertNotification[], others: readonly Notification[] = []) {
    counters.countAlerts(alerts);
    const now = clock();
    grouped = groupAlerts(state.firing, now.mono);
    routed = holdAlerts(grouped, state.cluster, now);
    options.report([...alerts.map(addRunbook), ...others]);
  }

  return {
    state,
    counters,
    addSample(sample: ClusterSample) {
      state.sample = sample;
      lastMono = clock().mono;
      starvedMs = 0;
      clusterName = nameCluster(sample, clusterName);
      // A member that is down remains the local member as long as it is in the member list.
      if (!sample.members.some(({ id }) => id === state.localId))
        state.localId = options.findLocalId(sample) ?? state.localId;
      const { localId } = state;
      const view = monitor.push(sample);
      counters.countSample(sample, localId);
      waitsForEtcd = isInBootWait(sample, settings);
      const alertView = waitsForEtcd ? { ...view, alerts: [] } : view;
      const updates = notifier.update(alertView, sample.mono);
      const health = { status: getHealthStatus(state), firing: state.firing.length };
      const bootNote = waitsForEtcd && { summary: formatBootWait(settings) };
      const dueHeartbeat = heartbeat.takeDue(view, sample.mono, { ...health, ...bootNote });
      report(updates, [...collectQuiet(view), ...(dueHeartbeat ? [dueHeartbeat] : [])]);
      return view;
    },
    checkStalled(delayMs: number) {
      starvedMs += delayMs;
      if (secondsSinceSample() - starvedMs / 1000 <= state.staleSeconds) return;
      const { at, mono } = clock();
      report(notifier.raiseSelfAlert(createStaleAlert(at, secondsSinceSample(), state.staleSeconds), at, mono));
    },
    async reconfigure(next: DaemonSettings) {
      const needsNewMonitor = JSON.stringify(toMonitorOptions(next)) !== JSON.stringify(toMonitorOptions(settings));
      settings = next;
      notifier.setRepeatSeconds(next.repeatSeconds);
      heartbeat.setInterval(next.heartbeatSeconds);
      if (!needsNewMonitor) return;
      const rebuilt = buildMonitor(next, getLocalId);
      // The old monitor keeps taking samples and serving pages until the new one has caught up.
      for (const _ of copyHistory(monitor, rebuilt)) await yieldToEventLoop();
      monitor = rebuilt;
    },
    setOwnRunbookUrl(url: string) {
      ownRunbookPage = { url, source: 'daemon' };
    },
    resetLocalId() {
      state.localId = undefined;
      clusterName = undefined;
    },
  };
}

function buildMonitor(settings: DaemonSettings, getLocalId: () => string | undefined) {
  const memberSamples = getHistorySize(settings.intervalSeconds);
  return createMonitor({ ...toMonitorOptions(settings), memberSamples, alertDelay: 'outlast-window', getLocalId });
}

function toMonitorOptions(settings: DaemonSettings) {
  const { windowSeconds, thresholds, ignoredReasons, rules, distribution, connection } = settings;
  return { windowSeconds, thresholds, ignoredReasons, rules, distribution, connection };
}

/** Enough for one hour of a seven-member cluster. Intervals below 4 seconds get less, to bound memory. */
const getHistorySize = (intervalSeconds: number): number =>
  Math.ceil((7 * historySeconds) / Math.max(4, intervalSeconds));

/**
 * Replays the history, so that alerts that also fire under the new settings do not resolve. It yields after each
 * sample, and checks only those that can affect a current alert.
 */
function* copyHistory(old: Monitor, next: ReturnType<typeof createMonitor>): Generator<void, void> {
  const { at = 0, alerts = [] } = old.latest ?? {};
  const firing = alerts.filter(({ severity }) => severity !== 'info');
  const checkedFrom = Math.min(at, ...firing.map(({ raisedAt }) => raisedAt)) - alertMemoryMs;
  for (let number = Math.max(0, old.oldest); number <= old.newest; number += 1) {
    const sample = number < old.oldest ? undefined : old.sampleAt(number);
    if (sample === undefined) continue;
    if (sample.at < checkedFrom && number < old.newest) next.append(sample);
    else next.push(sample);
    yield;
  }
}

/** The totals that `/metrics` exports. */
type DaemonCounters = {
  readonly totals: DaemonTotals;
  readonly countSample: (sample: ClusterSample, localId: string | undefined) => void;
  readonly countAlerts: (notifications: readonly AlertNotification[]) => void;
  readonly countLoopError: () => void;
  readonly countReload: (result: 'ok' | 'failed') => void;
};

function createCounters(sources: Pick<DaemonOptions, 'lines' | 'getOutputCounts'>): DaemonCounters {
  const totals = {
    samples: 0,
    loopErrors: 0,
    scrapeErrors: new Map<ErrorKind, number>(),
    alerts: new Map<string, number>(),
    reloads: { ok: 0, failed: 0 },
    get linesDropped() {
      return sources.lines.dropped();
    },
    get linesStuckSeconds() {
      return sources.lines.stuckSeconds();
    },
    get outputs() {
      return sources.getOutputCounts();
    },
  } satisfies DaemonTotals;
  return {
    totals,
    countSample: (sample: ClusterSample, localId: string | undefined) => {
      totals.samples += 1;
      for (const kind of listErrorKinds(sample, localId)) incrementCount(totals.scrapeErrors, kind);
    },
    countAlerts: (notifications: readonly AlertNotification[]) => {
      for (const { occasion, alert, severity } of notifications)
        if (occasion === 'raised') incrementCount(totals.alerts, toAlertCountKey(alert.check, severity));
    },
    countLoopError: () => {
      totals.loopErrors += 1;
    },
    countReload: (result: 'ok' | 'failed') => {
      totals.reloads[result] += 1;
    },
  };
}

/** Ignores metrics errors of remote members, because some distributions serve metrics only on loopback. */
function listErrorKinds({ members, endpoints }: ClusterSample, localId: string | undefined): readonly ErrorKind[] {
  const memberErrors = members.flatMap((member) => {
    if (isUnstarted(member) || isOutOfReach(member)) return [];
    const { id, statusError, metricsError } = member;
    // A metrics-only member always has a status error, which does not count.
    if (statusError && (getAccess(member) === 'down' || isStatusDenied(member))) return statusError.kind;
    return metricsError && id === localId ? metricsError.kind : [];
  });
  return [...memberErrors, ...endpoints.map(({ error }) => error.kind)];
}

/**
 * After a reboot, the daemon often starts before the local etcd, so only its peers can see that the reboot was planned.
 * The returned function takes each sample and returns whether the daemon is still waiting for etcd.
 */
function createBootWait(hostUptimeSeconds: () => number) {
  let isOver = false;
  return ({ clusterId, members }: ClusterSample, { scope, bootWaitSeconds }: DaemonSettings): boolean => {
    const hasResponded = clusterId !== undefined || members.some(seesLeader);
    isOver ||= hasResponded || scope !== 'local' || hostUptimeSeconds() >= bootWaitSeconds;
    return !isOver;
  };
}

const formatBootWait = ({ bootWaitSeconds }: DaemonSettings): string =>
  `etcd is not responding yet; alerts are held until it does, or until this host has been up for ${formatDuration(bootWaitSeconds)}`;

/** While the polling loop is stalled, no other alert can fire. */
const createStaleAlert = (at: number, seconds: number, thresholdSeconds: number): Alert => {
  const common = { check: 'stale', severity: 'critical', subject: 'cluster', subjectName: 'etcdoc' } as const;
  return {
    ...common,
    key: 'stale loop',
    raisedAt: at - seconds * 1000,
    flaps: 0,
    finding: {
      ...common,
      subjectType: 'cluster',
      value: seconds,
      threshold: thresholdSeconds,
      unit: 'seconds',
      text: `no sample was taken for ${formatDuration(seconds)}: the daemon's polling loop is stalled, so its data is stale`,
      remedy: "Check the daemon's CPU and memory limits. Restart it if the problem persists.",
      source: 'the interval and the deadlines of a poll',
    },
  };
};
