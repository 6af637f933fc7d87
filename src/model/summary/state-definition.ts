import type { CheckId } from '../core/check-id.ts';
import type { Level } from '../core/severity.ts';
import type { ClusterStateId } from '../core/traits.ts';
import type { ClusterView } from '../view/view.ts';

/** The cluster states from a client's point of view, worst first. */
export const badgeLabels = [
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

export type Badge = {
  readonly label: (typeof badgeLabels)[number];
  readonly level: Level;
  readonly reason?: string | undefined;
};

export type StateDefinition = Badge & {
  readonly applies: (view: ClusterView) => boolean;
  /** Checks and causes that explain this state name it by this id. */
  readonly id?: ClusterStateId;
  /** The state's headline takes precedence over problems that do not explain the state. */
  readonly keepsHeadline?: true;
  /** The headline if no problem is found. */
  readonly headline: (view: ClusterView) => string;
  /** Describes the requests that still work. */
  readonly stillWorks: string | ((view: ClusterView) => string);
  /** Describes the requests that fail. The alert of `check` gives the start time. */
  readonly outage?: { readonly text: string; readonly check: CheckId } | undefined;
};
