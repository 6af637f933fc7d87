import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type Authority,
  type CertificateOptions,
  issueServerCert,
  issueWrongNameCert,
  writePem,
} from '../cluster/certificates.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { type LabMember, launchMember, waitForPeerServer, waitUntilReady } from '../cluster/member.ts';
import { kill9, restart } from './signals.ts';

/** The default is a valid certificate from the cluster's CA. */
export type PeerCertificateOptions = CertificateOptions & {
  readonly isForOtherHost?: true;
  readonly authority?: Authority;
};

/** The first call takes effect when the member restarts. Later calls take effect at the next handshake. */
export async function installPeerCertificate(
  cluster: LabCluster,
  member: LabMember,
  options: PeerCertificateOptions = {},
): Promise<void> {
  const authority = options.authority ?? cluster.authority;
  if (authority === undefined) throw new Error('lab: this cluster has no TLS');
  const pem = await (options.isForOtherHost
    ? issueWrongNameCert(authority)
    : issueServerCert(authority, { commonName: 'peer', ...options }));
  const { cert, key } = writePem(join(cluster.directory, 'pki'), `peer-${member.name}`, pem);
  member.flags = [...member.flags, `--peer-cert-file=${cert}`, `--peer-key-file=${key}`];
}

/** Kills the members, restarts each with a new peer certificate, and waits until they serve peer traffic. */
export async function startWithPeerCertificate(
  cluster: LabCluster,
  members: readonly LabMember[],
  options: PeerCertificateOptions,
): Promise<void> {
  for (const member of members) await installPeerCertificate(cluster, member, options);
  await Promise.all(members.map(kill9));
  await Promise.all(members.map((member) => startWithoutQuorum(cluster, member)));
}

/** Kills all members, restarts one, and waits until it serves peer traffic. */
export async function startAlone(cluster: LabCluster, member: LabMember): Promise<void> {
  await Promise.all(cluster.members.map(kill9));
  await startWithoutQuorum(cluster, member);
}

async function startWithoutQuorum(cluster: LabCluster, member: LabMember): Promise<void> {
  // Clear the log, because the previous run has already written the line that `waitForPeerServer` looks for.
  await writeFile(member.logFile, '');
  await restart(cluster, member, { wait: false });
  await waitForPeerServer(member);
}

/** Restarts a member on another IP with the same ports. Returns the new peer URL, which the member list lacks. */
export async function moveToOtherHost(member: LabMember): Promise<string> {
  const replaceHost = (url: string) => url.replace('127.0.0.1', '127.0.0.2');
  const [peerUrl, clientUrl] = [replaceHost(member.peerUrl), replaceHost(member.clientUrl)];
  await kill9(member);
  member.flags = [
    ...member.flags,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    // The lab's client keeps using the old URL.
    `--listen-client-urls=${clientUrl},${member.clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
  ];
  await launchMember(member, { initialCluster: `${member.name}=${peerUrl}`, state: 'existing' });
  await waitUntilReady([member]);
  return peerUrl;
}
