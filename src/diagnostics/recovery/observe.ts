import { toSampleError } from '../../collector/transport/etcd-error.ts';
import { createEtcdClient } from '../../collector/transport/grpc/etcd-client.ts';
import { createClientContext } from '../../collector/transport/member-clients.ts';
import type { LocalConnection } from '../../collector/wal/local-connection.ts';
import { createWindowFeed } from '../../loop/feed.ts';
import { sampleFeed } from '../../loop/measure.ts';
import type { DiagnosticResult } from '../../model/core/diagnostic.ts';
import { timings } from '../../model/core/timings.ts';
import type { DatabaseSummary } from '../../model/files/database.ts';
import type { HashComparison, ProbedMember } from '../../model/recovery/evidence.ts';
import { toUnpolledSample } from '../../model/recovery/shared-steps.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { toDisposable } from '../../system/disposable.ts';
import { isLoopback, parseUrlHost } from '../../util/address.ts';
import { backupDiagnostic } from '../backup/backup.ts';
import type { Diagnostic } from '../diagnostic.ts';
import { hashKvDiagnostic } from '../hashkv.ts';
import { type DiagnosticInput, prepareDiagnostic } from '../run.ts';

const windowSeconds = 1;

/** Keeps sampling through an election, so that it is not mistaken for an outage. */
export function sampleSettledView(connection: LocalConnection): Promise<ClusterView | undefined> {
  const { commandTimeoutMs } = connection;
  const feed = createWindowFeed(async () => connection, windowSeconds, commandTimeoutMs);
  const extension = {
    isNeeded: ({ clusterId, quorum }: ClusterView) => clusterId !== undefined && quorum.state === 'unknown',
    maxMs: timings.failoverSeconds * 1000,
  };
  return sampleFeed(feed, { windowSeconds, samples: 2, timeoutMs: 2 * commandTimeoutMs, extension });
}

/** Requests Status at each member's client URL, whichever cluster responds there. */
export const probeMembers = (
  connection: LocalConnection,
  members: DatabaseSummary['members'],
): Promise<ProbedMember[]> =>
  Promise.all(
    members.map(toUnpolledSample).map(async (member) => {
      const isLocal = (url: string) => isLoopback(parseUrlHost(url) ?? '');
      // The loopback URL of a remote member would lead to the local one.
      const endpoint = member.clientUrls.find((url) => !isLocal(url) || member.peerUrls.some(isLocal));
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

type MemberHash = { readonly member: string; readonly hash?: number; readonly compactRevision?: string };

export async function compareMemberHashes(input: DiagnosticInput, signal: AbortSignal): Promise<HashComparison> {
  const { verdict, summary, data } = await runDiagnostic(hashKvDiagnostic, input, signal);
  const hashes = (data as { members: readonly MemberHash[] }).members.filter(({ hash }) => hash !== undefined);
  const areComparable = new Set(hashes.map(({ compactRevision }) => compactRevision)).size === 1;
  const byMember = new Map(areComparable ? hashes.map(({ member, hash = 0 }) => [member, hash]) : []);
  return { level: verdict, summary, byMember };
}

/** Returns the paths of the newest intact backups, and the diagnostic's summary. */
export async function findIntactBackups(input: DiagnosticInput, signal: AbortSignal) {
  const { summary, data } = await runDiagnostic(backupDiagnostic, input, signal);
  const { snapshots = [] } = (data ?? {}) as { snapshots?: readonly { path: string; state: string }[] };
  return { summary, paths: snapshots.flatMap(({ path, state }) => (state === 'whole' ? path : [])) };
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
