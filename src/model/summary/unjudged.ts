import type { CheckId } from '../basics/check-id.ts';
import { formatSeconds } from '../basics/format.ts';
import { checkById } from '../checks/own-limits.ts';
import { judgedWithinSeconds } from '../metrics/evaluate-round-trip.ts';
import { boundsOf } from '../metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { judge } from './verdict.ts';

/** Something that looks bad and takes a longer window to judge. */
export type Unjudged = { readonly check: CheckId; readonly text: string; readonly windowSeconds: number };

/** ★ What may look bad before it can be judged: the text says how, undefined where nothing does. */
const suspicions: readonly (Omit<Unjudged, 'text'> & { readonly textOf: (view: ClusterView) => string | undefined })[] =
  [{ check: 'peer-rtt-p99', windowSeconds: judgedWithinSeconds, textOf: slowNetwork }];

/** What looks bad in a view that is too young to judge it. Nothing of checks that are switched off. */
export const unjudgedOf = (view: ClusterView): readonly Unjudged[] =>
  suspicions.flatMap(({ textOf, ...suspicion }) => {
    const text = view.unmeasured?.some(({ check }) => check === suspicion.check) ? textOf(view) : undefined;
    return text === undefined ? [] : [{ ...suspicion, text }];
  });

/** The titles of the checks that would be made with more history. */
export function tooYoungFor({ unmeasured = [] }: ClusterView): readonly string[] {
  const ids = new Set(unmeasured.flatMap(({ check, secondsLeft }) => (secondsLeft === undefined ? [] : check)));
  return [...ids].map((id) => checkById(id)?.title ?? id);
}

/** Etcd writes a round trip down every half a minute. Until then a read through the leader tells, which waits for two at most. */
function slowNetwork(view: ClusterView): string | undefined {
  const young = view.members.filter(({ readings }) => readings.peerRttP99.unknown?.reason === 'collecting');
  const once = highest(young, ({ peerRttP99: { level, value } }) => (level === 'unknown' ? value : undefined));
  if (once !== undefined) return `one peer round trip took ${formatSeconds(once)}`;
  const bound = boundsOf(view, 'peerRttP99')?.warning ?? Number.POSITIVE_INFINITY;
  const read = highest(young, ({ linearizableReadSeconds, statusRttSeconds }) =>
    (linearizableReadSeconds.value ?? 0) - (statusRttSeconds.value ?? 0) > 2 * bound
      ? linearizableReadSeconds.value
      : undefined,
  );
  // A slow disk or too much load make reads slow, too, and have findings.
  if (read === undefined || judge(view).verdict !== 'healthy') return undefined;
  return `one read took ${formatSeconds(read)}, possibly due to a slow network`;
}

function highest(
  members: readonly MemberView[],
  of: (readings: MemberView['readings']) => number | undefined,
): number | undefined {
  const values = members.flatMap(({ readings }) => of(readings) ?? []);
  return values.length === 0 ? undefined : Math.max(...values);
}
