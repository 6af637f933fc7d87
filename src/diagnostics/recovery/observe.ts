import { toSampleError } from '../../collector/transport/etcd-error.ts';
import { createEtcdClient } from '../../collector/transport/grpc/etcd-client.ts';
import { createClientContext } from '../../collector/transport/member-clients.ts';
import type { LocalConnection } from '../../collector/wal/local-connection.ts';
import type { DiagnosticResult } from '../../model/core/diagnostic.ts';
import type { StoredMember } from '../../model/files/database.ts';
import type { HashComparison, ProbedMember } from '../../model/recovery/evidence.ts';
import { toUnpolledSample } from '../../model/recovery/shared-steps.ts';
import { toDisposable } from '../../system/disposable.ts';
import { getUrlPort, isLoopback, parseUrlHost } from '../../util/address.ts';
import { backupDiagnostic } from '../backup/backup.ts';
import type { Diagnostic } from '../diagnostic.ts';
import { hashKvDiagnostic } from '../hashkv.ts';
import { type DiagnosticInput, prepareDiagnostic } from '../run.ts';

/** Requests Status at each member's client URL, whichever cluster responds there. */
export const probeMembers = (connection: LocalConnection, members: readonly StoredMember[]): Promise<ProbedMember[]> =>
  Promise.all(
    [...new Map(members.map((member) => [member.id, member])).values()].map(toUnpolledSample).map(async (member) => {
      const endpoint = pickClientUrl(member, members);
      if (endpoint === undefined) return member;
      try {
        using client = toDisposable(createEtcdClient(endpoint, createClientContext(connection)));
        const { from, status } = await client.status(connection.commandTimeoutMs);
        return { ...member, endpoint, status, clusterId: from.clusterId };
      } catch (error) {
        return { ...member, endpoint, statusError: toSampleError(error) };
      }
    }),
  );

function pickClientUrl({ name, clientUrls, peerUrls }: StoredMember, members: readonly StoredMember[]) {
  const isLocal = (url: string) => isLoopback(parseUrlHost(url) ?? '');
  if (peerUrls.some(isLocal) || name === '') return clientUrls[0];
  // The loopback URL of a remote member would lead to the local one.
  if (clientUrls.length > 0) return clientUrls.find((url) => !isLocal(url));
  // Snapshots of older 3.5 releases lack the client URLs of members that joined later.
  const [example, peer] = [members.flatMap((member) => member.clientUrls), peerUrls].map(([url = '']) =>
    URL.parse(url),
  );
  return example && peer && !isLocal(example.href)
    ? `${example.protocol}//${peer.hostname}:${getUrlPort(example)}`
    : undefined;
}

type MemberHash = { readonly member: string; readonly hash?: number; readonly compactRevision?: string };

export async function compareMemberHashes(input: DiagnosticInput, signal: AbortSignal): Promise<HashComparison> {
  const { verdict, summary, data } = await runDiagnostic(hashKvDiagnostic, input, signal);
  const hashes = (data as { members: readonly MemberHash[] }).members.filter(({ hash }) => hash !== undefined);
  const areComparable = new Set(hashes.map(({ compactRevision }) => compactRevision)).size === 1;
  const byMember = new Map(areComparable ? hashes.map(({ member, hash = 0 }) => [member, hash]) : []);
  return { level: verdict, summary, byMember };
}

/** Returns the path of the newest intact backup, and the diagnostic's summary. */
export async function searchBackups(input: DiagnosticInput, signal: AbortSignal) {
  const { summary, data } = await runDiagnostic(backupDiagnostic, input, signal);
  const { newest, snapshots = [] } = (data ?? {}) as {
    newest?: string | null;
    snapshots?: readonly { path: string; state: string }[];
  };
  return { summary, path: newest ?? snapshots.find(({ state }) => state === 'whole')?.path };
}

async function runDiagnostic(
  diagnostic: Diagnostic,
  input: DiagnosticInput,
  signal: AbortSignal,
): Promise<DiagnosticResult> {
  const run = await prepareDiagnostic(diagnostic, input, async () => false);
  for await (const event of run?.(signal) ?? []) if (event.kind === 'result') return event.result;
  signal.throwIfAborted();
  throw new Error(`${diagnostic.id} returned no result`);
}
