import { type AlertDelay, waitOf } from './alerts/alert-delay.ts';
import { createAlerts } from './alerts/alerts.ts';
import { eventsOf } from './alerts/event-log.ts';
import type { RulesOption } from './basics/rules-option.ts';
import { judgeFindings } from './causes/judge-findings.ts';
import type { ChecksContext } from './checks/check.ts';
import { evaluateChecks } from './checks/evaluate-checks.ts';
import { commandsFor } from './commands/commands.ts';
import type { DistributionId } from './commands/distributions.ts';
import type { ConnectionSettings } from './commands/etcdctl.ts';
import { createHappenings } from './happenings/happenings.ts';
import { createHistory } from './history/history.ts';
import type { Moment } from './history/moment.ts';
import { createValueChanges } from './history/value-changes.ts';
import { changedBounds, levelsWith, type Thresholds } from './metrics/thresholds.ts';
import { createTrends, type Trend, type TrendRequest } from './metrics/trends.ts';
import { createRuleEvaluator, type RuleJudgement } from './rules/rule-findings.ts';
import { ruleSetOf } from './rules/rule-sets.ts';
import type { ClusterSample } from './sample/sample.ts';
import { deriveFacts } from './view/derive-view.ts';
import type { Alert, EventEntry } from './view/finding.ts';
import type { Happening } from './view/happening.ts';
import type { ClusterView } from './view/view.ts';

export type MonitorOptions = {
  readonly thresholds?: Thresholds | undefined;
  /** A rule set that replaces the built-in checks. */
  readonly rules?: RulesOption | undefined;
  /** Seconds between two evaluations of a rule set; 30 unless given, and never longer than a one-off check waits. */
  readonly rulesStepSeconds?: number | undefined;
  /** When a finding becomes an alert: at once, or after the time that its check gives, unless given. */
  readonly alertDelay?: AlertDelay | undefined;
  readonly windowSeconds: number;
  /** The most samples held, times members; the oldest are dropped first. */
  readonly memberSamples?: number | undefined;
  /** The distribution that runs here, for the commands in next steps; a plain host when it is not known. */
  readonly distribution?: DistributionId | undefined;
  /** How the cluster is reached, for the same commands. */
  readonly reach?: ConnectionSettings | undefined;
  readonly getLocalId?: (() => ChecksContext['localId']) | undefined;
};

/** Samples in, views out. It holds the samples, the alerts and the events; samples are numbered from 0 as they come. */
export type Monitor = {
  push(sample: ClusterSample): ClusterView;
  readonly latest: ClusterView | undefined;
  /** Numbers of the oldest and newest sample held; -1 while there is none. */
  readonly oldest: number;
  readonly newest: number;
  /** The view at sample `number` (clamped to what is held), with the window that is set now. */
  viewAt(number: number): ClusterView | undefined;
  /** The number of the last sample at or before wall time `at`. */
  numberAt(at: number): number;
  trend(request: TrendRequest, number?: number): Trend;
  setWindow(seconds: number): void;
  /** The raw sample, for writing to a file. */
  sampleAt(number: number): ClusterSample | undefined;
};

type Appendable = {
  /** Adds a sample to the history without deriving its view, so alerts, events and happenings do not see it. */
  append(sample: ClusterSample): void;
};

/** How many lines of the event log are kept. */
const keptEvents = 1000;

/** A monitor without samples. It reads no clock: the time comes with the samples. */
export function createMonitor(options: MonitorOptions): Monitor & Appendable {
  const { thresholds } = options;
  const rules = options.rules === 'etcdoc' ? undefined : options.rules;
  // Checks can run on any moment. Rules must see every sample in order, so their results are kept.
  const evaluateRules = rules && createRuleEvaluator(ruleSetOf(rules), options.rulesStepSeconds);
  const ruleResults = createValueChanges<RuleJudgement>((a, b) => a === b, Number.POSITIVE_INFINITY);
  const history = createHistory(options.memberSamples);
  const trendOf = createTrends(thresholds?.ownMetrics);
  // The alerts of a rule set have waited already.
  const alerts = createAlerts(rules === undefined ? options.alertDelay : 'none');
  /** The alerts at each sample; a list never changes, so it is kept by reference. */
  const alertLists = createValueChanges<readonly Alert[]>((a, b) => a === b, Number.POSITIVE_INFINITY);
  const happeningsAfter = createHappenings();
  const happeningLists = createValueChanges<readonly Happening[]>((a, b) => a === b, Number.POSITIVE_INFINITY);
  let events: readonly { readonly number: number; readonly entry: EventEntry }[] = [];
  let newestFirst: readonly EventEntry[] = [];
  const levelsOf = levelsWith(thresholds);
  const bounds = changedBounds(thresholds);
  let windowSeconds = options.windowSeconds;
  /** The last view that was asked for of an earlier moment. */
  let shown: { readonly number: number; readonly view: ClusterView } | undefined;
  let latest: ClusterView | undefined;

  function viewOf(moment: Moment): ClusterView {
    const number = moment.sampleNumber;
    const facts = deriveFacts(moment, levelsOf, windowSeconds, thresholds?.ownMetrics);
    const commands = commandsFor(options.distribution, options.reach, facts);
    const alertsThen = alertLists.at(number)?.value ?? [];
    // Those of the sample before: the alerts of this one follow from its findings.
    const alertsBefore = alertLists.at(number - 1)?.value ?? [];
    const localId = options.getLocalId?.();
    const checksContext = { moment, levelsOf, alerts: alertsBefore, etcdctl: commands.etcdctl, localId };
    const { findings, unmeasured } = ruleResults.at(number)?.value ?? evaluateChecks(facts, checksContext, thresholds);
    const context = { moment, view: facts, findings, alerts: alertsBefore, commands };
    const past = { events: eventsUpTo(number), happenings: happeningLists.at(number)?.value };
    return {
      ...facts,
      rules,
      bounds,
      waits: rules === undefined ? thresholds?.waits : undefined,
      flags: options.reach?.envFlags,
      ...judgeFindings(context, { thresholds, hasRuleSet: rules !== undefined }),
      unmeasured,
      alerts: alertsThen,
      ...past,
    };
  }

  function eventsUpTo(number: number): readonly EventEntry[] {
    const later = events.length - 1 - events.findLastIndex((event) => event.number <= number);
    return later === 0 ? newestFirst : newestFirst.slice(later);
  }

  const clamp = (number: number) => Math.min(history.newest, Math.max(history.oldest, number));

  function append(sample: ClusterSample): Moment {
    const moment = history.push(sample);
    if (evaluateRules) ruleResults.record(moment, evaluateRules(moment.sample));
    ruleResults.forgetBefore(history.oldest);
    return moment;
  }

  return {
    append,
    push(sample) {
      const before = history.at(history.newest)?.sample;
      const moment = append(sample);
      const number = moment.sampleNumber;
      const derived = viewOf(moment);
      const changes = alerts.update(derived, derived.findings, moment.mono, (one, usual) =>
        waitOf(one, derived, usual),
      );
      alertLists.record(moment, alerts.list);
      alertLists.forgetBefore(history.oldest);
      const entries = eventsOf(moment, before, changes, derived.causes);
      if (entries.length > 0) {
        events = [...events, ...entries.map((entry) => ({ number, entry }))].slice(-keptEvents);
        newestFirst = events.map(({ entry }) => entry).reverse();
      }
      const view = {
        ...derived,
        alerts: alerts.list,
        events: eventsUpTo(number),
      };
      const happenings = happeningsAfter({ moment, view, events: entries });
      happeningLists.record(moment, happenings);
      happeningLists.forgetBefore(history.oldest);
      latest = { ...view, happenings };
      shown = undefined;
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
    viewAt(wanted) {
      const number = clamp(wanted);
      if (number === history.newest) return latest;
      if (shown?.number !== number) {
        const moment = history.at(number);
        shown = moment && { number, view: viewOf(moment) };
      }
      return shown?.view;
    },
    numberAt: history.numberAt,
    trend: (request, number) => trendOf(request, history.at(clamp(number ?? history.newest)), windowSeconds),
    setWindow(seconds) {
      windowSeconds = seconds;
      shown = undefined;
      const newest = history.at(history.newest);
      latest = newest && viewOf(newest);
    },
    sampleAt: (number) => history.at(number)?.sample,
  };
}
