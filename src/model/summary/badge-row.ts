import type { CheckId } from '../basics/check-id.ts';
import type { Level } from '../basics/severity.ts';
import type { ClusterStateId } from '../basics/traits.ts';
import type { ClusterView } from '../view/view.ts';

/** ★ The states of a cluster for its clients, worst first. */
export const badgeWords = [
  'NO ANSWER',
  'NO WRITES',
  'AT RISK',
  'UNHEALTHY',
  'DEGRADED',
  'UNKNOWN',
  'MAINTENANCE',
  'NOTICE',
  'HEALTHY',
] as const;

/** The state of the cluster for its clients, in one or two words; `why` gives the reason. */
export type Badge = {
  readonly word: (typeof badgeWords)[number];
  readonly level: Level;
  readonly why?: string | undefined;
};

export type BadgeRow = Badge & {
  readonly holds: (view: ClusterView) => boolean;
  /** Checks and causes that explain this state name it by this id. */
  readonly id?: ClusterStateId;
  /** Whether its own headline says more than whatever else is found. */
  readonly tellsItself?: true;
  /** The headline if no problem is found. */
  readonly headline: (view: ClusterView) => string;
  /** What still works. */
  readonly works: string | ((view: ClusterView) => string);
  /** What fails, and the check whose alert tells since when. */
  readonly fails?: { readonly what: string; readonly since: CheckId } | undefined;
};
