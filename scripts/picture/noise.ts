import type { CauseId } from '../../src/model/view/cause.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

/** The problem that a scene causes on purpose, and the time until which it left the cluster alone (epoch ms). */
export type StagedProblem = { readonly cause: CauseId; readonly healthyAt: number };

/** Lists the warnings that the scene did not stage, such as those that a busy host causes. */
export function findNoise(
  { timeline = [], writes }: Pick<ClusterView, 'timeline' | 'writes'>,
  staged: StagedProblem,
): string[] {
  const events = timeline
    .filter(({ kind }) => kind === 'incident')
    .filter(({ cause, at }) => cause !== staged.cause || at < staged.healthyAt)
    .map(({ short }) => `the event "${short}"`);
  return writes?.problem === undefined ? events : [...events, `the note "${writes.problem}"`];
}
