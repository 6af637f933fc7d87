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
  /** The remaining fields are set only while the node is cordoned. */
  readonly kubeletVersion?: string | undefined;
  /** The pods that a drain still has to evict. Without `hasAllPods`, as in recordings up to 0.8, it is a lower bound. */
  readonly podsLeft?: number | undefined;
  readonly hasAllPods?: boolean | undefined;
  /** When a pod was last seen to start terminating or to be gone. */
  readonly evictedAt?: number | undefined;
  /** An upgrade job runs on the node, and will uncordon it. */
  readonly isUpgrading?: boolean | undefined;
};

/** The names that the node of a member can have, the likelier first. RKE2 and K3s add eight hex digits to the name of the node. */
export const nodeNamesOf = (member: string): readonly string[] =>
  [...new Set([member, member.replace(/-[0-9a-f]{8}$/, '')])].filter((name) => name !== '');
