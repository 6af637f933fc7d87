import { type MemberWatch, watchMembers } from '../../collector/poll/watch-members.ts';
import type { Connection } from '../../etcd/transport/connection.ts';
import type { NamedMember } from '../../model/actions/plan.ts';
import { omitMembers } from '../../model/actions/preconditions.ts';
import { isOutOfReach } from '../../model/sample/access.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { pause } from './pause.ts';

type WatchOptions = {
  readonly excluded?: readonly NamedMember[] | undefined;
  readonly enrich?: (sample: ClusterSample) => ClusterSample;
  readonly startWatch?: typeof watchMembers;
};

/** Watches the members during an action. Their labels are unique, and excluded members are left out. */
export function watchCluster(
  connection: Connection,
  signal: AbortSignal,
  { excluded = [], enrich, startWatch = watchMembers }: WatchOptions = {},
): MemberWatch {
  const watch = startWatch(connection, { windowSeconds: 5, signal, enrich });
  const omitExcluded = async (pending: Promise<ClusterView | undefined>) => {
    const view = await pending;
    return view && omitMembers(view, excluded);
  };
  return { ...watch, next: () => omitExcluded(watch.next()), sampleNow: () => omitExcluded(watch.sampleNow()) };
}

/** Long enough to outlast one slow response or an election. */
const maxWaitMs = 5000;
const retryDelayMs = 300;

/**
 * Samples until the result of `evaluate` is acceptable, or returns the last result after a short timeout. A newly
 * failed request forces one more sample, because a member that freezes between its status and metrics responses still
 * looks healthy.
 */
export async function sampleUntil<T>(
  watch: Pick<MemberWatch, 'sampleNow'>,
  evaluate: (view: ClusterView) => T,
  isAcceptable: (value: T) => boolean,
): Promise<{ readonly view: ClusterView; readonly value: T }> {
  const giveUpAt = performance.now() + maxWaitMs;
  let failingBefore: readonly string[] = [];
  while (true) {
    const view = await watch.sampleNow();
    if (view === undefined) throw new Error('the run was cancelled');
    const value = evaluate(view);
    const failing = view.members.filter(hasFailedRequest).map(({ id }) => id);
    const isSettled = failing.every((id) => failingBefore.includes(id));
    if ((isAcceptable(value) && isSettled) || performance.now() > giveUpAt) return { view, value };
    failingBefore = failing;
    await pause(retryDelayMs);
  }
}

const hasFailedRequest = ({ sample }: MemberView): boolean =>
  !isOutOfReach(sample) && (sample.statusError !== undefined || sample.metricsError !== undefined);
