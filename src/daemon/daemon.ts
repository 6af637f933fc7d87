import { createHeartbeatClock } from '../model/alerts/heartbeat.ts';
import type { Notice } from '../model/alerts/notice.ts';
import { createNotices, type NewNotices } from '../model/alerts/notices.ts';
import { createQuietNotices } from '../model/alerts/quiet-notices.ts';
import { createMonitor, type Monitor, type MonitorOptions } from '../model/monitor.ts';
import type { ClusterSample } from '../model/sample/sample.ts';
import { bootWaitText, createBootWait } from './boot-wait.ts';
import { createCounters } from './counters.ts';
import { staleLoop } from './daemon-alerts.ts';
import type { LineQueue } from './log/line-queue.ts';
import type { PeerLiveness } from './peers/peer-liveness.ts';
import { reportedHere } from './peers/reporting-daemon.ts';
import { type DaemonState, silentTooLong, staleSeconds, statusOf } from './state/daemon-state.ts';
import type { ServeSettings } from './state/settings.ts';

export type DaemonSettings = Pick<
  ServeSettings,
  'scope' | 'intervalSeconds' | 'windowSeconds' | 'repeatSeconds' | 'heartbeatSeconds' | 'bootWaitSeconds' | 'rules'
> &
  Pick<MonitorOptions, 'thresholds' | 'distribution' | 'reach'>;

export type DaemonOptions = {
  readonly settings: DaemonSettings;
  readonly node: string;
  readonly localIdOf: (sample: ClusterSample) => string | undefined;
  readonly peers: Pick<PeerLiveness, 'ask' | 'answers'> | undefined;
  readonly report: (notices: readonly Notice[]) => void;
  /** Wall and monotonic ms. */
  readonly clock: () => { readonly at: number; readonly mono: number };
  readonly hostUptimeSeconds: () => number;
  readonly lines: Pick<LineQueue, 'dropped' | 'stuckSeconds'>;
  readonly outputs: () => DaemonState['totals']['outputs'];
};

const historySeconds = 3600;

/** Turns samples into notices, and keeps the daemon's state and counters. It uses no network, file or stream. */
export function createDaemon(options: DaemonOptions) {
  let { settings } = options;
  const { clock, peers } = options;
  const counters = createCounters(options);
  const notices = createNotices(settings.repeatSeconds);
  const quietNotices = createQuietNotices();
  const heartbeat = createHeartbeatClock(settings.heartbeatSeconds);
  const bootWait = createBootWait(options.hostUptimeSeconds);
  let waitsForEtcd = false;
  let monitor = monitorOf(settings, () => state.localId);
  let lastMono = clock().mono;

  const silentSeconds = () => (clock().mono - lastMono) / 1000;
  const state: DaemonState & { sample: ClusterSample | undefined; localId: string | undefined } = {
    node: options.node,
    silentSeconds,
    totals: counters.totals,
    sample: undefined,
    localId: undefined,
    get intervalSeconds() {
      return settings.intervalSeconds;
    },
    get scope() {
      return settings.scope;
    },
    get waitsForEtcd() {
      return waitsForEtcd;
    },
    get view() {
      return state.sample && monitor.latest;
    },
    get firing() {
      return notices.firing;
    },
  };

  function report({ changes, reported }: NewNotices, others: readonly Notice[] = []) {
    counters.alerts(changes);
    const all = [...reported, ...others];
    if (all.length > 0) options.report(all);
  }

  return {
    state: state as DaemonState,
    counters,
    take(taken: ClusterSample) {
      state.sample = taken;
      lastMono = clock().mono;
      // A local member that is down answers nowhere, but stays the local one while the member list has it.
      if (!taken.members.some(({ id }) => id === state.localId))
        state.localId = options.localIdOf(taken) ?? state.localId;
      const { localId } = state;
      const view = monitor.push(taken);
      counters.sample(taken, localId);
      if (settings.scope === 'local' && localId !== undefined) peers?.ask(view, localId);
      const daemonAnswers = peers?.answers ?? (() => undefined);
      const isOurs = reportedHere(view, { scope: settings.scope, localId, daemonAnswers });
      waitsForEtcd = bootWait(taken, settings);
      const judged = waitsForEtcd ? { ...view, alerts: [] } : view;
      const news = notices.update(judged, taken.mono, isOurs);
      const now = { status: statusOf(state), firing: state.firing.length };
      const beat = heartbeat.due(view, taken.mono, waitsForEtcd ? { ...now, summary: bootWaitText(settings) } : now);
      report(news, [...quietNotices(view, isOurs), ...(beat ? [beat] : [])]);
      return view;
    },
    /** To be called between samples: raises an alert when they stop coming. */
    watch() {
      if (!silentTooLong(state)) return;
      const { at, mono } = clock();
      report(notices.updateOwn(staleLoop(at, silentSeconds(), staleSeconds(state)), at, mono));
    },
    /** Puts new settings in force; samples and alerts stay. */
    reconfigure(changed: DaemonSettings) {
      const newMonitor = JSON.stringify(monitorSettings(changed)) !== JSON.stringify(monitorSettings(settings));
      settings = changed;
      notices.setRepeat(changed.repeatSeconds);
      heartbeat.setEvery(changed.heartbeatSeconds);
      if (newMonitor)
        monitor = replayed(
          monitor,
          monitorOf(changed, () => state.localId),
        );
    },
    /** Looks for the local member anew, because the connection may lead to another cluster now. */
    forgetLocal() {
      state.localId = undefined;
    },
  };
}

function monitorOf(settings: DaemonSettings, getLocalId: () => string | undefined): Monitor {
  const kept = memberSamples(settings.intervalSeconds);
  return createMonitor({ ...monitorSettings(settings), memberSamples: kept, alertDelay: 'outlast-window', getLocalId });
}

const monitorSettings = ({ windowSeconds, thresholds, rules, distribution, reach }: DaemonSettings) => ({
  windowSeconds,
  thresholds,
  rules,
  distribution,
  reach,
});

/** Enough for an hour of seven members; no more at intervals below 4 seconds, to bound the memory. */
const memberSamples = (intervalSeconds: number): number =>
  Math.ceil((7 * historySeconds) / Math.max(4, intervalSeconds));

/** Gives the samples of the old monitor to the new one, so that alerts which the new settings raise too do not end. */
function replayed(old: Monitor, fresh: Monitor): Monitor {
  for (let number = Math.max(0, old.oldest); number <= old.newest; number += 1) {
    const sample = old.sampleAt(number);
    if (sample) fresh.push(sample);
  }
  return fresh;
}
