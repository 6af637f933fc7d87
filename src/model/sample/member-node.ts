/** The node of Kubernetes on which a member runs, as etcd has it. Times are wall ms. */
export type MemberNode = {
  readonly name: string;
  /** Whether it takes no new pods. */
  readonly cordoned: boolean;
  /** When it was cordoned at the latest, as far as its managed fields tell. */
  readonly cordonedAt?: number | undefined;
  /** Whether its condition Ready is true and no taint says otherwise; undefined where it has neither. */
  readonly ready?: boolean | undefined;
  /** When its kubelet last renewed its lease, by the clock of the node. */
  readonly kubeletAt?: number | undefined;
  /** Of a cordoned node: the pods that the log has shown on it, and that a drain has still to take away. Undefined where that is not known. */
  readonly podsLeft?: number | undefined;
  /** Of a cordoned node: when the log last showed that a pod was told to leave it, or was gone. */
  readonly evictedAt?: number | undefined;
};

/** The names that the node of a member can have, the likelier first. RKE2 and K3s add eight hex digits to the name of the node. */
export const nodeNamesOf = (member: string): readonly string[] =>
  [...new Set([member, member.replace(/-[0-9a-f]{8}$/, '')])].filter((name) => name !== '');
