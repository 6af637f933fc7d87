import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { etcdBinary } from '../../test/lab/binaries.ts';
import { restart } from '../../test/lab/faults.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { currentLeader, someFollower } from '../../test/lab/leadership.ts';
import { type LabMember, untilReady } from '../../test/lab/member.ts';
import { givePeerCertificate, moveToOtherHost, startAlone, startWithPeerCertificate } from '../../test/lab/starts.ts';
import type { Troubles } from './trouble.ts';

/** Members that have started and do not find their peers. */
export const starts: Troubles = {
  'peer-certificate-one': {
    words: 'a member was started with a peer certificate that lacks its address',
    reports: ['siderolabs/talos#6110'],
    cause: 'peer-certificate',
    cluster: { tls: 'mtls' },
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      await startWithPeerCertificate(cluster, [member], { isForOtherHost: true });
      return {
        headline: new RegExp(`AT RISK.*peer certificate of ${member.name} lacks its address`),
        heal: () => renew(cluster, [member]),
      };
    },
  },
  'peer-certificate-all': {
    words: 'all members were started with peer certificates without clientAuth',
    reports: ['etcd-io/etcd#19799', 'etcd-io/etcd#15949'],
    cause: 'peer-certificate',
    cluster: { tls: 'mtls' },
    isFound: true,
    begin: async (cluster) => {
      await startWithPeerCertificate(cluster, cluster.members, { usage: ['server'] });
      return {
        headline: /NO ANSWER.*All 3 peer certificates lack clientAuth/,
        endpoints: cluster.endpoints,
        heal: () => renew(cluster, cluster.members),
      };
    },
  },
  'cold-start': {
    words: 'all members went down, and one is back',
    reports: ['k3s-io/k3s#5369'],
    cause: 'member-starting',
    isFound: true,
    begin: async (cluster) => {
      const [back, ...others] = cluster.members as [LabMember, ...LabMember[]];
      await startAlone(cluster, back);
      const heal = async () => {
        for (const member of others) await restart(cluster, member, { wait: false });
        await untilReady(cluster.members);
      };
      return {
        headline: new RegExp(`NO ANSWER.*${back.name} has started and waits for`),
        endpoints: cluster.endpoints,
        heal,
      };
    },
  },
  'moved-address': {
    words: 'a member was started on another address than the member list has',
    reports: ['k3s-io/k3s#5991', 'rancher/rke2#5651'],
    cause: 'partition',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      const peerUrl = await moveToOtherHost(member);
      const heal = async () => {
        const [{ etcdctl }, { clientUrl }] = await Promise.all([etcdBinary('3.5'), currentLeader(cluster)]);
        await promisify(execFile)(etcdctl, [
          `--endpoints=${clientUrl}`,
          'member',
          'update',
          member.id,
          `--peer-urls=${peerUrl}`,
        ]);
      };
      return { headline: new RegExp(`DEGRADED.*${member.name} runs, but does not listen at its address`), heal };
    },
  },
};

/** New files, and no restart. */
async function renew(cluster: LabCluster, members: readonly LabMember[]): Promise<void> {
  for (const member of members) await givePeerCertificate(cluster, member);
  await untilReady(members);
}
