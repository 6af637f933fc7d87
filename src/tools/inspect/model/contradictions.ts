import { joinFirstFew } from '../../../util/strings.ts';
import type { FileNote } from './assessment.ts';

/** The latest state of the cluster that one source shows, such as a member's log. IDs are in hex. */
export type ClusterClaim = {
  readonly source: string;
  readonly clusterId?: string | undefined;
  /** Set only if the source names the leader of that very term. */
  readonly leader?: { readonly id: string; readonly term: number } | undefined;
};

export type Contradiction = FileNote & {
  readonly id: 'different-leaders' | 'different-clusters';
  readonly severity: 'warning' | 'critical';
};

/** Reports sources that cannot describe the same cluster. Sources from different times can agree despite that. */
export function findContradictions(claims: readonly ClusterClaim[]): Contradiction[] {
  const clusters = groupSources(claims, ({ clusterId }) => clusterId);
  if (clusters.length > 1) {
    const text = `the files are from ${clusters.length} clusters: ${describeGroups(clusters)}`;
    const steps = [
      'If these members should form one cluster, compare their --initial-cluster and data directories. Otherwise, pass the files of each cluster separately.',
    ];
    return [{ id: 'different-clusters', severity: 'warning', text, steps }];
  }
  // Raft elects at most one leader per term.
  return [...Map.groupBy(claims, ({ leader }) => leader?.term)].flatMap(([term, group]): Contradiction[] => {
    const leaders = groupSources(group, ({ leader }) => leader?.id);
    if (leaders.length < 2) return [];
    const text = `the files name ${leaders.length} leaders for term ${term}: ${describeGroups(leaders)}`;
    const steps = [
      'Unless the files are from before and after a restore, these are separate clusters. Compare the member list on each host, and snapshot each one before you change anything.',
    ];
    // Without the cluster IDs, somebody can simply have mixed up the files of two clusters.
    const severity = group.every(({ clusterId }) => clusterId !== undefined) ? 'critical' : 'warning';
    return [{ id: 'different-leaders', severity, text, steps }];
  });
}

type SourceGroup = readonly [value: string, sources: readonly string[]];

function groupSources(claims: readonly ClusterClaim[], getValue: (claim: ClusterClaim) => string | undefined) {
  // Tools differ in whether they pad IDs with zeros.
  return [...Map.groupBy(claims, (claim) => getValue(claim)?.replace(/^0+/, ''))].flatMap(
    ([value, group]): SourceGroup[] => (value ? [[value, [...new Set(group.map(({ source }) => source))]]] : []),
  );
}

const describeGroups = (groups: readonly SourceGroup[]): string =>
  joinFirstFew(
    groups.map(([value, sources]) => `${value} (${joinFirstFew(sources, 3)})`),
    4,
  );
