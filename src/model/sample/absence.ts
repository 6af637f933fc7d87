import { getAccess, isHostUnreachable, isLearner, isOnThisHost, seesLeader } from './access.ts';
import type { ClusterSample, MemberSample } from './sample.ts';

/** How a running member is missing from its cluster: it does not respond, or it responds but has lost the others. */
export type Absence = 'silent' | 'no-route' | 'cut-off';

/** Returns undefined if the member is present, has exited, or could be hidden by a problem of etcdoc's own host. */
export function classifyAbsence({ members }: ClusterSample, member: MemberSample): Absence | undefined {
  const hasLeader = seesLeader(member);
  if (hasLeader === true) return undefined;
  const others = members.filter((other) => other !== member && !isLearner(other));
  const isClusterUp = others.some((other) => seesLeader(other) === true);
  const isLocal = isOnThisHost(member);
  if (hasLeader === false)
    return isClusterUp || (isLocal && others.length > 1 && others.every(isSilent)) ? 'cut-off' : undefined;
  if (!isSilent(member) || !(isClusterUp || isLocal)) return undefined;
  return isHostUnreachable(member.statusError) ? 'no-route' : 'silent';
}

const isSilent = (member: MemberSample): boolean =>
  getAccess(member) === 'down' && (member.statusError?.kind === 'timeout' || isHostUnreachable(member.statusError));
