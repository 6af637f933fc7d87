import { explainUnknownMetric } from '../model/checks/check.ts';
import type { CheckId } from '../model/core/check-id.ts';
import { type UnknownValue, unknownReasons } from '../model/core/reading.ts';
import { metricIds, metricRegistry } from '../model/metrics/registry.ts';
import { type Access, isStatusDenied, summarizeMetricsError } from '../model/sample/access.ts';
import { findDenialReason } from '../model/sample/connection-errors.ts';
import type { UnmeasuredCheck } from '../model/view/finding.ts';
import { listLeaderlessEndpoints } from '../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { formatDuration, plural } from '../util/format.ts';
import { joinFirstFew } from '../util/strings.ts';
import type { CheckResult } from './check-results.ts';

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
  const denial = view.members.length === 0 ? findDenialReason(view) : undefined;
  // The brief report gives the reason, and a cause has better advice.
  if (view.members.length === 0 && (denial !== undefined || view.causes.length > 0)) return [];
  if (view.fallbackReason !== undefined && !verbose) return [];
  if (view.kubernetes !== undefined) lines.push(onlyKubernetes);
  else if (listLeaderlessEndpoints(view).length > 0) lines.push('Nothing was measured: the login needs a leader.');
  else if (view.members.length === 0) lines.push(noMember);
  // If the member list is known, each member gets its own line below.
  else if (view.clusterId === undefined && !view.members.some(hasApi)) lines.push(withoutApi);
  if (samples === 1 && view.members.length > 0) lines.push(oneSample);
  const limited = view.members.filter(({ access }) => access !== (view.kubernetes ? 'metrics-only' : 'full'));
  lines.push(...groupByText(limited.flatMap((member) => describeAccessProblem(view, member))));
  if (verbose) return [...lines, ...limited.flatMap(describeMetricsAttempts), ...describeUnknownReadings(view)];
  return view.members.some(({ access }) => access !== 'down')
    ? [...lines, ...describeUnmeasuredChecks(view, results)]
    : lines;
}

const noMember =
  'No member was found. Pass a reachable member with --endpoints, or run etcdoc discover on a cluster node.';
const withoutApi =
  'The API is unreachable, so other members, alarms, revision and lag are unknown. Pass a member with --endpoints, and --cacert, --cert and --key if it needs them.';
const onlyKubernetes =
  "A kubeconfig reaches only the metrics. etcd's member list, alarms, writers and logs need etcdoc in a shell on a node.";
const oneSample =
  'There was only one sample, so rates and percentiles are unknown. Use a longer --window or --command-timeout.';

const hasApi = ({ access }: MemberView): boolean => access === 'full' || access === 'api-only';

/** Explains why a member is only partly measured, unless a finding does. */
function describeAccessProblem(view: ClusterView, { id, label, access, problem, sample }: MemberView) {
  if (isStatusDenied(sample)) return { name: label, text: problem ?? access };
  const hasFinding = view.findings.some(({ subject, check }) => subject === id && accessChecks.has(check));
  if (!hasFinding) return { name: label, text: problem ?? access };
  return access === 'down' ? [] : { name: label, text: missingByAccess[access] };
}

/** The error of each metrics URL, if the finding has only a summary. */
function describeMetricsAttempts({ label, access, sample }: MemberView): string | [] {
  const text = sample.metricsError?.text;
  return access === 'api-only' && text !== summarizeMetricsError(sample) ? `${label}: tried ${text}` : [];
}

const missingByAccess: Readonly<Record<Exclude<Access, 'down'>, string>> = {
  full: 'nothing',
  'api-only': 'no disk latency, RTT or rates',
  'metrics-only': 'no Status (revision, indexes, alarms)',
  indirect: 'no Status and no metrics',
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
    return [{ id: check.id, text: gap.secondsLeft === undefined ? shortenReason(gap) : needsHistory, secondsLeft }];
  });
  const groups = [...Map.groupBy(reasons, ({ text }) => text)].sort(([, a], [, b]) => b.length - a.length);
  const shown = groups.slice(0, maxReasons).map(([text, group]) => {
    const ids = group.map(({ id }) => id);
    return `${text}${text === needsHistory ? formatLongestWait(group) : ''}: ${joinFirstFew(ids, maxIds)}`;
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

const needsHistory = 'needs';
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
      return [{ reason: explainUnknownMetric(id, unknown).text, title: metricRegistry[id].title }];
    });
    return [...Map.groupBy(reasons, ({ reason }) => reason)].map(([reason, group]) => ({
      name: label,
      text: `${reason}: ${group.map(({ title }) => title).join(', ')}`,
    }));
  });
  return groupByText(missing, members.length);
}

/** The member's own line covers the first three. A missing quota and missing host metrics are normal. */
const ignoredReasons = new Set<UnknownValue['reason']>(['down', 'no-api', 'no-metrics', 'no-quota', 'no-host']);
