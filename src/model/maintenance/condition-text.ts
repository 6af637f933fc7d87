import { joinNames } from '../../util/format.ts';
import type { GateResult } from '../core/gate-result.ts';
import type { IgnorableReason } from '../core/option-values.ts';
import { isPresent } from '../core/step.ts';
import type { CheckedCondition, ConditionGroup, ConditionId } from './drain-conditions.ts';

const groups: readonly ConditionGroup[] = ['etcd', 'Kubernetes', 'next start'];

/** Lists for each group of conditions what is refused, what is proven, and what is not checked. */
export function summarizeConditions(
  conditions: readonly CheckedCondition[],
): readonly (readonly [ConditionGroup, readonly string[]])[] {
  return groups.flatMap((group) => {
    const rows = conditions.filter((condition) => condition.group === group);
    const results = rows.flatMap((row) => row.results.map((result) => ({ row, result })));
    const listed = results.filter(({ result }) => result.answer !== 'yes' || !result.isRoutine);
    const texts = (listed.length > 0 ? listed : results)
      .toSorted((a, b) => order[a.result.answer] - order[b.result.answer])
      .map(({ row, result }) => describeResult(row, result));
    return texts.length === 0 ? [] : [[group, [...new Set(texts)]] as const];
  });
}

const order = { no: 0, wait: 0, unknown: 1, yes: 2, note: 3 } as const;

function describeResult(row: CheckedCondition, result: GateResult): string {
  if (result.answer === 'yes') return result.reason;
  if (result.answer === 'note') return result.listed ?? result.reason;
  // The brief form of a pending result is a progress message.
  const text = result.answer === 'unknown' && result.isTransient ? result.reason : (result.brief ?? result.reason);
  if (row.ignored.some(({ reason }) => reason === result.reason))
    return `ignored (${result.ignoredAs ?? row.id}): ${text}`;
  return `${result.answer === 'unknown' ? 'not checked' : 'refused'}: ${text}`;
}

export const describeApproval = (label: string): string => `YES, ${label} is safe to take down now`;

type Approval = { readonly label: string; readonly conditions: readonly CheckedCondition[] };

/** Whether a result lets the gate open, but has a reason that the operator must see. */
export const isDoubt = (condition: ConditionId, result: GateResult): boolean =>
  (result.answer === 'note' || (result.answer === 'yes' && condition === 'latency')) && !result.isRoutine;

/** Adds to a yes what was not checked or was ignored, and every doubt, however long that gets. */
export function addGaps(answer: string, approvals: readonly Approval[]): string {
  const notes = approvals.flatMap(({ label, conditions }) =>
    conditions.flatMap(({ results }) => results.flatMap((one) => (one.answer === 'note' ? { ...one, label } : []))),
  );
  const gaps = notes.filter(({ id, brief }) => id === 'not-checked' && brief !== undefined);
  const subjects = [...Map.groupBy(gaps, ({ brief }) => brief)].map(([subject, group]) => {
    const labels = [...new Set(group.map(({ label }) => label))];
    return labels.length < approvals.length && labels.length <= 3 ? `${subject} of ${joinNames(labels)}` : subject;
  });
  const conditions = approvals.flatMap((approval) => approval.conditions);
  const ignored = new Set(conditions.flatMap(({ id, ignored }) => ignored.map(({ ignoredAs = id }) => ignoredAs)));
  const summary = [
    `${answer} Not checked: ${[...subjects, 'firewall'].join(', ')}.`,
    ignored.size > 0 && `Ignored: ${[...ignored].join(', ')}.`,
  ].filter(isPresent);
  return [...summary, ...listDoubts(approvals)].join(' ');
}

/** Returns one sentence for each set of members that have the same reasons. */
function listDoubts(approvals: readonly Approval[]): readonly string[] {
  const doubts = approvals.flatMap(({ label, conditions }) =>
    conditions
      .flatMap(({ id, results, ignored }) => [...ignored, ...results.filter((result) => isDoubt(id, result))])
      .map(({ reason }) => ({ label, reason })),
  );
  const reasons = [...Map.groupBy(doubts, ({ reason }) => reason)].map(([reason, group]) => {
    const labels = [...new Set(group.map(({ label }) => label))];
    return { reason, heading: labels.length === approvals.length ? 'Note' : `Note on ${joinNames(labels)}` };
  });
  return [...Map.groupBy(reasons, ({ heading }) => heading)].map(
    ([heading, group]) => `${heading}: ${group.map(({ reason }) => reason).join('; ')}.`,
  );
}

export const suggestIgnoreFlag = (reasons: readonly IgnorableReason[]): string =>
  `to accept this risk, add --ignore ${reasons.join()}`;

/** The conditions that the user has accepted with `--ignore`, for JSON. */
export const listIgnored = (conditions: readonly CheckedCondition[]) =>
  conditions.flatMap(({ id, ignored }) => ignored.map(({ reason }) => ({ id, reason })));
