import { formatDuration, formatValue } from '../../util/format.ts';
import { describeMissingHistory } from '../checks/check.ts';
import { compareSeverity, type Severity } from '../core/severity.ts';
import { getUniqueLabel } from '../sample/access.ts';
import type { Labels } from '../sample/metric-set.ts';
import type { ClusterSample } from '../sample/sample.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { evaluateExpression } from './evaluate-expression.ts';
import { canEvaluate, collectLookbacks, type Expression, lookbackSeconds } from './expression.ts';
import { describeRuleValue, getRuleRemedy, type Rule, type RuleSet } from './rule.ts';
import { createSeriesStore, type SeriesStore, toLabelsKey, toScrape } from './series-store.ts';

/** The findings of a rule set at one moment, and the rules that lack data. */
export type RuleResults = { readonly findings: readonly Finding[]; readonly unmeasured: readonly UnmeasuredCheck[] };

/** A rule that matches one label set. It is pending for `forSeconds`, then firing. */
export type RuleAlert = {
  readonly rule: Rule;
  readonly labels: Labels;
  readonly value: number;
  /** Wall-clock ms since which the rule has matched at every evaluation. */
  readonly activeAt: number;
  readonly state: 'pending' | 'firing';
};

/** A typical Prometheus scrape and evaluation interval. */
const defaultStepSeconds = 30;

/** Returns a function that takes each sample. It evaluates the rules once per step and caches the result. */
export function createRuleEvaluator(set: RuleSet, stepSeconds = defaultStepSeconds) {
  const lookbacks = new Map<string, number>();
  for (const rule of set.rules) collectLookbacks(rule.expr, 0, lookbacks);
  const store = createSeriesStore(lookbacks);
  const evaluateRules = createRuleAlerts(set.rules);
  let lastAt = Number.NEGATIVE_INFINITY;
  let latest: RuleResults = { findings: [], unmeasured: [] };
  return (sample: ClusterSample): RuleResults => {
    if (sample.at - lastAt < stepSeconds * 900) return latest;
    lastAt = sample.at;
    store.push(toScrape(sample));
    const seconds = (sample.at - (store.since ?? sample.at)) / 1000;
    latest = {
      findings: keepWorst(evaluateRules(store, sample.at).map((alert) => toFinding(set, alert, sample))),
      unmeasured: set.rules.flatMap((rule) =>
        findUnmeasured(rule, seconds, (name) => store.getSeries(name).length > 0),
      ),
    };
    return latest;
  };
}

/** Returns a function that evaluates the rules. As in Prometheus, one miss resets the pending time. */
export function createRuleAlerts(rules: readonly Rule[]) {
  let active = new Map<string, number>();
  return (store: SeriesStore, at: number): readonly RuleAlert[] => {
    const next = new Map<string, number>();
    const alerts = rules.flatMap((rule, index) =>
      evaluateExpression(rule.expr, store, at).map(({ labels, value }): RuleAlert => {
        const key = `${index} ${toLabelsKey(labels)}`;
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

/** A pending alert has severity info. A firing alert has the severity of its rule. */
function toFinding(set: RuleSet, { rule, labels, value, activeAt, state }: RuleAlert, sample: ClusterSample): Finding {
  const member = sample.members.find(({ id }) => id === labels.instance);
  const activeSeconds = (sample.at - activeAt) / 1000;
  const labelTexts = Object.entries(labels)
    .filter(([label]) => label !== 'instance' && label !== 'job')
    .map(([label, text]) => `${label} ${text}`);
  const { title, unit } = describeRuleValue(rule);
  const threshold = getThreshold(rule.expr);
  return {
    check: rule.check,
    severity: state === 'pending' ? 'info' : toSeverity(rule.severity),
    subjectType: member ? 'member' : 'cluster',
    subject: member?.id ?? 'cluster',
    subjectName: member ? getUniqueLabel(sample.members, member) : 'cluster',
    value,
    threshold,
    unit,
    text: [
      `${rule.alert}: ${title} ${formatValue(value, unit)}`,
      threshold === undefined ? '' : ` (threshold ${formatValue(threshold, unit)})`,
      labelTexts.length > 0 ? `, ${labelTexts.join(', ')}` : '',
      state === 'firing'
        ? ` for ${formatDuration(activeSeconds)}`
        : `; pending for ${formatDuration(activeSeconds)} of ${formatDuration(rule.forSeconds)}`,
    ].join(''),
    remedy: getRuleRemedy(rule),
    source: `${set.title} ${rule.alert}`,
  };
}

/** Returns undefined if the rule compares two series, tests for equality or compares with zero. */
function getThreshold(expr: Expression): number | undefined {
  if (expr.kind === 'and') return getThreshold(expr.left);
  const isThreshold = expr.kind === 'compare' && expr.op !== '==' && expr.right !== 0 && typeof expr.right === 'number';
  return isThreshold ? expr.right : undefined;
}

/** Keeps the worst finding per check and subject, for example if both the warning and the critical rule fire. */
function keepWorst(findings: readonly Finding[]): readonly Finding[] {
  const sorted = findings.toSorted(
    (a, b) => compareSeverity(a.severity, b.severity) || (b.value ?? 0) - (a.value ?? 0),
  );
  const seen = new Set<string>();
  return sorted.filter(({ check, subject }) => {
    const key = `${check} ${subject}`;
    return !seen.has(key) && seen.add(key);
  });
}

/** A rule that lacks series or history produces no finding, but it has not passed. */
function findUnmeasured(rule: Rule, seconds: number, hasSeries: (name: string) => boolean): UnmeasuredCheck[] {
  const lookbacks = collectLookbacks(rule.expr);
  const base = { check: rule.check, subject: 'cluster', subjectName: 'cluster' };
  if (!canEvaluate(rule.expr, hasSeries)) {
    const missing = [...lookbacks.keys()].filter((name) => !hasSeries(name));
    return [{ ...base, text: `${rule.alert}: no member exposes ${missing.join(', ')}` }];
  }
  const secondsLeft = Math.max(...lookbacks.values()) - lookbackSeconds + rule.forSeconds - seconds;
  return secondsLeft > 0 ? [{ ...base, text: `${rule.alert}: ${describeMissingHistory(secondsLeft).text}` }] : [];
}

/** A firing rule is at least a warning. */
const toSeverity = (label: string | undefined): Severity => (label === 'critical' ? 'critical' : 'warning');
