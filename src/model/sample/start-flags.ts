/** Of the command line of a member's etcd. A flag that is not there may still be set in its environment. */
export type StartFlags = {
  readonly heartbeatMs?: number | undefined;
  readonly electionMs?: number | undefined;
  readonly forcesNewCluster?: boolean | undefined;
  /** The flags with a number, duration or boolean as value, each as `name=value`. */
  readonly tuning?: readonly string[] | undefined;
};
