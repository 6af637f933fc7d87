import type { FieldDisk } from '../inject/field-disks.ts';
import type { EtcdVersion } from '../servers/binaries.ts';
import type { Usage } from './certificates.ts';

/** The default is one member of etcd 3.4 without TLS. */
export type ClusterOptions = {
  readonly members?: 1 | 3 | 5 | 7 | undefined;
  readonly version?: EtcdVersion | undefined;
  /** One version per member, for mixed clusters. Overrides `version`. */
  readonly versions?: readonly EtcdVersion[] | undefined;
  readonly tls?: 'none' | 'mtls' | undefined;
  /** Extended key usage of the server certificate; without 'client' the JSON gateway fails. */
  readonly serverUsage?: readonly Usage[] | undefined;
  /** Common name of the client certificate; '' for none. */
  readonly clientName?: string | undefined;
  readonly quotaBytes?: number | undefined;
  readonly heartbeatMs?: number | undefined;
  readonly electionMs?: number | undefined;
  readonly snapshotCount?: number | undefined;
  /** Also serves /metrics over plain HTTP on a separate port. */
  readonly metricsUrls?: boolean | undefined;
  /** Serves HTTP on a separate port and only gRPC on the client port, as RKE2 and K3s do (3.5 only). */
  readonly splitHttp?: boolean | undefined;
  /** With 'loopback', members use one port on separate hosts. All advertise 127.0.0.1, where only the first listens. */
  readonly advertise?: 'own' | 'loopback' | undefined;
  readonly names?: readonly string[] | undefined;
  /** Puts proxies between the peers: needed for `links`. */
  readonly proxyPeers?: boolean | undefined;
  /** Turns authentication on, with the user root and this password. */
  readonly auth?: { readonly password: string } | undefined;
  /** Keeps the data on tmpfs, so that other tests cannot slow the disk. A slow disk blocks a drain. */
  readonly inMemory?: boolean | undefined;
  /** Gives every member the fsync times of a production disk. Use it with `inMemory`. */
  readonly disk?: FieldDisk | undefined;
  /** Runs a build of 3.6 with etcd's own failpoints: needed for `setFailpoint`. */
  readonly failpoints?: boolean | undefined;
  readonly extraArgs?: readonly string[] | undefined;
};
