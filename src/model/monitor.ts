import { type AlertDelay, getAlertDelay, markPending } from './alerts/alert-delay.ts';
import { createAlertHistory } from './alerts/alert-history.ts';
import { createAlertTracker } from './alerts/alerts.ts';
import { deriveEvents, toClockStepEvent } from './alerts/event-log.ts';
import { assessFindings } from './causes/assess-findings.ts';
import { listEndedCauses } from './causes/ended-causes.ts';
import type { SharedCheckContext } from './checks/check.ts';
import { evaluateChecks } from './checks/evaluate-checks.ts';
import { createCommands } from './commands/commands.ts';
import type { DistributionId } from './commands/distributions.ts';
import type { ConnectionSettings } from './commands/etcdctl.ts';
import type { IgnorableReason, RulesOption } from './core/option-values.ts';
import { defaultWindowSeconds } from './core/option-values.ts';
import { createHistory } from './history/history.ts';
import type { Moment } from './history/moment.ts';
import { shiftSampleClock, shiftTimes } from './history/store/elapsed-time.ts';
import { createValueChanges } from './history/store/value-changes.ts';
import { type ClusterLatency, createLatencyTracker } from './metrics/latency/tracker.ts';
import { createLevelsLookup, getLevelOverrides, type Thresholds } from './metrics/thresholds.ts';
import { createTrends, type Trend, type TrendRequest } from './metrics/trends.ts';
import { createRuleEvaluator, type RuleResults } from './rules/rule-findings.ts';
import { getRuleSet, listDisabledChecks } from './rules/rule-sets.ts';
import type { ClusterSample } from './sample/sample.ts';
import { createTimelineBuilder } from './timeline/timeline.ts';
import type { Cause } from './view/cause.ts';
import { deriveFacts } from './view/facts.ts';
import type { EventEntry } from './view/finding.ts';
import type { TimelineEntry } from './view/timeline-entry.ts';
import type { ClusterView } from './view/view.ts';

export type MonitorOptions = {
  readonly thresholds?: Thresholds | undefined;
  /** The refusals of the drain gate that the user accepts. */
  readonly ignoredReasons?: readonly IgnorableReason[] | undefined;
  /** A rule set that replaces the built-in checks. */
  readonly rules?: RulesOption | undefined;
  /** Evaluation interval of a rule set. Defaults to 30, and is never longer than a one-off check waits. */
  readonly rulesStepSeconds?: number | undefined;
  /** When a finding becomes an alert. Defaults to the delay that its check defines. */
  readonly alertDelay?: AlertDelay | undefined;
  /** A pending warning does not change the state. A check of a live cluster cannot wait for it. */
  readonly waitsForAlerts?: boolean | undefined;
  readonly windowSeconds: number;
  /** History capacity, as samples times members. The oldest samples are dropped first. */
  readonly memberSamples?: number | undefined;
  /** The local distribution, used for suggested commands. Defaults to a plain host. */
  readonly distribution?: DistributionId | undefined;
  /** Connection settings for suggested commands. */
  readonly connection?: ConnectionSettings | undefined;
  readonly getLocalId?: (() => SharedCheckContext['localId']) | undefined;
};

/** The screen's defaults. Every command that reads a recording uses them, so that all give the same state and cause. */
export const screenOptions: MonitorOptions = { windowSeconds: defaultWindowSeconds, waitsForAlerts: true };

/** Turns samples into views, and retains the samples, alerts and events. Samples are numbered from 0. */
export type Monitor = {
  push(sample: ClusterSample): ClusterView;
  readonly latest: ClusterView | undefined;
  /** Numbers of the oldest and newest retained sample, or -1 if there is none. */
  readonly oldest: number;
  readonly newest: number;
  /** The view at sample `number` (clamped to the history), using the current window. */
  viewAt(number: number): ClusterView | undefined;
  /** The number of the last sample at or before wall time `at`. */
  numberAt(at: number): number;
  trend(request: TrendRequest, number?: number): Trend;
  setWindow(seconds: number): void;
  sampleAt(number: number): ClusterSample | undefined;
  momentAt(number: number): Moment | undefined;
};

type Appendable = {
  /** Adds a sample to the history without deriving its view, so alerts, events and the timeline skip it. */
  append(sample: ClusterSample): void;
};

const maxEvents = 1000;

/** Tracks an immutable value by reference, with no limit on the number of changes. */
const createChangeLog = <T>() => createValueChanges<T>((a, b) => a === b, Infinity);

const createListLog = <T>() =>
  createValueChanges<readonly T[]>((a, b) => a.length === b.length && a.every((item, index) => item === b[index]));

/** The monitor never reads a clock: all times come from the samples. */
export function createMonitor(options: MonitorOptions): Monitor & Appendable {
  const { thresholds, ignoredReasons } = options;
  const rules = options.rules === 'etcdoc' ? undefined : options.rules;
  // Checks can run on any moment. Rules must see every sample in order, so their results are kept.
  const evaluateRules = rules && createRuleEvaluator(getRuleSet(rules), options.rulesStepSeconds);
  const ruleResults = createChangeLog<RuleResults>();
  const history = createHistory(options.memberSamples);
  const trackLatency = createLatencyTracker();
  const latencies = createChangeLog<ClusterLatency>();
  const computeTrend = createTrends(thresholds?.customMetrics);
  // A rule set applies its own `for` delay.
  const alerts = createAlertTracker(rules === undefined ? options.alertDelay : 'none');
  const alertHistory = createAlertHistory();
  const pendingKeys = createListLog<string>();
  const endedCauses = createListLog<Cause>();
  const updateTimeline = createTimelineBuilder();
  const timelines = createChangeLog<readonly TimelineEntry[]>();
  let events: readonly { readonly number: number; readonly entry: EventEntry }[] = [];
  let newestFirst: readonly EventEntry[] = [];
  const getLevels = createLevelsLookup(thresholds);
  const levelOverrides = getLevelOverrides(thresholds);
  const disabledChecks = rules === undefined ? [...listDisabledChecks(thresholds, 'etcdoc').keys()] : undefined;
  let windowSeconds = options.windowSeconds;
  /** The most recently requested view of an earlier moment. */
  let cachedPast: { readonly number: number; readonly view: ClusterView } | undefined;
  let latest: ClusterView | undefined;
  let clockShiftMs = 0;

  function deriveView(moment: Moment, earlierCauses: readonly Cause[]): ClusterView {
    const number = moment.sampleNumber;
    const latency = latencies.at(number)?.value;
    const facts = { ...deriveFacts(moment, windowSeconds, { getLevels, thresholds, latency }), ignoredReasons };
    const commands = createCommands(options.distribution, options.connection, facts);
    const currentAlerts = alertHistory.at(number);
    // Checks get the previous sample's alerts, because this sample's alerts depend on their findings.
    const previousAlerts = alertHistory.at(number - 1);
    const localId = options.getLocalId?.();
    const checksContext = { moment, getLevels, alerts: previousAlerts, commands, localId };
    const { findings, unmeasured } = ruleResults.at(number)?.value ?? evaluateChecks(facts, checksContext, thresholds);
    const context = { moment, view: facts, findings, alerts: previousAlerts, commands };
    return {
      ...facts,
      rules,
      levelOverrides,
      disabledChecks,
      alertDelays: rules === undefined ? thresholds?.alertDelays : undefined,
      connectionFlags: commands.connectionFlags,
      configFile: commands.configFile,
      ...assessFindings(context, { thresholds, hasRuleSet: rules !== undefined, earlierCauses }),
      unmeasured,
      alerts: currentAlerts,
      events: listEventsUpTo(number),
      timeline: timelines.at(number)?.value,
    };
  }

  function restoreView(moment: Moment): ClusterView {
    const view = deriveView(moment, endedCauses.at(moment.sampleNumber)?.value ?? []);
    return markPending(view, pendingKeys.at(moment.sampleNumber)?.value ?? []);
  }

  function listEventsUpTo(number: number): readonly EventEntry[] {
    const laterCount = events.length - 1 - events.findLastIndex((event) => event.number <= number);
    return laterCount === 0 ? newestFirst : newestFirst.slice(laterCount);
  }

  const clampToHistory = (number: number) => Math.min(history.newest, Math.max(history.oldest, number));

  function append(sample: ClusterSample): Moment {
    const moment = history.push(sample);
    if (evaluateRules) ruleResults.record(moment, evaluateRules(shiftSampleClock(moment.sample, -moment.clockShiftMs)));
    ruleResults.evictBefore(history.oldest);
    latencies.record(moment, trackLatency(moment));
    latencies.evictBefore(history.oldest);
    return moment;
  }

  /** The history has moved to a new wall clock, so everything that was derived from it follows. */
  function shiftClock(ms: number): void {
    const shiftAll = <T extends Cause | EventEntry>(items: readonly T[]) => items.map((item) => shiftTimes(item, ms));
    // Successive timelines share most of their entries.
    const shifted = new Map<TimelineEntry, TimelineEntry>();
    const shiftEntry = (entry: TimelineEntry) =>
      shifted.getOrInsertComputed(entry, () => ({ ...shiftTimes(entry, ms), events: shiftAll(entry.events) }));
    alerts.shiftClock(ms);
    alertHistory.shiftClock(ms);
    endedCauses.rewrite(shiftAll);
    timelines.rewrite((timeline) => timeline.map(shiftEntry));
    events = events.map(({ number, entry }) => ({ number, entry: shiftTimes(entry, ms) }));
    latest &&= { ...latest, causes: shiftAll(latest.causes) };
    clockShiftMs += ms;
  }

  return {
    append,
    push(sample) {
      const previous = history.at(history.newest)?.sample;
      const moment = append(sample);
      const number = moment.sampleNumber;
      const stepMs = moment.clockShiftMs - clockShiftMs;
      if (stepMs !== 0) shiftClock(stepMs);
      const earlierCauses = [...(endedCauses.at(number)?.value ?? []), ...(latest?.causes ?? [])];
      const derived = deriveView(moment, earlierCauses);
      endedCauses.record(moment, listEndedCauses(earlierCauses, moment.at, derived.causes));
      const changes = alerts.update(derived, derived.findings, moment.mono, (finding, defaultWait) =>
        getAlertDelay(finding, derived, defaultWait),
      );
      alertHistory.record(moment, alerts.list);
      const entries = deriveEvents(moment, previous, changes, derived.causes);
      if (stepMs !== 0 && latest) entries.unshift(toClockStepEvent(moment.at, stepMs));
      if (entries.length > 0) {
        events = [...events, ...entries.map((entry) => ({ number, entry }))].slice(-maxEvents);
        newestFirst = events.map(({ entry }) => entry).reverse();
      }
      const pending = options.waitsForAlerts ? alerts.listPendingKeys() : [];
      pendingKeys.record(moment, pending);
      const view = markPending({ ...derived, alerts: alerts.list, events: listEventsUpTo(number) }, pending);
      const timeline = updateTimeline({ moment, view, events: entries, stepMs });
      timelines.record(moment, timeline);
      timelines.evictBefore(history.oldest);
      latest = { ...view, timeline };
      cachedPast = undefined;
      return latest;
    },
    get latest() {
      return latest;
    },
    get oldest() {
      return history.oldest;
    },
    get newest() {
      return history.newest;
    },
    viewAt(requested) {
      const number = clampToHistory(requested);
      if (number === history.newest) return latest;
      if (cachedPast?.number !== number) {
        const moment = history.at(number);
        cachedPast = moment && { number, view: restoreView(moment) };
      }
      return cachedPast?.view;
    },
    numberAt: history.sampleNumberAt,
    trend: (request, number) =>
      computeTrend(request, history.at(clampToHistory(number ?? history.newest)), windowSeconds),
    setWindow(seconds) {
      windowSeconds = seconds;
      cachedPast = undefined;
      const newest = history.at(history.newest);
      latest = newest && restoreView(newest);
    },
    sampleAt: (number) => history.at(number)?.sample,
    momentAt: history.at,
  };
}
