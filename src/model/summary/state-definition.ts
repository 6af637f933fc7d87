import type { CheckId } from '../core/check-id.ts';
import type { Level } from '../core/severity.ts';
import type { Step } from '../core/step.ts';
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

export type StateColor = 'red' | 'orange' | 'green' | 'blue' | 'gray';

export type Badge = {
  readonly label: (typeof badgeLabels)[number];
  readonly level: Level;
  readonly reason?: string | undefined;
  /** Decided by `pickStateColor`. The label and the level do not imply it. */
  readonly color: StateColor;
};

export type StateDefinition = Omit<Badge, 'color'> & {
  readonly applies: (view: ClusterView) => boolean;
  /** Checks and causes that explain this state name it by this id. */
  readonly id?: ClusterStateId;
  /** Any problem explains this state, because the state only repeats that there is one. */
  readonly isGeneric?: true;
  /** The headline unless a problem explains the state. */
  readonly headline: (view: ClusterView) => string;
  /** Describes the requests that still work. */
  readonly stillWorks: string | ((view: ClusterView) => string);
  /** The advice if no problem has any. */
  readonly steps?: readonly Step[];
  /** Whether the state itself shows that clients are affected now. An `outage` always does. */
  readonly affectsClients?: (view: ClusterView) => boolean;
  /** Whether the state is due to etcdoc's own connection, and so says nothing about clients. */
  readonly isUnobserved?: (view: ClusterView) => boolean;
  /** The cluster itself is healthy, or its downtime is planned. */
  readonly isInformational?: true;
  /** Describes the requests that fail. The alert of `check` gives the start time. */
  readonly outage?: { readonly text: string; readonly check: CheckId } | undefined;
};
