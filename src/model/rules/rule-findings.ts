import { formatDuration, formatValue } from '../basics/format.ts';
import { compareSeverity } from '../basics/severity.ts';
import { needsHistory } from '../checks/check.ts';
import { labelAmong } from '../sample/labels.ts';
import type { Labels } from '../sample/metric-set.ts';
import type { ClusterSample } from '../sample/sample.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { evaluateExpression } from './evaluate-expression.ts';
import { type Expression, isReadable, lookbackOf, lookbackSeconds } from './expression.ts';
import { type Rule, type RuleSet, remedyOf, titleAndUnitOf } from './rule.ts';
import { toScrape } from './sample-as-scrape.ts';
import { createSeriesStore, labelsKey, type SeriesStore } from './series-store.ts';

/** The findings of a rule set at one moment, and the rules that lack data. */
export type RuleJudgement = { readonly findings: readonly Finding[]; readonly unmeasured: readonly UnmeasuredCheck[] };

/** The usual interval of Prometheus for scrapes and rules. */
const defaultStepSeconds = 30;

/** Returns a function that takes each sample as it comes. The rules are evaluated once per step; until then it returns the last result. */
export function createRuleEvaluator(set: RuleSet, stepSeconds = defaultStepSeconds) {
  const reach = new Map<string, number>();
  for (const rule of set.rules) lookbackOf(rule.when, 0, reach);
  let store = createSeriesStore(reach);
  let alertsAt = createRuleAlerts(set.rules);
  let lastAt = Number.NEGATIVE_INFINITY;
  let latest: RuleJudgement = { findings: [], unmeasured: [] };
  return (sample: ClusterSample): RuleJudgement => {
    if (sample.at < lastAt) {
      store = createSeriesStore(reach);
      alertsAt = createRuleAlerts(set.rules);
    } else if (sample.at - lastAt < stepSeconds * 900) return latest;
    lastAt = sample.at;
    store.push(toScrape(sample));
    const seconds = (sample.at - (store.since ?? sample.at)) / 1000;
    latest = {
      findings: worstPerSubject(alertsAt(store, sample.at).map((alert) => findingOf(set, alert, sample))),
      unmeasured: set.rules.flatMap((rule) => unmeasuredRule(rule, seconds, (name) => store.of(name).length > 0)),
    };
    return latest;
  };
}

/** A pending rule is information; a firing one has the severity of its rule set. */
function findingOf(set: RuleSet, { rule, labels, value, activeAt, state }: RuleAlert, sample: ClusterSample): Finding {
  const member = sample.members.find(({ id }) => id === labels.instance);
  const held = (sample.at - activeAt) / 1000;
  const about = Object.entries(labels)
    .filter(([label]) => label !== 'instance' && label !== 'job')
    .map(([label, text]) => `${label} ${text}`);
  const { title, unit } = titleAndUnitOf(rule);
  const threshold = boundOf(rule.when);
  return {
    check: rule.check,
    severity: state === 'pending' ? 'info' : rule.severity === 'critical' ? 'critical' : 'warning',
    subjectType: member ? 'member' : 'cluster',
    subject: member?.id ?? 'cluster',
    subjectName: member ? labelAmong(sample.members, member) : 'cluster',
    value,
    threshold,
    unit,
    text: [
      `${rule.alert}: ${title} ${formatValue(value, unit)}`,
      threshold === undefined ? '' : ` (threshold ${formatValue(threshold, unit)})`,
      about.length > 0 ? `, ${about.join(', ')}` : '',
      state === 'firing'
        ? ` for ${formatDuration(held)}`
        : `; pending for ${formatDuration(held)} of ${formatDuration(rule.forSeconds)}`,
    ].join(''),
    remedy: remedyOf(rule),
    source: `${set.title} ${rule.alert}`,
  };
}

/** The bound that a rule compares its value with; undefined where it compares with another value, or asks whether there is any at all. */
function boundOf(when: Expression): number | undefined {
  if (when.kind === 'and') return boundOf(when.left);
  const isBound = when.kind === 'compare' && when.how !== '==' && when.right !== 0 && typeof when.right === 'number';
  return isBound ? when.right : undefined;
}

/** Keeps the worst finding for each check and subject, for example when the warning and the critical rule both hold. */
function worstPerSubject(findings: readonly Finding[]): readonly Finding[] {
  const sorted = findings.toSorted(
    (a, b) => compareSeverity(a.severity, b.severity) || (b.value ?? 0) - (a.value ?? 0),
  );
  const seen = new Set<string>();
  return sorted.filter(({ check, subject }) => {
    const key = `${check} ${subject}`;
    return !seen.has(key) && seen.add(key);
  });
}

/** A rule without its series or without enough history: no finding from it does not mean that it passed. */
function unmeasuredRule(rule: Rule, seconds: number, has: (name: string) => boolean): UnmeasuredCheck[] {
  const reach = lookbackOf(rule.when);
  const about = { check: rule.check, subject: 'cluster', subjectName: 'cluster' };
  if (!isReadable(rule.when, has)) {
    const missing = [...reach.keys()].filter((name) => !has(name));
    return [{ ...about, text: `${rule.alert}: no member exposes ${missing.join(', ')}` }];
  }
  const left = Math.max(...reach.values()) - lookbackSeconds + rule.forSeconds - seconds;
  return left > 0 ? [{ ...about, text: `${rule.alert}: ${needsHistory(left).text}` }] : [];
}

/** A rule that holds for one set of labels: pending, until it has held for `forSeconds`, then firing. */
export type RuleAlert = {
  readonly rule: Rule;
  readonly labels: Labels;
  readonly value: number;
  /** Wall time (ms) since which it has held at every evaluation. */
  readonly activeAt: number;
  readonly state: 'pending' | 'firing';
};

/** Returns a function that evaluates the rules at wall ms `at`. As in Prometheus, one evaluation without a result starts the waiting time again. */
export function createRuleAlerts(rules: readonly Rule[]) {
  let active = new Map<string, number>();
  return (store: SeriesStore, at: number): readonly RuleAlert[] => {
    const next = new Map<string, number>();
    const alerts = rules.flatMap((rule, number) =>
      evaluateExpression(rule.when, store, at).map(({ labels, value }): RuleAlert => {
        const key = `${number} ${labelsKey(labels)}`;
        const activeAt = active.get(key) ?? at;
        next.set(key, activeAt);
        const state = at - activeAt >= rule.forSeconds * 1000 ? 'firing' : 'pending';
        return { rule, labels, value, activeAt, state };
      }),
    );
    active = next;
    return alerts;
  };
}
