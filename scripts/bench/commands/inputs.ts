import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { removeDirectory } from '../../../lab/children.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { step } from '../../shared/steps.ts';
import { buildEndpointFlags, createScratchDirectory } from '../bench-lab.ts';
import { writeFaultRecording } from '../inputs/faults.ts';
import { fillKeys } from '../inputs/keys.ts';
import { fillLog } from '../inputs/log.ts';
import { writeWal } from '../inputs/wal.ts';

export type Inputs = Awaited<ReturnType<typeof createInputs>>;

/** At scale 1: 23,500 keys in 60 MB, a log of 9.5 MB, a WAL of 32 MB, and 500 samples with five faults. */
export async function createInputs(scale: number) {
  const directory = createScratchDirectory();
  const toPath = (name: string) => join(directory, name);
  const [log, wal, recording, backups] = [
    toPath('etcd.log'),
    toPath('wal'),
    toPath('faults.ndjson'),
    toPath('backups'),
  ];
  const [snapshot, entries] = [join(backups, 'snapshot.db'), 8000 * scale];
  for (const path of [wal, backups]) mkdirSync(path);
  await writeFaultRecording(recording, 500 * scale);
  fillLog(log, 9.5e6 * scale);
  writeWal(wal, entries);
  const extraArgs = [`--log-outputs=stderr,${log}.live`];
  const cluster = await startCluster({ members: 3, version: '3.6', tls: 'mtls', quotaBytes: 8 * 2 ** 30, extraArgs });
  const [{ etcdctl }, flags] = [await resolveEtcdBinary('3.6'), buildEndpointFlags(cluster)];
  await step('  filling the cluster', () =>
    fillKeys(cluster.members[0] as LabMember, 23_500 * scale, 'x'.repeat(1850)),
  );
  execFileSync(etcdctl, ['snapshot', 'save', snapshot, ...flags], { stdio: 'ignore' });
  fillLog(`${log}.live`, 9.5e6 * scale);
  return {
    ...{ cluster, flags, etcdctl, log, wal, entries, recording, backups, snapshot },
    output: toPath('output'),
    [Symbol.asyncDispose]: async () => {
      await cluster.stop();
      removeDirectory(directory);
    },
  };
}
