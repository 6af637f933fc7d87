/** What a WAL entry or bucket entry says about the cluster itself. The field names are part of `-o json`. */
export type EntryDetails = {
  /** What a request asks for, such as `add`, `promote` or `disarm`. */
  readonly action?: string | undefined;
  /** Member IDs are in hex, as etcd prints them. */
  readonly memberId?: string | undefined;
  readonly name?: string | undefined;
  readonly learner?: boolean | undefined;
  readonly peerUrls?: readonly string[] | undefined;
  readonly clientUrls?: readonly string[] | undefined;
  readonly voters?: readonly string[] | undefined;
  readonly learners?: readonly string[] | undefined;
  readonly alarm?: string | undefined;
  readonly revision?: number | undefined;
  readonly index?: number | undefined;
  readonly term?: number | undefined;
  /** The cluster version, the storage version, or the target of a downgrade. */
  readonly version?: string | undefined;
  readonly enabled?: boolean | undefined;
  readonly ttlSeconds?: number | undefined;
  /** As of the lease's last checkpoint. */
  readonly remainingSeconds?: number | undefined;
  /** The IDs of the leases in a checkpoint. */
  readonly leases?: readonly string[] | undefined;
};
