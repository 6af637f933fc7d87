import type { ServerLogLocation } from '../../model/commands/distribution-profile.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import type { Visibility } from './visibility.ts';

/** Where the local etcd has its files, ports and process. */
export type EtcdLocation = {
  /** The mount point of the host's root file system. */
  readonly root: string;
  /** Defaults to the whole host. */
  readonly visibility?: Visibility | undefined;
  readonly distribution?: DistributionId | undefined;
  /** Both paths include `root`. `walDir` is set only if the WAL has a separate directory. */
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  readonly clientPorts: readonly number[];
  readonly pid?: number | undefined;
  /** Undefined if the distribution's default locations apply. */
  readonly logs?: readonly ServerLogLocation[] | undefined;
  /** Whether the data directory was discovered, but could not be verified to belong to this cluster. */
  readonly isUnverified?: boolean | undefined;
  /** Why the monitored etcd was not found on this host. If set, no other local etcd must be inspected instead. */
  readonly problem?: string | undefined;
};

export type EtcdDirectories = Partial<EtcdLocation>;
