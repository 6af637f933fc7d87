import { dropUnlistedIds } from '../../util/collections.ts';
import { timings } from '../core/timings.ts';
import type { ClusterSample, StatusSample } from '../sample/sample.ts';

/** The fields of a Status response are not read atomically, so one contradiction can be a race. */
export type Divergence = 'suspected' | 'confirmed';

type Mismatch = { readonly level: Divergence; readonly sign: number; readonly seenMono: number };

/** Members that applied the same entries have the same revision, so a gap of any size means different data. */
export function createDivergenceDetector(): (sample: ClusterSample) => ReadonlyMap<string, Divergence> {
  const mismatches = new Map<string, Mismatch>();
  return ({ members, mono }) => {
    const statuses = members.flatMap(({ id, status }) => (status ? [{ id, status }] : []));
    for (const member of statuses) updateMismatch(mismatches, member, statuses, mono);
    dropUnlistedIds(mismatches, members);
    return mismatches.size === 0 ? noDivergence : new Map([...mismatches].map(([id, { level }]) => [id, level]));
  };
}

const noDivergence: ReadonlyMap<string, Divergence> = new Map();

type Responder = { readonly id: string; readonly status: StatusSample };

function updateMismatch(mismatches: Map<string, Mismatch>, member: Responder, statuses: Responder[], mono: number) {
  const { id, status } = member;
  const trusted = statuses.filter((other) => other.id !== id && mismatches.get(other.id)?.level !== 'confirmed');
  // If every other member has diverged, they are compared with each other.
  const others = trusted.length > 0 || !mismatches.has(id) ? trusted : statuses.filter((other) => other.id !== id);
  const signs = others.map((other) => compareRevisions(status, other.status)).filter((sign) => sign !== undefined);
  const contradictions = signs.filter((sign) => sign !== 0);
  const [sign] = contradictions;
  const before = mismatches.get(id);
  if (sign !== undefined && contradictions.length > others.length / 2)
    mismatches.set(id, { level: before?.sign === sign ? 'confirmed' : 'suspected', sign, seenMono: mono });
  else if (signs.includes(0) || (before && mono - before.seenMono > timings.divergenceSeconds * 1000))
    mismatches.delete(id);
}

/**
 * Returns 1 or -1 if `a` is further ahead or behind than unapplied entries can explain, 0 if both provably agree, and
 * undefined if writes in flight prevent a comparison. An entry raises the revision by at most one.
 */
function compareRevisions(a: StatusSample, b: StatusSample): number | undefined {
  const isAhead = (high: StatusSample, low: StatusSample) =>
    high.revision > low.revision && high.revision - low.revision > high.raftIndex - low.appliedIndex;
  if (isAhead(a, b)) return 1;
  if (isAhead(b, a)) return -1;
  return a.appliedIndex === b.appliedIndex && a.revision === b.revision ? 0 : undefined;
}
