import {
  countVoters,
  hasResponded,
  isConnectionRejected,
  isHostUnreachable,
  isLostByPeers,
  isOnThisHost,
  isReconnecting,
  isRefusal,
  isUnobservable,
  isWitnessed,
  seesLeader,
} from './access.ts';
import type { ClusterSample, ErrorKind, MemberSample } from './sample.ts';

/** How a member is away. */
export type AbsenceKind =
  | 'hung' // It serves metrics, but not its API.
  | 'silent' // Requests time out.
  | 'port-closed'
  | 'host-unreachable'
  | 'cut-off' // It responds, but does not see the leader that the others follow.
  | 'isolated' // It is local and has no leader, and no other host responds.
  | 'unobserved'; // The error says nothing about its process.

/** The ways in which a member is down. If one episode shows several, the last one in this list describes it. */
export const downKinds: readonly AbsenceKind[] = ['hung', 'silent', 'port-closed', 'host-unreachable'];

/** Completes a sentence that starts with the member's name. */
export const pastAbsences: Readonly<Record<AbsenceKind, string>> = {
  hung: 'was unresponsive',
  silent: 'was unresponsive',
  'port-closed': 'was down',
  'host-unreachable': 'was unreachable',
  'cut-off': 'was cut off',
  isolated: 'had no quorum',
  unobserved: 'was away',
};

/** Returns undefined if the member is present. `hadStatus` says whether its API has ever responded. */
export function classifyAbsence(
  sample: ClusterSample,
  member: MemberSample,
  hadStatus: boolean,
): AbsenceKind | undefined {
  const { status, statusError: error, metrics } = member;
  if (status !== undefined || isRefusal(error)) return classifyResponding(sample, member);
  // While etcd stops or starts, it serves metrics but not its API. Some clusters never show us more than that.
  if (metrics !== undefined && (error === undefined || (!hadStatus && error.kind !== 'timeout')))
    return classifyResponding(sample, member);
  if (isReconnecting(member) || isWitnessed(member)) return undefined;
  if (isUnobservable(member) || isMisconfigured(member)) return 'unobserved';
  if (isConnectionRejected(error)) return 'port-closed';
  if (metrics !== undefined) return 'hung';
  return isHostUnreachable(error) ? 'host-unreachable' : 'silent';
}

/** A reboot cannot explain these errors. */
export const isMisconfigured = ({ statusError }: MemberSample): boolean => configErrors.has(statusError?.kind);

const configErrors: ReadonlySet<ErrorKind | undefined> = new Set(['tls', 'cluster-mismatch', 'unstarted'] as const);

/** Whether no other host responds, which a fault of etcdoc's own host would also cause. */
export const areOtherHostsSilent = ({ members }: ClusterSample): boolean =>
  members.every((member) => isOnThisHost(member) || isSilent(member));

const isSilent = (member: MemberSample): boolean =>
  !hasResponded(member) &&
  (member.statusError?.kind === 'timeout' ||
    isHostUnreachable(member.statusError) ||
    (member.witness !== undefined && isLostByPeers(member)));

function classifyResponding(sample: ClusterSample, member: MemberSample): AbsenceKind | undefined {
  if (seesLeader(member) !== false) return undefined;
  const { healthy, needed } = countVoters(sample);
  if (healthy >= needed) return 'cut-off';
  const remote = sample.members.filter((other) => !isOnThisHost(other));
  return remote.length > 1 && areOtherHostsSilent(sample) ? 'isolated' : undefined;
}
