import type { ReadValues } from '../../../collector/nodes/node-keys.ts';
import { decodeUtf8 } from '../../../etcd/files/protobuf-fields.ts';
import type { Connection } from '../../../etcd/transport/connection.ts';
import { createEtcdClient, type EtcdClient } from '../../../etcd/transport/grpc/etcd-client.ts';
import { toKeyBytes, toPrefixRange } from '../../../etcd/transport/grpc/key-ranges.ts';
import { createClientContext } from '../../../etcd/transport/member-clients.ts';
import { isLearner, seesLeader } from '../../../model/sample/access.ts';
import type { ServerRecords, SnapshotRecords } from '../../../model/sample/backup-sample.ts';
import { guessNodeNames } from '../../../model/sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../../../model/sample/sample.ts';
import { errorMessage } from '../../../text/errors.ts';
import { incrementCount } from '../../../util/collections.ts';
import { shorten } from '../../../util/shorten.ts';
import { hourMs } from '../../../util/time.ts';
import { type ParsedRecord, parseSnapshotRecord, type SnapshotRecord } from './parse-record.ts';

// Reads the ETCDSnapshotFile objects of RKE2 and K3s from one member, with serializable requests.

export type RecordRequest = Pick<ClusterSample, 'members' | 'unasked'> &
  Pick<SnapshotRecords, 'product' | 'localId'> & {
    readonly getClient: (member: MemberSample) => Pick<EtcdClient, 'values'>;
    readonly signal: AbortSignal;
  };

/** A poll lists the keys, and reads only the objects that changed. */
export type RecordPoller = (
  product: SnapshotRecords['product'],
  sample: ClusterSample,
  localId: string | undefined,
) => Promise<SnapshotRecords>;

/** By revision and key. */
type RecordCache = Map<string, ParsedRecord>;
/** `names` are the possible names of the member's node, the likeliest first. */
type Server = { readonly memberId: string; readonly names: readonly string[] };

const recordPrefix = '/registry/k3s.cattle.io/etcdsnapshotfiles/';
const definitionKey = '/registry/apiextensions.k8s.io/customresourcedefinitions/etcdsnapshotfiles.k3s.cattle.io';
/** A series is the snapshots of one name, server and storage. */
const limits = { keys: 10_000, perSeries: 10, objects: 200, bytes: 32 * 2 ** 20, totalMs: 5000 };
/** An object is named STORAGE-NAME-NODE-TIME[.zip]-HASH. Other names belong to stray files, such as a `.part`. */
const keyPattern = /^(.+)-(\d{10})(?:\.zip)?-[\da-f]{6}$/;

/** Only the daemon polls the records. */
export function createRecordPoller(connection: Connection, signal: AbortSignal): RecordPoller {
  const cache: RecordCache = new Map();
  return async (product, sample, localId) => {
    let client: EtcdClient | undefined;
    const getClient = ({ endpoint }: MemberSample) =>
      (client = createEtcdClient(endpoint, createClientContext(connection)));
    const { members, unasked } = sample;
    const records = await readSnapshotRecords({ product, members, unasked, localId, getClient, signal }, cache);
    client?.close();
    return records;
  };
}

/** Never rejects, and ends within `limits.totalMs`. */
export async function readSnapshotRecords(
  request: RecordRequest,
  cache: RecordCache = new Map(),
): Promise<SnapshotRecords> {
  const { product, members, unasked = [], signal } = request;
  const servers = [...members.map(toServer), ...unasked.map(toServer)];
  // The data directory can be left over from a removed member.
  const localId = servers.find(({ memberId }) => memberId === request.localId)?.memberId;
  try {
    const client = request.getClient(pickMember(members, localId));
    const deadline = performance.now() + limits.totalMs;
    const read: ReadValues = (range) => {
      signal.throwIfAborted();
      const remainingMs = Math.floor(deadline - performance.now());
      if (remainingMs <= 0) throw new Error('etcd responds too slowly');
      return client.values(range, remainingMs);
    };
    const records = await readNewestRecords(read, servers, cache);
    return { product, localId, servers: servers.map((server) => summarizeServer(server, servers, records)) };
  } catch (error) {
    return { product, localId, servers: [], problem: shorten(errorMessage(error)) };
  }
}

function toServer({ id, name, node }: Pick<MemberSample, 'id' | 'name' | 'node'>): Server {
  return { memberId: id, names: node === undefined ? guessNodeNames(name).toReversed() : [node.name] };
}

/** A member without a leader can have stale records, but during an outage they still say where the snapshots are. */
function pickMember(members: readonly MemberSample[], localId: string | undefined): MemberSample {
  const voters = members.filter((member) => member.status !== undefined && !isLearner(member));
  const current = voters.filter(seesLeader);
  const member = current.find(({ id }) => id === localId) ?? current[0] ?? voters[0];
  if (member === undefined) throw new Error("etcd's API is unreachable or denies access");
  return member;
}

async function listKeys(read: ReadValues) {
  const { kvs, more } = await read({ ...toPrefixRange(recordPrefix), limit: limits.keys, want: 'keys' });
  if (more) throw new Error(`there are more than ${limits.keys} ETCDSnapshotFile objects`);
  if (kvs.length === 0 && (await read({ key: toKeyBytes(definitionKey), limit: 1, want: 'count' })).count === 0)
    throw new Error('the cluster has no ETCDSnapshotFile resource, which older releases lack');
  return kvs;
}

/** Returns the newest first. */
async function readNewestRecords(read: ReadValues, servers: readonly Server[], cache: RecordCache) {
  const selected = selectKeys(await listKeys(read), servers);
  for (const cached of cache.keys()) if (!selected.some(({ id }) => id === cached)) cache.delete(cached);
  let bytes = 0;
  for (const { id, key } of selected) {
    if (cache.has(id)) continue;
    if (bytes > limits.bytes) throw new Error('the ETCDSnapshotFile objects are too large');
    // One at a time, because the metadata that Rancher adds can make a page exceed the size limit of a response.
    const [stored] = (await read({ key, limit: 1 })).kvs;
    if (stored === undefined) continue;
    bytes += stored.value.length;
    cache.set(id, parseSnapshotRecord(stored.value));
  }
  const parsed = [...cache.values()];
  // Any unreadable object could be a failure.
  if (parsed.includes('encrypted')) throw new Error('the ETCDSnapshotFile objects are encrypted in etcd');
  if (parsed.includes('unknown-format')) throw new Error('an ETCDSnapshotFile object is stored in an unknown format');
  const records = parsed.filter((record) => typeof record === 'object');
  // A snapshot would look fresh for as long as its date lies ahead.
  return records.filter(({ at }) => at < Date.now() + hourMs).sort((a, b) => b.at - a.at);
}

/** Returns the newest keys of each series. A shared bucket adds the snapshots of other clusters, which are skipped. */
function selectKeys(kvs: Awaited<ReturnType<typeof listKeys>>, servers: readonly Server[]) {
  const dated = kvs.flatMap(({ key, modRevision }) => {
    const text = decodeUtf8(key);
    const [, series, time] = keyPattern.exec(text) ?? [];
    if (series === undefined || findServerBySuffix(series, servers) === undefined) return [];
    return { id: `${modRevision} ${text}`, key, series, time: Number(time) };
  });
  const counts = new Map<string, number>();
  const newest = dated
    .sort((a, b) => b.time - a.time)
    .filter(({ series }) => {
      incrementCount(counts, series);
      return (counts.get(series) ?? 0) <= limits.perSeries;
    });
  return newest.slice(0, limits.objects);
}

/** Finds the server whose node name ends a text. Either side can lack the domain. The longest name wins. */
function findServerBySuffix(text: string, servers: readonly Server[]): Server | undefined {
  const matches = servers.flatMap((server) =>
    server.names
      .flatMap((name) => [name, toHostName(name)])
      .filter((name) => `${text}.`.includes(`-${name}.`))
      .map(({ length }) => ({ server, length })),
  );
  return matches.sort((a, b) => b.length - a.length)[0]?.server;
}

const toHostName = (node: string): string => node.replace(/\..*/, '');

function findOwner(record: SnapshotRecord, servers: readonly Server[], records: readonly SnapshotRecord[]) {
  const { name, failure } = record;
  const node = record.node ?? records.find((other) => !other.isUpload && other.name === name)?.node;
  if (node === undefined) {
    // Only a server of this cluster records a failure, but any cluster can have put a file into the bucket.
    return failure === undefined ? undefined : findServerBySuffix(name.replace(/-\d{10}(?:\.zip)?$/, ''), servers);
  }
  // A member that an old release created is named after the host, without its domain.
  const findByName = (wanted: string) => servers.find(({ names }) => names.includes(wanted));
  return findByName(node) ?? findByName(toHostName(node));
}

/** `records` has the newest first. */
function summarizeServer(
  server: Server,
  servers: readonly Server[],
  records: readonly SnapshotRecord[],
): ServerRecords {
  const own = records.filter((record) => findOwner(record, servers, records) === server);
  const summarize = (attempts: readonly SnapshotRecord[]) => {
    const success = attempts.find(({ failure }) => failure === undefined);
    const [last] = attempts;
    const hasFailed = last?.failure !== undefined && last.at !== success?.at;
    return {
      snapshot: success && { at: success.at, name: success.name },
      failure: hasFailed ? { at: last.at, reason: last.failure } : undefined,
    };
  };
  const { snapshot: saved, failure: saveFailure } = summarize(own.filter(({ isUpload }) => !isUpload));
  const { snapshot: uploaded, failure: uploadFailure } = summarize(own.filter(({ isUpload }) => isUpload));
  const { memberId, names } = server;
  return { memberId, node: names[0] ?? memberId, saved, uploaded, saveFailure, uploadFailure };
}
