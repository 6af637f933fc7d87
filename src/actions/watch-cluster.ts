import { setTimeout as pause } from 'node:timers/promises';
import { type MemberWatch, watchMembers } from '../collector/poll/watch-members.ts';
import type { Connection } from '../collector/wire/connection.ts';
import { withoutMembers } from '../model/actions/members.ts';
import type { NamedMember } from '../model/actions/plan.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';

/** The members as they are while something is done to them, each with a label of its own, and without those that a person does without. */
export function watchCluster(
  connection: Connection,
  signal: AbortSignal,
  without: readonly NamedMember[] = [],
): MemberWatch {
  const watch = watchMembers(connection, { windowSeconds: 5, signal });
  const narrowed = async (coming: Promise<ClusterView | undefined>) => {
    const view = await coming;
    return view && withoutMembers(view, without);
  };
  return { ...watch, next: () => narrowed(watch.next()), now: () => narrowed(watch.now()) };
}

/** One late answer, or an election, is no reason to give up. */
const longestMs = 5000;
const betweenMs = 300;

/**
 * Looks at the members until what `judge` makes of them is `good`, but not for long: then the last judgement counts. When a member has just become
 * silent, one more look decides: it may have frozen between its two answers, and seem to be well by the first.
 */
export async function lookUntil<T>(
  watch: Pick<MemberWatch, 'now'>,
  judge: (view: ClusterView) => T,
  good: (judged: T) => boolean,
): Promise<{ readonly view: ClusterView; readonly value: T }> {
  const until = performance.now() + longestMs;
  let silentBefore: readonly string[] = [];
  while (true) {
    const view = await watch.now();
    if (view === undefined) throw new Error('the run was cancelled');
    const value = judge(view);
    const silent = view.members.filter(isSilent).map(({ id }) => id);
    const isSure = silent.every((id) => silentBefore.includes(id));
    if ((good(value) && isSure) || performance.now() > until) return { view, value };
    silentBefore = silent;
    await pause(betweenMs);
  }
}

/** Whether a member has left a question open: for its status, or for its metrics. */
const isSilent = ({ sample }: MemberView): boolean =>
  sample.statusError !== undefined || sample.metricsError !== undefined;
