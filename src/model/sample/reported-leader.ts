import { seesLeader } from './access.ts';
import { labelAmong } from './labels.ts';
import type { ClusterSample } from './sample.ts';
import { total } from './series-index.ts';

/** The leader by the answers of one sample: a member, none, or unknown because no member could be asked. */
export type ReportedLeader =
  | { readonly state: 'leader'; readonly id: string; readonly name: string; readonly term?: bigint | undefined }
  | { readonly state: 'none' }
  | { readonly state: 'unknown' };

/** The leader that is reported with the highest term: an old leader that is cut off still reports itself, with a lower term. */
export function reportedLeader(sample: ClusterSample): ReportedLeader {
  let best: { id: string; term: bigint } | undefined;
  let asked = false;
  for (const member of sample.members) {
    const seen = seesLeader(member);
    if (seen !== undefined) asked = true;
    const { status } = member;
    if (!seen || !status?.leaderId) continue;
    if (!best || status.term > best.term || (status.term === best.term && status.leaderId === member.id)) {
      best = { id: status.leaderId, term: status.term };
    }
  }
  if (best) return { state: 'leader', id: best.id, name: nameOf(sample, best.id), term: best.term };
  const own = sample.members.find(
    ({ status, metrics }) => !status && metrics && (total(metrics.set, 'etcd_server_is_leader') ?? 0) > 0,
  );
  if (own) return { state: 'leader', id: own.id, name: labelAmong(sample.members, own) };
  const seen = sample.members.some((member) => seesLeader(member));
  return asked && !seen ? { state: 'none' } : { state: 'unknown' };
}

export function sameLeader(a: ReportedLeader, b: ReportedLeader): boolean {
  if (a.state !== 'leader' || b.state !== 'leader') return a.state === b.state;
  return a.id === b.id && a.name === b.name && (a.term === b.term || a.term === undefined || b.term === undefined);
}

function nameOf(sample: ClusterSample, id: string): string {
  return labelAmong(sample.members, sample.members.find((member) => member.id === id) ?? { id, name: '' });
}
