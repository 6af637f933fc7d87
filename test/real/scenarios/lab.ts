import { join } from 'node:path';
import { afterEach, inject } from 'vitest';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { filterTestable } from '../../lab/binaries.ts';
import type { Authority, PemFiles } from '../../lab/certificates.ts';
import { startCluster } from '../../lab/cluster.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { waitForLeader } from '../../lab/leadership.ts';
import type { LabMember } from '../../lab/member.ts';
import type { ClusterOptions } from '../../lab/options.ts';
import { eventually } from '../../lab/wait.ts';
import { isWell, rowOf } from './view-words.ts';
import { type Watch, type WatchOptions, watch } from './watch.ts';

declare module 'vitest' {
  interface ProvidedContext {
    scenarioClusters: 'first' | 'all';
  }
}

/** The clusters on which this run plays a scenario. `npm test` and the run on the newest etcd use only the first. */
export function clustersHere<const Cluster extends ClusterOptions>(clusters: readonly Cluster[]): readonly Cluster[] {
  if (inject('scenarioClusters') === 'first') return clusters.slice(0, 1);
  return clusters.filter(({ version = '3.4' }) => filterTestable(version).length > 0);
}

/** Clusters and watches that are stopped after each test of the file that asks for it. */
export function labOfFile() {
  const open: { readonly stop: () => Promise<unknown> | undefined }[] = [];
  afterEach(async () => {
    for (const one of open.splice(0).reverse()) await one.stop();
  });
  const keep = <T extends { readonly stop: () => Promise<unknown> | undefined }>(one: T): T => {
    open.push(one);
    return one;
  };
  return {
    keep,
    cluster: async (options: ClusterOptions): Promise<LabCluster> => keep(await startCluster(options)),
    /** A watch that has seen the cluster whole. */
    watch: async (cluster: LabCluster, options: WatchOptions = {}): Promise<Watch> => {
      const one = keep(watch(cluster, options));
      await one.untilView('a cluster that is well', (view) => isWell(view, cluster.members.length));
      return one;
    },
  };
}

/** Waits until the view names the same leader as etcd does, whichever member wins the election. */
export function untilLeaderShown(watched: Watch, cluster: LabCluster): Promise<ClusterView> {
  const compare = async () => {
    const { name } = await waitForLeader(cluster);
    const view = await watched.nextSamples(1);
    return view.leader.name === name && rowOf(view, name).role === 'leader' && view;
  };
  return eventually(compare, { label: 'the leader in the view' });
}

/** The members but these. */
export function othersOf(cluster: LabCluster, ...out: readonly LabMember[]): LabMember[] {
  return cluster.members.filter((member) => !out.includes(member));
}

/** The authority of a cluster with TLS, and where its client's and servers' pairs lie: etcd reads its own again at every handshake. */
export function pkiOf(cluster: LabCluster): {
  readonly authority: Authority;
  readonly client: PemFiles;
  readonly server: PemFiles;
} {
  const { authority, tls, directory } = cluster;
  if (authority === undefined || tls === undefined) throw new Error('a cluster without TLS');
  const of = (ending: string) => join(directory, 'pki', `server.${ending}`);
  return { authority, client: tls, server: { cert: of('crt'), key: of('key') } };
}
