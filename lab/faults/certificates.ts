import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueServerCert, makeExpiredOptions, makeExpiringOptions } from '../cluster/certificates.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { type LabMember, waitUntilReady } from '../cluster/member.ts';
import { restart } from '../inject/signals.ts';
import { installPeerCertificate, startWithPeerCertificate } from '../inject/startup-faults.ts';
import type { Faults } from './fault.ts';

export const certificateFaults = {
  'expired-certificate': {
    description: 'the server certificate has expired, and a follower restarts',
    cluster: { tls: 'mtls' },
    inject: async (cluster, member) => {
      await replaceServerCertificate(cluster, makeExpiredOptions(1));
      // Open connections keep working, so the restart forces a new handshake.
      await restart(cluster, member, { wait: false });
      return { recover: () => replaceServerCertificate(cluster, {}) };
    },
    expected: { cause: 'certificate' },
  },
  'expiring-certificate': {
    description: 'the server certificate expires in three days',
    cluster: { tls: 'mtls' },
    isPreexisting: true,
    inject: async (cluster) => {
      await replaceServerCertificate(cluster, makeExpiringOptions(3));
      return { recover: () => replaceServerCertificate(cluster, {}) };
    },
    // An open connection does not show a renewed certificate, and etcdoc checks for one once a minute.
    expected: { cause: 'certificate', settleSeconds: 65 },
  },
  'peer-certificate-one': {
    description: 'a member restarts with a peer certificate that lacks its address',
    reports: ['siderolabs/talos#6110'],
    cluster: { tls: 'mtls' },
    inject: async (cluster, member) => {
      await startWithPeerCertificate(cluster, [member], { isForOtherHost: true });
      return { recover: () => renewPeerCertificates(cluster, [member]) };
    },
    headline: ({ name }) => new RegExp(`AT RISK.*peer certificate of ${name} lacks its address`),
    expected: { cause: 'peer-certificate' },
  },
  'peer-certificate-all': {
    description: 'all members were started with peer certificates without clientAuth',
    reports: ['etcd-io/etcd#19799', 'etcd-io/etcd#15949'],
    cluster: { tls: 'mtls' },
    isPreexisting: true,
    inject: async (cluster) => {
      await startWithPeerCertificate(cluster, cluster.members, { usage: ['server'] });
      return { endpoints: cluster.endpoints, recover: () => renewPeerCertificates(cluster, cluster.members) };
    },
    headline: () => /NO ANSWER.*All 3 peer certificates lack clientAuth/,
    expected: { cause: 'peer-certificate' },
  },
} satisfies Faults;

/** Applies to all members without a restart, because etcd reloads the files at each handshake. */
async function replaceServerCertificate(cluster: LabCluster, options: Parameters<typeof issueServerCert>[1]) {
  if (cluster.authority === undefined) throw new Error('the cluster has no TLS');
  const pair = await issueServerCert(cluster.authority, options);
  writeFileSync(join(cluster.directory, 'pki', 'server.crt'), pair.cert);
  writeFileSync(join(cluster.directory, 'pki', 'server.key'), pair.key);
}

async function renewPeerCertificates(cluster: LabCluster, members: readonly LabMember[]): Promise<void> {
  for (const member of members) await installPeerCertificate(cluster, member);
  await waitUntilReady(members);
}
