/** A write to a key: where, how large, by whom. The value is not in it. */
export type DescribedWrite = {
  readonly kind: 'put' | 'delete';
  readonly key: string;
  /** `pods`; for keys of others than Kubernetes what they begin with. */
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly bytes: number;
  /** The field manager of Kubernetes, or the user of etcd; undefined when the log does not tell. */
  readonly writer?: string | undefined;
  /** When the object was changed last by a manager, seconds since epoch: entries have no time of their own. */
  readonly changedAt?: number | undefined;
};

/** An entry of the write-ahead log without the values in it. */
export type DescribedEntry = {
  readonly index: number;
  readonly term: number;
  readonly kind: string;
  readonly bytes: number;
  readonly writes: readonly DescribedWrite[];
};

/** A write with all that tells which keys it meets. */
export type SingleWrite = DescribedWrite & {
  /** A delete of all keys from `key` up to this one; `\x00` stands for no end. */
  readonly end?: string | undefined;
  /** In hex. Of a put the lease that it hangs the key on; of a delete the lease with whose end the key goes. */
  readonly lease?: string | undefined;
  /** When a lease of the control plane of Kubernetes was renewed, seconds since epoch. */
  readonly renewedAt?: number | undefined;
  /** A put that leaves the key on the lease that it has. */
  readonly keepsLease?: true | undefined;
  /** It was done only if the comparisons of its transaction held (`then`), or did not (`else`). The log does not say which. */
  readonly branch?: 'then' | 'else' | undefined;
};

/** An entry as it is shown by itself. */
export type SingleEntry = Omit<DescribedEntry, 'writes'> & {
  readonly writes: readonly SingleWrite[];
  /** Who sent it, as etcd knows: its user, or the name in the certificate of the client. */
  readonly user?: string | undefined;
  /** The lease that it grants or ends, in hex. */
  readonly lease?: string | undefined;
  /** The log does not say yet that it is committed: a new leader may still replace it. */
  readonly pending?: true | undefined;
  /** The times between which it was written, ms since epoch; missing where nothing tells. */
  readonly earliest?: number | undefined;
  readonly latest?: number | undefined;
};

/** What a search has read of a log. */
export type LogReach = {
  /** Raft indexes; undefined when there was no entry. */
  readonly first?: number | undefined;
  readonly last?: number | undefined;
  /** The first and the last time that objects in it tell, ms since epoch. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** How many entries between the two are not in it, and how many records cannot be read. */
  readonly missing: number;
  readonly broken: number;
  /** Leases that ended, whose keys were looked for, and that were granted before the log begins. */
  readonly olderLeases: number;
  /** Whether there were too many keys with leases to remember all. */
  readonly tooManyLeased: boolean;
};
