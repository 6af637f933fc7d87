import { execFile } from 'node:child_process';
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { encodeProtobufObject } from '../clients/kubernetes-object.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import { joinCluster, type LabMember } from '../cluster/member.ts';
import { addMember } from '../cluster/membership.ts';
import { sleep } from '../wait.ts';
import { type AppliedFault, toOpeningFile } from './truth.ts';

const openAfterMs = 60_000;
/** On a busy host, the past arrives some samples after the first. */
const openingSamples = 6;

/** A minute after a fault, opens a new etcdoc beside each member, and records its first samples. */
export async function recordOpenings(
  { members }: LabCluster,
  fault: AppliedFault,
  { program, directory }: { readonly program: string; readonly directory: string },
): Promise<void> {
  await sleep(fault.recoveredAt + openAfterMs / 2 - Date.now());
  for (const member of members.slice(2, 3)) rotateLog(member);
  await sleep(fault.recoveredAt + openAfterMs - Date.now());
  const record = ({ name, clientUrl, dataDir }: LabMember) => {
    const file = join(directory, toOpeningFile(fault, name));
    return promisify(execFile)(program, [
      'record',
      file,
      '--count',
      String(openingSamples),
      '--endpoints',
      clientUrl,
      '--data-dir',
      dataDir,
    ]);
  };
  await Promise.all(members.map(record));
}

/** Moves the lines into a compressed file that is named as the kubelet names it. */
function rotateLog({ logFile }: LabMember): void {
  const stamp = new Date().toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
  const lines = readFileSync(logFile);
  truncateSync(logFile);
  writeFileSync(`${logFile}.${stamp}.gz`, gzipSync(lines));
}

/** Adds voters without learners. Writes wait until the first has started, which logs only warnings. */
export async function growCluster(cluster: LabCluster, names: readonly string[]): Promise<AppliedFault> {
  const { name: leader } = await waitForLeader(cluster);
  const startedAt = Date.now();
  for (const name of names) {
    const member = await addMember(cluster, name, { start: false });
    if (name === names[0]) {
      member.flags = [...member.flags, '--log-level=warn'];
      await sleep(8000);
    }
    await joinCluster(member, cluster.members.map((one) => `${one.name}=${one.peerUrl}`).join());
  }
  const recoveredAt = Date.now();
  const { name: nextLeader, api } = await waitForLeader(cluster);
  const hadElection = (await api.status()).term > 2;
  return {
    kind: 'growth',
    members: names,
    leader,
    nextLeader,
    hadElection,
    startedAt,
    removedAt: recoveredAt,
    recoveredAt,
  };
}

/** For two seconds, a host whose clock is 80 seconds ahead renews a lease. The next fault falls within that jump. */
export async function renewLeaseAhead(cluster: LabCluster): Promise<void> {
  for (const pauseMs of [1000, 20_000]) {
    const managers = [{ name: 'kube-apiserver', seconds: Math.floor(Date.now() / 1000) + 80 }];
    const lease = encodeProtobufObject({ kind: 'Lease', name: 'ahead', managers, data: {} });
    await (await waitForLeader(cluster)).api.put('/registry/leases/kube-system/ahead', lease);
    await sleep(pauseMs);
  }
}
