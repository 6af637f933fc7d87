import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type Authority,
  type CertificateOptions,
  serverCertificate,
  writePem,
  wrongNameCertificate,
} from './certificates.ts';
import { kill9, restart } from './faults.ts';
import type { LabCluster } from './lab-cluster.ts';
import { type LabMember, launchMember, untilReady, untilServesPeers } from './member.ts';

/** What a peer certificate is like; a good one of the cluster's CA unless given. */
export type PeerPair = CertificateOptions & { readonly isForOtherHost?: true; readonly authority?: Authority };

/** Gives a member peer files of its own, from its next start on. Where it has them already, it reads the new ones at the next handshake. */
export async function givePeerCertificate(cluster: LabCluster, member: LabMember, pair: PeerPair = {}): Promise<void> {
  const authority = pair.authority ?? cluster.authority;
  if (authority === undefined) throw new Error('lab: this cluster has no TLS');
  const pem = await (pair.isForOtherHost
    ? wrongNameCertificate(authority)
    : serverCertificate(authority, { commonName: 'peer', ...pair }));
  const { cert, key } = writePem(join(cluster.directory, 'pki'), `peer-${member.name}`, pem);
  member.flags = [...member.flags, `--peer-cert-file=${cert}`, `--peer-key-file=${key}`];
}

/** Ends these members, and then starts each with such a peer certificate; resolves when they listen for their peers. */
export async function startWithPeerCertificate(
  cluster: LabCluster,
  members: readonly LabMember[],
  pair: PeerPair,
): Promise<void> {
  for (const member of members) await givePeerCertificate(cluster, member, pair);
  await Promise.all(members.map(kill9));
  await Promise.all(members.map((member) => startWaiting(cluster, member)));
}

/** Ends all members, and starts one of them again; resolves when it listens for its peers. */
export async function startAlone(cluster: LabCluster, member: LabMember): Promise<void> {
  await Promise.all(cluster.members.map(kill9));
  await startWaiting(cluster, member);
}

async function startWaiting(cluster: LabCluster, member: LabMember): Promise<void> {
  // The log of the run before says already that it serves its peers.
  await writeFile(member.logFile, '');
  await restart(cluster, member, { wait: false });
  await untilServesPeers(member);
}

/** Starts a member on another address, with the ports that it had. The member list keeps its old peer URL; resolves with the new one. */
export async function moveToOtherHost(member: LabMember): Promise<string> {
  const moved = (url: string) => url.replace('127.0.0.1', '127.0.0.2');
  const [peerUrl, clientUrl] = [moved(member.peerUrl), moved(member.clientUrl)];
  await kill9(member);
  member.flags = [
    ...member.flags,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    // The lab goes on asking it at the old one.
    `--listen-client-urls=${clientUrl},${member.clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
  ];
  await launchMember(member, { initialCluster: `${member.name}=${peerUrl}`, state: 'existing' });
  await untilReady([member]);
  return peerUrl;
}
