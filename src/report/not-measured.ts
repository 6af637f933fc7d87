import type { CheckId } from '../model/basics/check-id.ts';
import { firstFew } from '../model/basics/first-few.ts';
import { formatDuration, plural } from '../model/basics/format.ts';
import { type Unknown, unknownReasons } from '../model/basics/reading.ts';
import { whyUnknown } from '../model/checks/check.ts';
import { metricIds, registry } from '../model/metrics/registry.ts';
import { type Access, refusesStatus } from '../model/sample/access.ts';
import { whyRefused } from '../model/sample/refusal.ts';
import type { UnmeasuredCheck } from '../model/view/finding.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import type { CheckResult } from './check-results.ts';

/**
 * What was not measured, why, and what would help. `samples` is how many stand behind the view, where they were
 * counted. Unless `verbose`, it leaves out what one can expect of a cluster that is young, quiet or of an old release.
 */
export function notMeasured(
  view: ClusterView,
  results: readonly CheckResult[],
  samples: number | undefined,
  verbose = false,
): readonly string[] {
  const lines: string[] = [];
  const refused = view.members.length === 0 ? whyRefused(view) : undefined;
  if (refused !== undefined) lines.push(`Nothing was measured: ${refused}.`);
  else if (view.members.length === 0) lines.push(noMember);
  // With a member list each member has its line below.
  else if (view.clusterId === undefined && !view.members.some(hasApi)) lines.push(withoutApi);
  if (samples === 1 && view.members.length > 0) lines.push(oneSample);
  lines.push(...grouped(view.members.filter(({ access }) => access !== 'full').map((one) => troubleOf(view, one))));
  if (verbose) return [...lines, ...unknownReadings(view)];
  return view.members.some(({ access }) => access !== 'down') ? [...lines, ...reasonsOf(view, results)] : lines;
}

const noMember =
  'No member was found. Pass a reachable member with --endpoints, or run etcdoc discover on a cluster node.';
const withoutApi =
  'The API is unreachable, so other members, alarms, revision and lag are unknown. Pass a member with --endpoints, and --cacert, --cert and --key if it needs them.';
const oneSample =
  'There was only one sample, so rates and percentiles are unknown. Use a longer --window or --command-timeout.';

const hasApi = ({ access }: MemberView): boolean => access === 'full' || access === 'api-only';

/** Why a member is not measured in full, or that a finding says so. */
function troubleOf(view: ClusterView, { id, label, access, trouble, sample }: MemberView) {
  if (refusesStatus(sample)) return { name: label, text: trouble ?? access };
  const found = view.findings.some(({ subject, check }) => subject === id && absenceChecks.has(check));
  const missing = missingOf[access];
  return { name: label, text: found ? `${missing} (see FINDINGS)` : (trouble ?? access) };
}

const missingOf: Readonly<Record<Access, string>> = {
  full: 'nothing',
  'api-only': 'no disk latency, RTT or rates',
  'metrics-only': 'no Status (revision, indexes, alarms)',
  down: 'not measured',
};
const absenceChecks = new Set<CheckId>(['member-down', 'member-unstarted', 'metrics-unavailable']);

/** One line for all members that have the same text; without their names when they are `all`. */
function grouped(members: readonly { readonly name: string; readonly text: string }[], all?: number): string[] {
  return [...Map.groupBy(members, ({ text }) => text)].map(([text, group]) =>
    group.length === all ? text : `${group.map(({ name }) => name).join(', ')}: ${text}`,
  );
}

/** Checks that measured nothing, by reason; reasons that a line about members or the API gives are left out. */
function reasonsOf(view: ClusterView, results: readonly CheckResult[]): string[] {
  const silent = new Set(view.members.filter(({ access }) => access !== 'full').map(({ id }) => id));
  const reasons = results.flatMap(({ check, state, unmeasured }) => {
    const why = unmeasured.find(({ subject }) => !silent.has(subject)) ?? unmeasured[0];
    if (state !== 'unknown' || why === undefined || saidAbove.has(why.reason)) return [];
    const secondsLeft = Math.max(...unmeasured.map((one) => one.secondsLeft ?? 0));
    return [{ id: check.id, text: why.secondsLeft === undefined ? inShort(why) : moreHistory, secondsLeft }];
  });
  const groups = [...Map.groupBy(reasons, ({ text }) => text)].sort(([, a], [, b]) => b.length - a.length);
  const shown = groups.slice(0, mostReasons).map(([text, group]) => {
    const ids = group.map(({ id }) => id);
    return `${text}${text === moreHistory ? howLong(group) : ''}: ${firstFew(ids, mostIds)}`;
  });
  const left = groups.slice(mostReasons).flatMap(([, group]) => group).length;
  if (left === 0) return shown;
  return [...shown, `${plural(left, '# more check')} for other reasons (use -v to list them)`];
}

/** The longest wait of the group. */
function howLong(group: readonly { readonly secondsLeft: number }[]): string {
  const waits = group.map(({ secondsLeft }) => secondsLeft);
  const most = Math.max(...waits);
  return ` ${Math.min(...waits) < most ? 'up to ' : ''}${formatDuration(most)} more history (use etcdoc top, or check --replay)`;
}

/** Without the version that came first with it. */
const inShort = ({ reason, text }: UnmeasuredCheck): string => (reason === 'not-exposed' ? notExposed : text);
const notExposed = unknownReasons['not-exposed'].text;

const moreHistory = 'needs';
/** Reasons that a line about the member or the API gives already. */
const saidAbove = new Set<UnmeasuredCheck['reason']>(['no-api', 'down']);
const mostReasons = 3;
const mostIds = 6;

/** Every missing number, by reason; one line for all members that miss the same. */
function unknownReadings({ members }: ClusterView): string[] {
  const missing = members.flatMap(({ label, readings }) => {
    const reasons = metricIds.flatMap((id) => {
      const { value, unknown } = readings[id];
      if (value !== undefined || !unknown || saidOfMember.has(unknown.reason)) return [];
      return [{ why: whyUnknown(id, unknown).text, title: registry[id].title }];
    });
    return [...Map.groupBy(reasons, ({ why }) => why)].map(([why, ones]) => ({
      name: label,
      text: `${why}: ${ones.map(({ title }) => title).join(', ')}`,
    }));
  });
  return grouped(missing, members.length);
}

/** Reasons that the line about the member gives, that no quota is set, which is an answer, and a host that is not read, which is usual. */
const saidOfMember: ReadonlySet<Unknown['reason']> = new Set(['down', 'no-metrics', 'no-quota', 'no-host'] as const);
