import { type Check, explainUnknownMetric } from '../model/checks/check.ts';
import { listChecks } from '../model/checks/custom-thresholds.ts';
import type { CheckId } from '../model/core/check-id.ts';
import { hasNoQuota, type UnknownValue, unknownReasons } from '../model/core/reading.ts';
import { type Severity, severityLabels } from '../model/core/severity.ts';
import { type AnyMetricId, getMetric, getReading } from '../model/metrics/custom-metrics.ts';
import { metricIds, metricRegistry } from '../model/metrics/registry.ts';
import { type Access, isStatusDenied } from '../model/sample/access.ts';
import { findDenialReason } from '../model/sample/connection-errors.ts';
import type { UnmeasuredCheck } from '../model/view/finding.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { formatDuration, formatValue, plural } from '../util/format.ts';
import { joinFirstFew } from '../util/strings.ts';
import { wrapParagraph } from './text-layout.ts';

/** `part` passed where it could be measured, `unknown` was not measured, and `off` is disabled or not applicable. */
type CheckState = Severity | 'pass' | 'part' | 'unknown' | 'off';

export type CheckResult = {
  readonly check: Check;
  readonly state: CheckState;
  readonly unmeasured: readonly UnmeasuredCheck[];
  readonly offReason?: string | undefined;
};

/** Returns a result for every check, in definition order. */
export function listCheckResults(view: ClusterView, off: ReadonlyMap<CheckId, string> = new Map()): CheckResult[] {
  return listChecks(view.bounds).map((check) => {
    const offReason = off.get(check.id) ?? (isThresholdMissing(check, view) ? noThreshold : undefined);
    if (offReason !== undefined) return { check, state: 'off', unmeasured: [], offReason };
    const reported = (view.unmeasured ?? []).filter((entry) => entry.check === check.id);
    const unmeasured =
      reported.length === 0 && view.members.every(({ access }) => access === 'down')
        ? [toUnreachable(check, findDenialReason(view))]
        : reported;
    const state = deriveCheckState(check.id, view, unmeasured);
    const notApplicable = state === 'pass' ? check.notApplicable?.(view.members) : undefined;
    return notApplicable === undefined
      ? { check, state, unmeasured }
      : { check, state: 'off', unmeasured, offReason: notApplicable };
  });
}

function deriveCheckState(check: CheckId, view: ClusterView, unmeasured: readonly UnmeasuredCheck[]): CheckState {
  const worst = view.findings.find((finding) => finding.check === check);
  if (worst) return worst.severity;
  if (unmeasured.length === 0) return 'pass';
  const subjects = new Set(unmeasured.map(({ subject }) => subject));
  const started = view.members.filter(({ role }) => role !== 'unstarted');
  return subjects.has('cluster') || started.every(({ id }) => subjects.has(id)) ? 'unknown' : 'part';
}

/** A check that found nothing because all members are unreachable has not passed. */
const toUnreachable = ({ id }: Check, text = 'all members are unreachable'): UnmeasuredCheck => ({
  check: id,
  subject: 'cluster',
  subjectName: 'cluster',
  text,
});

/** Whether the check needs a threshold and none is set. */
function isThresholdMissing({ metric }: Check, view: ClusterView): boolean {
  // A rule set has its own thresholds.
  if (metric === undefined || view.rules !== undefined) return false;
  const entry = getMetric(view, metric);
  return entry.check !== undefined && entry.levels === undefined && view.bounds?.[metric] === undefined;
}

const noThreshold = 'no threshold is set';

const stateLabels: Readonly<Record<CheckState, string>> = {
  ...severityLabels,
  pass: 'PASS',
  part: 'PART',
  unknown: '?',
  off: 'OFF',
};

/** Formats one line per check, with its result, the values it read and anything it could not measure. */
export function formatCheckList(view: ClusterView, results: readonly CheckResult[]): string {
  return results
    .map((result) =>
      wrapParagraph(
        [result.check.id, ...describeResult(view, result)].join('; '),
        `  ${stateLabels[result.state].padEnd(4)} `,
      ),
    )
    .join('');
}

function describeResult(view: ClusterView, { check, state, unmeasured, offReason }: CheckResult): string[] {
  if (offReason !== undefined) return [offReason];
  const measured =
    state === 'unknown'
      ? []
      : [
          check.metric === undefined
            ? (formatObservations(view, check) ?? `read ${check.reads}`)
            : formatMetricValues(view, check.metric),
        ];
  const reasons = Map.groupBy(unmeasured, ({ text }) => text);
  const gaps = [...reasons].map(([text, group]) => {
    const names = group.map(({ subject, subjectName }) => (subject === 'cluster' ? '' : subjectName));
    const isClusterWide = names.includes('') || names.length === view.members.length;
    return isClusterWide ? text : `not ${names.join(', ')}: ${text}`;
  });
  return [...measured, ...gaps];
}

/** For example, "certificate expiry cp-1 364d left, cp-2 20d left". */
function formatObservations({ members, at }: ClusterView, { title, formatPassed }: Check): string | undefined {
  const observations = members.flatMap((member) => {
    const text = formatPassed?.(member, at);
    return text === undefined ? [] : [`${member.label} ${text}`];
  });
  return observations.length === 0 ? undefined : `${title} ${observations.join(', ')}`;
}

/** For example, "cp-1 2 ms, cp-2 3 ms" after the metric's title. */
function formatMetricValues(view: ClusterView, id: AnyMetricId): string {
  const { title, unit } = getMetric(view, id);
  const values = view.members.flatMap((member) => {
    const { label } = member;
    const { value, unknown } = getReading(member, id);
    if (hasNoQuota({ unknown })) return [`${label} none`];
    return value === undefined ? [] : [`${label} ${formatValue(value, unit)}`];
  });
  return `${title} ${values.join(', ')}`;
}

/**
 * Explains which data is missing and how to get it. Unless `verbose` is set, omits the gaps that are normal for a new,
 * idle or older cluster. `samples` is the number of samples used, if known.
 */
export function explainMissingData(
  view: ClusterView,
  results: readonly CheckResult[],
  samples: number | undefined,
  verbose = false,
): readonly string[] {
  const lines: string[] = [];
  const refused = view.members.length === 0 ? findDenialReason(view) : undefined;
  if (refused !== undefined) lines.push(`Nothing was measured: ${refused}.`);
  else if (view.members.length === 0) lines.push(noMember);
  // If the member list is known, each member gets its own line below.
  else if (view.clusterId === undefined && !view.members.some(hasApi)) lines.push(withoutApi);
  if (samples === 1 && view.members.length > 0) lines.push(oneSample);
  lines.push(
    ...groupByText(
      view.members.filter(({ access }) => access !== 'full').map((member) => describeAccessProblem(view, member)),
    ),
  );
  if (verbose) return [...lines, ...describeUnknownReadings(view)];
  return view.members.some(({ access }) => access !== 'down')
    ? [...lines, ...describeUnmeasuredChecks(view, results)]
    : lines;
}

const noMember =
  'No member was found. Pass a reachable member with --endpoints, or run etcdoc discover on a cluster node.';
const withoutApi =
  'The API is unreachable, so other members, alarms, revision and lag are unknown. Pass a member with --endpoints, and --cacert, --cert and --key if it needs them.';
const oneSample =
  'There was only one sample, so rates and percentiles are unknown. Use a longer --window or --command-timeout.';

const hasApi = ({ access }: MemberView): boolean => access === 'full' || access === 'api-only';

/** Explains why a member is only partly measured, or refers to the finding that does. */
function describeAccessProblem(view: ClusterView, { id, label, access, problem, sample }: MemberView) {
  if (isStatusDenied(sample)) return { name: label, text: problem ?? access };
  const hasFinding = view.findings.some(({ subject, check }) => subject === id && accessChecks.has(check));
  const missing = missingByAccess[access];
  return { name: label, text: hasFinding ? `${missing} (see FINDINGS)` : (problem ?? access) };
}

const missingByAccess: Readonly<Record<Access, string>> = {
  full: 'nothing',
  'api-only': 'no disk latency, RTT or rates',
  'metrics-only': 'no Status (revision, indexes, alarms)',
  down: 'not measured',
};
const accessChecks = new Set<CheckId>(['member-down', 'member-unstarted', 'metrics-unavailable']);

/** Merges members with the same text into one line. Omits the names if the line covers all `total` members. */
function groupByText(members: readonly { readonly name: string; readonly text: string }[], total?: number): string[] {
  return [...Map.groupBy(members, ({ text }) => text)].map(([text, group]) =>
    group.length === total ? text : `${group.map(({ name }) => name).join(', ')}: ${text}`,
  );
}

/** Groups the checks that measured nothing by reason. */
function describeUnmeasuredChecks(view: ClusterView, results: readonly CheckResult[]): string[] {
  const limitedMembers = new Set(view.members.filter(({ access }) => access !== 'full').map(({ id }) => id));
  const reasons = results.flatMap(({ check, state, unmeasured }) => {
    const gap = unmeasured.find(({ subject }) => !limitedMembers.has(subject)) ?? unmeasured[0];
    if (state !== 'unknown' || gap === undefined || reportedReasons.has(gap.reason)) return [];
    const secondsLeft = Math.max(...unmeasured.map((entry) => entry.secondsLeft ?? 0));
    return [{ id: check.id, text: gap.secondsLeft === undefined ? shortenReason(gap) : moreHistory, secondsLeft }];
  });
  const groups = [...Map.groupBy(reasons, ({ text }) => text)].sort(([, a], [, b]) => b.length - a.length);
  const shown = groups.slice(0, maxReasons).map(([text, group]) => {
    const ids = group.map(({ id }) => id);
    return `${text}${text === moreHistory ? formatLongestWait(group) : ''}: ${joinFirstFew(ids, maxIds)}`;
  });
  const omitted = groups.slice(maxReasons).flatMap(([, group]) => group).length;
  if (omitted === 0) return shown;
  return [...shown, `${plural(omitted, '# more check')} for other reasons (use -v to list them)`];
}

function formatLongestWait(group: readonly { readonly secondsLeft: number }[]): string {
  const waits = group.map(({ secondsLeft }) => secondsLeft);
  const maxWait = Math.max(...waits);
  return ` ${Math.min(...waits) < maxWait ? 'up to ' : ''}${formatDuration(maxWait)} more history (use etcdoc top, or check --replay)`;
}

/** Omits the etcd version that introduced the metric. */
const shortenReason = ({ reason, text }: UnmeasuredCheck): string => (reason === 'not-exposed' ? notExposed : text);
const notExposed = unknownReasons['not-exposed'].text;

const moreHistory = 'needs';
/** Reasons that a line about the member or the API already reports. */
const reportedReasons = new Set<UnmeasuredCheck['reason']>(['no-api', 'down']);
const maxReasons = 3;
const maxIds = 6;

/** Groups the missing readings by reason, and merges members that lack the same ones. */
function describeUnknownReadings({ members }: ClusterView): string[] {
  const missing = members.flatMap(({ label, readings }) => {
    const reasons = metricIds.flatMap((id) => {
      const { value, unknown } = readings[id];
      if (value !== undefined || !unknown || ignoredReasons.has(unknown.reason)) return [];
      return [{ why: explainUnknownMetric(id, unknown).text, title: metricRegistry[id].title }];
    });
    return [...Map.groupBy(reasons, ({ why }) => why)].map(([why, group]) => ({
      name: label,
      text: `${why}: ${group.map(({ title }) => title).join(', ')}`,
    }));
  });
  return groupByText(missing, members.length);
}

/** The member's own line covers the first two. A missing quota and missing host metrics are normal. */
const ignoredReasons: ReadonlySet<UnknownValue['reason']> = new Set([
  'down',
  'no-metrics',
  'no-quota',
  'no-host',
] as const);
