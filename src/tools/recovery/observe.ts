import { join, relative } from 'node:path';
import { compareWithMember, readDataDirHistory } from '../../etcd/data-history/compare-history.ts';
import { parseStoredHistory, readStoredHistory } from '../../etcd/data-history/read-history.ts';
import { toSampleError } from '../../etcd/transport/etcd-error.ts';
import { createEtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { createClientContext } from '../../etcd/transport/member-clients.ts';
import { probePeerPort } from '../../etcd/transport/port-probe.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import { hasPrivatePort, isWitnessed } from '../../model/sample/access.ts';
import { isLoopbackUrl, privatePortText } from '../../model/sample/client-urls.ts';
import type { SampleError } from '../../model/sample/sample.ts';
import type { StoredHistory } from '../../model/stored/data-history.ts';
import type { StoredMember } from '../../model/stored/database.ts';
import { explainOutOfReach } from '../../model/view/members/members.ts';
import { toDisposable } from '../../system/disposable.ts';
import { isLoopback } from '../../util/address.ts';
import { backupDiagnostic } from '../diagnostics/backup/backup.ts';
import { hashKvDiagnostic } from '../diagnostics/hashkv.ts';
import { collectDiagnosticResult, type DiagnosticInput } from '../diagnostics/run.ts';
import { unpackSnapshot } from '../inspect/snapshot/unpack-snapshot.ts';
import type { DataFile } from './model/data-file.ts';
import { getRescuePaths, type HashComparison, type HistoryComparison, type ProbedMember } from './model/evidence.ts';
import { toUnpolledSample } from './model/shared-steps.ts';
import type { LocalMember } from './read-host.ts';

/** Requests Status at each member's client URL, whichever cluster responds there. */
export const probeMembers = (connection: LocalConnection, members: readonly StoredMember[]): Promise<ProbedMember[]> =>
  Promise.all(
    [...new Map(members.map((member) => [member.id, member])).values()].map(toUnpolledSample).map(async (member) => {
      const endpoint = pickClientUrl(member);
      if (endpoint === undefined) return { ...member, statusError: await probePeer(connection, member) };
      try {
        using client = toDisposable(createEtcdClient(endpoint, createClientContext(connection)));
        const { from, status } = await client.status(connection.commandTimeoutMs);
        return { ...member, endpoint, status, clusterId: from.clusterId, respondingId: from.memberId };
      } catch (error) {
        return { ...member, endpoint, statusError: toSampleError(error) };
      }
    }),
  );

/** Probes the host of a member that is being replaced. If its client URL is unknown, it presumably is like `peer`'s. */
export async function probeOccupant(
  connection: LocalConnection,
  member: StoredMember,
  peer: StoredMember | undefined,
): Promise<ProbedMember | undefined> {
  const host = URL.parse(member.peerUrls[0] ?? '')?.hostname;
  const url = URL.parse(peer?.clientUrls[0] ?? '');
  const canGuess = host !== undefined && url !== null && url.hostname !== host && !isLoopback(url.hostname);
  if (canGuess) url.hostname = host;
  const clientUrls = member.clientUrls.length === 0 && canGuess ? [url.origin] : member.clientUrls;
  const [probed] = await probeMembers(connection, [{ ...member, clientUrls }]);
  return probed;
}

/** The loopback URL of a remote member would lead to the local one. Snapshots of older 3.5 releases have no URL. */
function pickClientUrl({ clientUrls, peerUrls }: StoredMember): string | undefined {
  return clientUrls.find((url) => !isLoopbackUrl(url) || peerUrls.some(isLoopbackUrl));
}

/** The peer port shows only whether etcd is running. */
async function probePeer(
  { dialTimeoutMs }: LocalConnection,
  { peerUrls, clientUrls }: StoredMember,
): Promise<SampleError | undefined> {
  const url = URL.parse(peerUrls[0] ?? '');
  if (url === null || !url.protocol.startsWith('http')) return undefined;
  const { state } = await probePeerPort(url, {
    timeoutMs: dialTimeoutMs,
    clientWaitMs: 0,
    caFile: undefined,
    signal: new AbortController().signal,
  });
  if (state === 'refuses') return { kind: 'refused', code: 'port-closed', text: `${url.host} refuses connections` };
  if (state === 'unreachable')
    return { kind: 'timeout', code: 'connect-timeout', text: `${url.host} does not respond` };
  const text = clientUrls.length > 0 ? privatePortText : 'its client URL is unknown (pass it with --endpoints)';
  return { kind: 'rpc', text };
}

/** Compares the local data, the work directory and the `backups` with each voter that responds. */
export async function compareCopies(
  connection: LocalConnection,
  local: LocalMember | undefined,
  backups: readonly DataFile[],
  members: readonly ProbedMember[],
): Promise<HistoryComparison[]> {
  const responding = members.filter(({ status }) => status?.learner === false);
  const voters = new Map(
    responding.map((member) => {
      const id = member.respondingId ?? member.id;
      return [`${member.clusterId}/${id}`, { ...member, id }];
    }),
  );
  if (voters.size === 0) return [];
  const copies = local ? await readOwnCopies(local) : [];
  for (const file of backups.filter(({ isRestorable }) => isRestorable))
    copies.push({ kind: 'backup', path: file.path, clusterId: undefined, stored: await readBackupHistory(file) });
  const comparisons: HistoryComparison[] = [];
  for (const { stored, ...copy } of copies) {
    if (stored === undefined) continue;
    const compare = async (member: ProbedMember) => {
      const verdict = await compareWithMember(stored, member, connection);
      return { ...copy, revision: stored.revision, member, verdict };
    };
    comparisons.push(...(await Promise.all([...voters.values()].map(compare))));
  }
  return comparisons;
}

type Copy = Pick<HistoryComparison, 'kind' | 'path' | 'clusterId'> & { readonly stored: StoredHistory | undefined };

async function readOwnCopies(local: LocalMember): Promise<Copy[]> {
  const paths = getRescuePaths(local.dataDir);
  const onHost = getRescuePaths(local.host.dataDir);
  const data = await readDataDirHistory(local);
  const copy = await readDataDirHistory({ dataDir: paths.workDir });
  const snapshot = await readStoredHistory(paths.snapshot).catch(() => undefined);
  const clusterId = (copy ?? data)?.raft?.clusterId;
  return [
    { kind: 'local', path: local.host.dataDir, clusterId: data?.raft?.clusterId, stored: data },
    { kind: 'work', path: onHost.workDir, clusterId, stored: copy },
    { kind: 'work', path: onHost.snapshot, clusterId, stored: snapshot },
  ];
}

async function readBackupHistory({ argument, path, databasePath, isPacked }: DataFile) {
  if (!isPacked) return readStoredHistory(join(argument, relative(path, databasePath))).catch(() => undefined);
  const { snapshot } = await unpackSnapshot(argument, {});
  return 'bolt' in snapshot && snapshot.isInMemory ? parseStoredHistory(snapshot.bolt) : undefined;
}

export async function compareMemberHashes(input: DiagnosticInput, signal: AbortSignal): Promise<HashComparison> {
  const { level, headline, data } = await collectDiagnosticResult(hashKvDiagnostic, input, signal);
  const hashes = data?.members.filter((member) => 'hash' in member) ?? [];
  const areComparable = new Set(hashes.map(({ compactRevision }) => compactRevision)).size === 1;
  const byMember = new Map(areComparable ? hashes.map(({ member, hash }) => [member, hash]) : []);
  const hidden = (input.view?.members ?? []).filter(({ sample }) => hasPrivatePort(sample) && isWitnessed(sample));
  const isComplete = level === 'unknown' && hashes.length > 0 && hashes.length === data?.members.length;
  return {
    level,
    headline,
    byMember,
    ...(hidden.length > 0 && isComplete && { obstacle: explainOutOfReach(hidden) }),
  };
}

/** Returns the path of the newest intact backup, and the diagnostic's headline. */
export async function searchBackups(input: DiagnosticInput, signal: AbortSignal) {
  const { headline, data } = await collectDiagnosticResult(backupDiagnostic, input, signal);
  return { summary: headline, path: data?.newest ?? data?.snapshots.find(({ state }) => state === 'whole')?.path };
}
