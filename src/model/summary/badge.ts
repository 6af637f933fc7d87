import type { ClusterView } from '../view/view.ts';
import type { Badge, BadgeRow } from './badge-row.ts';
import { badges } from './states.ts';

/** The worst state that applies now. */
export function badgeOf(view: ClusterView): Badge {
  const { word, level, why } = rowFor(view) ?? healthy;
  return { word, level, why };
}

/** The same with all that its row tells; undefined for a cluster that is well. */
export const rowFor = (view: ClusterView): BadgeRow | undefined => badges.find(({ holds }) => holds(view));

export const healthy: Badge = { word: 'HEALTHY', level: 'ok' };
