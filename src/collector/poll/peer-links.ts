import type { MetricSet } from '../../model/sample/metric-set.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { total } from '../../model/sample/series-index.ts';

/** What its peers say of a member. Since 3.5 one that is frozen still counts as connected. */
export type Link = 'connected' | 'lost' | 'unknown';

/** The metrics pages that were read of these members. */
export const pagesOf = (members: readonly MemberSample[]): readonly MetricSet[] =>
  members.flatMap(({ metrics }) => metrics?.set ?? []);

/** Whether any of the members with these pages is connected to this one. A peer that was never connected is not on the page. */
export function linkTo(id: string, pages: readonly MetricSet[]): Link {
  if (pages.length === 0) return 'unknown';
  return pages.some((page) => (total(page, 'etcd_network_active_peers', { Remote: id }) ?? 0) > 0)
    ? 'connected'
    : 'lost';
}
