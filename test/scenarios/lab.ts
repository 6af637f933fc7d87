import { join } from 'node:path';
import { afterEach } from 'vitest';
import type { Authority, PemFiles } from '../../lab/cluster/certificates.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import type { ClusterOptions } from '../../lab/cluster/options.ts';
import { filterTestable } from '../../lab/servers/binaries.ts';
import { eventually } from '../../lab/wait.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { getMemberRow, isClusterHealthy } from './view-queries.ts';
import { startWatch, type Watch, type WatchOptions } from './watch.ts';

/** Selects the clusters for a scenario. A run that is limited to one etcd release uses only the first. */
export function selectClusters<const Cluster extends ClusterOptions>(clusters: readonly Cluster[]): readonly Cluster[] {
  if (process.env.ETCDOC_LAB_VERSION) return clusters.slice(0, 1);
  return clusters.filter(({ version = '3.4' }) => filterTestable(version).length > 0);
}

/** Returns functions that start clusters and watches. They and anything passed to `keep` stop after each test. */
export function setUpLab() {
  const open: { readonly stop: () => Promise<unknown> | undefined }[] = [];
  afterEach(async () => {
    for (const resource of open.splice(0).reverse()) await resource.stop();
  });
  const keep = <T extends { readonly stop: () => Promise<unknown> | undefined }>(resource: T): T => {
    open.push(resource);
    return resource;
  };
  return {
    keep,
    cluster: async (options: ClusterOptions): Promise<LabCluster> => keep(await startCluster(options)),
    /** Starts a watch and waits until it shows a healthy cluster. */
    watch: async (cluster: LabCluster, options: WatchOptions = {}): Promise<Watch> => {
      const watched = keep(startWatch(cluster, options));
      await watched.untilView('a healthy cluster', (view) => isClusterHealthy(view, cluster.members.length));
      return watched;
    },
  };
}

/** Waits until the view names the same leader as etcd does, whichever member wins the election. */
export function waitForLeaderInView(watched: Watch, cluster: LabCluster): Promise<ClusterView> {
  const compare = async () => {
    const { name } = await waitForLeader(cluster);
    const view = await watched.nextSamples(1);
    return view.leader.name === name && getMemberRow(view, name).role === 'leader' && view;
  };
  return eventually(compare, { label: 'the leader in the view' });
}

/** Returns all members except `excluded`. */
export function listOtherMembers(cluster: LabCluster, ...excluded: readonly LabMember[]): LabMember[] {
  return cluster.members.filter((member) => !excluded.includes(member));
}

/** Returns a TLS cluster's CA and the paths of its key pairs. etcd reloads the server pair at every handshake. */
export function getClusterPki(cluster: LabCluster): {
  readonly authority: Authority;
  readonly client: PemFiles;
  readonly server: PemFiles;
} {
  const { authority, tls, directory } = cluster;
  if (authority === undefined || tls === undefined) throw new Error('the cluster has no TLS');
  const toServerPath = (extension: string) => join(directory, 'pki', `server.${extension}`);
  return { authority, client: tls, server: { cert: toServerPath('crt'), key: toServerPath('key') } };
}
