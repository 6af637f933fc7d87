import { execFile } from 'node:child_process';
import { renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { kill9 } from '../inject/signals.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';
import type { LabCluster } from './lab-cluster.ts';
import { isRunning, type LabMember, launchMember, waitUntilReady } from './member.ts';
import { promote } from './membership.ts';

const run = promisify(execFile);

/** Restores a member from its own snapshot as a single-member cluster. Needs etcd 3.5 or later, without TLS. */
export async function restoreSingleMember(cluster: LabCluster, member: LabMember): Promise<void> {
  const { etcdctl } = await resolveEtcdBinary(member.version);
  const [file, restored] = [join(cluster.directory, 'backup.db'), `${member.dataDir}.restored`];
  await run(etcdctl, ['--endpoints', member.clientUrl, 'snapshot', 'save', file]);
  await run(join(dirname(etcdctl), 'etcdutl'), [
    ...['snapshot', 'restore', file, '--data-dir', restored, '--name', member.name],
    ...['--initial-cluster', `${member.name}=${member.peerUrl}`, '--initial-advertise-peer-urls', member.peerUrl],
    ...['--bump-revision', '1000000000', '--mark-compacted'],
  ]);
  await restartWithData(member, restored);
}

/** Restarts a member with `directory` as its data. The previous data directory gets the suffix `.old`. */
async function restartWithData(member: LabMember, directory: string): Promise<void> {
  await kill9(member);
  renameSync(member.dataDir, `${member.dataDir}.old`);
  renameSync(directory, member.dataDir);
  await launchMember(member, { initialCluster: `${member.name}=${member.peerUrl}`, state: 'existing' });
  await waitUntilReady([member]);
}

/** Adds a member that lost its data back to the running cluster as a learner, then promotes it. */
export async function rejoinMember(cluster: LabCluster, member: LabMember): Promise<void> {
  const [voter] = cluster.members.filter(isRunning);
  // etcd rejects this with "unhealthy cluster" until the peers have been connected for five seconds.
  await eventually(() => voter?.api.memberAdd(member.peerUrl, true), { label: 'adding a member' });
  await startAndPromote(cluster, member);
}

/** Starts a member that was added as a learner, and promotes it. */
async function startAndPromote(cluster: LabCluster, member: LabMember): Promise<void> {
  const members = [...cluster.members.filter(isRunning), member];
  const initialCluster = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
  await launchMember(member, { initialCluster, state: 'existing' });
  await waitUntilReady([member]);
  await promote(cluster, member);
  await eventually(async () => !(await member.api.status()).isLearner, { label: 'the learner applying its promotion' });
}
