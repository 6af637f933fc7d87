import { seesLeader } from '../../model/sample/access.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import {
  compareHistories,
  type HistoryVerdict,
  type LiveKey,
  type StoredHistory,
} from '../../model/stored/data-history.ts';
import { toDisposable } from '../../system/disposable.ts';
import type { Connection } from '../transport/connection.ts';
import { createEtcdClient, type EtcdClient } from '../transport/grpc/etcd-client.ts';
import { isCompacted, isDenied } from '../transport/grpc/rpc-errors.ts';
import { createClientContext } from '../transport/member-clients.ts';
import { type DataLocation, findWalOwner } from '../wal/wal-files.ts';
import { readStoredHistory, toKeyRevision } from './read-history.ts';

/** Returns undefined if the directory has no readable database, or if etcd wrote to it during each attempt. */
export async function readDataDirHistory(location: DataLocation): Promise<StoredHistory | undefined> {
  const owner = await findWalOwner(location);
  const read = () => readStoredHistory(`${location.dataDir}/member/snap/db`, owner).catch(() => undefined);
  return (await read()) ?? (await read()) ?? (await read());
}

/** Costs the member one linearizable read, and a local read of each stored write. */
export async function compareWithMember(
  stored: StoredHistory,
  member: MemberSample,
  connection: Connection,
): Promise<HistoryVerdict> {
  const { commandTimeoutMs } = connection;
  try {
    using client = toDisposable(createEtcdClient(member.endpoint, createClientContext(connection)));
    const read = seesLeader(member) ? await client.read('linearizable', commandTimeoutMs).catch(() => {}) : undefined;
    const { from, status } = await client.status(commandTimeoutMs);
    const revision = Number(status.revision);
    return compareHistories(stored, {
      clusterId: from.clusterId,
      index: Number(status.raftIndex),
      term: Number(status.term),
      revision,
      isCurrent: read !== undefined,
      members: (await client.memberList(commandTimeoutMs)).members,
      keys: await readKeys(client, stored, revision, commandTimeoutMs),
    });
  } catch {
    return 'unknown';
  }
}

/** etcd counts a read of a compacted revision as a failed request, so there is at most one: the newest come first. */
async function readKeys(client: EtcdClient, { writes }: StoredHistory, latest: number, timeoutMs: number) {
  let isExact = true;
  const read = async (key: Uint8Array, modified: number): Promise<LiveKey | undefined> => {
    try {
      const revision = isExact ? BigInt(modified) : undefined;
      const [found] = (await client.values({ key, limit: 1, revision }, timeoutMs)).kvs;
      return { isExact, found: found && toKeyRevision(found) };
    } catch (error) {
      if (isDenied(error)) return undefined;
      if (!isExact || !isCompacted(error)) throw error;
      isExact = false;
      return read(key, modified);
    }
  };
  const keys: (LiveKey | undefined)[] = [];
  for (const { key, modified } of writes) keys.push(modified > latest ? undefined : await read(key, modified));
  return keys;
}
