import type { MemberSample } from '../../model/sample/sample.ts';

/** Whether a user in the WAL is the common name of a member's server certificate. */
export type IsServerName = (user: string) => boolean;

/**
 * Extends the known common names to the other members: if one contains a member's name, theirs follow the same pattern.
 * If none is known, assumes the name that K3s and RKE2 use, and the member names, which kubeadm uses.
 */
export function matchServerNames(commonNames: readonly string[], memberNames: readonly string[]): IsServerName {
  const names = new Set(commonNames.length > 0 ? commonNames : ['etcd-server', ...memberNames]);
  for (const known of commonNames)
    for (const own of memberNames.filter((name) => known.includes(name)))
      for (const other of memberNames) names.add(known.split(own).join(other));
  return (user) => names.has(user);
}

export const matchPolledServerNames = (members: readonly MemberSample[]): IsServerName =>
  matchServerNames(
    members.flatMap(({ servingCertName }) => servingCertName ?? []),
    members.flatMap(({ name }) => name || []),
  );
