import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { memoizeRecent } from '../../../util/collections.ts';

/** Decodes one protobuf field. `read` gets the value so far, so that repeated fields can accumulate. */
export type FieldDecoder<T> = {
  readonly number: number;
  readonly wire: WireType;
  readonly createDefault: () => T;
  readonly read: (reader: BinaryReader, current: T) => T;
};

/** The fields of a message by name. Unlisted fields are skipped. */
// biome-ignore lint/suspicious/noExplicitAny: each field has a type of its own
export type MessageSchema = Readonly<Record<string, FieldDecoder<any>>>;

export type Decoded<F extends MessageSchema> = {
  readonly [Name in keyof F]: F[Name] extends FieldDecoder<infer T> ? T : never;
};

/** Throws if the bytes are malformed. */
export function decodeMessage<F extends MessageSchema>(fields: F, data: Uint8Array): Decoded<F> {
  return readFrom(new BinaryReader(data), data.length, fields);
}

const field =
  <T>(wire: WireType, defaultValue: T, read: (reader: BinaryReader) => T) =>
  (number: number): FieldDecoder<T> => ({ number, wire, createDefault: () => defaultValue, read });
const { Varint, LengthDelimited } = WireType;

export const uint64 = field(Varint, 0n, (reader) => BigInt(reader.uint64()));
export const int64 = field(Varint, 0n, (reader) => BigInt(reader.int64()));
export const uint32 = field(Varint, 0, (reader) => reader.uint32());
export const bool = field(Varint, false, (reader) => reader.bool());
const string = field(LengthDelimited, '', (reader) => reader.string());
export const bytesField = field<Uint8Array>(LengthDelimited, new Uint8Array(), (reader) => reader.bytes());
/** Reads only the length of a value. */
const lengthOnly = field(LengthDelimited, 0, (reader) => {
  const length = reader.uint32();
  reader.pos += length;
  return length;
});
const strings = (number: number): FieldDecoder<readonly string[]> => repeated(number, (reader) => reader.string());
const message = <F extends MessageSchema>(number: number, fields: F): FieldDecoder<Decoded<F> | undefined> =>
  field<Decoded<F> | undefined>(LengthDelimited, undefined, (reader) => readFrom(reader, reader.uint32(), fields))(
    number,
  );
const messages = <F extends MessageSchema>(number: number, fields: F): FieldDecoder<readonly Decoded<F>[]> =>
  repeated(number, (reader) => readFrom(reader, reader.uint32(), fields));

function repeated<T>(number: number, readOne: (reader: BinaryReader) => T): FieldDecoder<readonly T[]> {
  const read = (reader: BinaryReader, current: readonly T[]) => {
    // Mutated in place, because each message has its own list and copying would be quadratic.
    (current as T[]).push(readOne(reader));
    return current;
  };
  return { number, wire: LengthDelimited, createDefault: () => [], read };
}

function readFrom<F extends MessageSchema>(reader: BinaryReader, length: number, fields: F): Decoded<F> {
  const byNumber = indexFields(fields);
  const decoded: Record<string, unknown> = {};
  for (const { name, field } of byNumber.values()) decoded[name] = field.createDefault();
  const end = reader.pos + length;
  if (end > reader.len) throw new Error('the message is truncated');
  while (reader.pos < end) {
    const [number, wire] = reader.tag();
    const known = byNumber.get(number);
    if (known?.field.wire !== wire) reader.skip(wire, number);
    else decoded[known.name] = known.field.read(reader, decoded[known.name]);
  }
  if (reader.pos > end) throw new Error('a field is longer than its message');
  return decoded as Decoded<F>;
}

const indexFields = memoizeRecent(
  (fields: MessageSchema) => new Map(Object.entries(fields).map(([name, field]) => [field.number, { name, field }])),
  32,
);

// etcd's responses, with the names and numbers of etcd.proto. A test compares the two. Building them from that file
// with the protobuf library would take longer than polling all members.

const header = { clusterId: uint64(1), memberId: uint64(2), revision: int64(3), raftTerm: uint64(4) };

export const statusResponse = {
  header: message(1, header),
  version: string(2),
  dbSize: int64(3),
  leader: uint64(4),
  raftIndex: uint64(5),
  raftTerm: uint64(6),
  raftAppliedIndex: uint64(7),
  errors: strings(8),
  dbSizeInUse: int64(9),
  isLearner: bool(10),
  storageVersion: string(11),
  dbSizeQuota: int64(12),
  downgradeInfo: message(13, { enabled: bool(1), targetVersion: string(2) }),
};

export const hashKVResponse = {
  header: message(1, header),
  hash: uint32(2),
  compactRevision: int64(3),
  hashRevision: int64(4),
};

export const alarmResponse = {
  header: message(1, header),
  alarms: messages(2, { memberID: uint64(1), alarm: uint32(2) }),
};

export const snapshotResponse = { remainingBytes: uint64(2), blob: bytesField(3) };

const member = { ID: uint64(1), name: string(2), peerURLs: strings(3), clientURLs: strings(4), isLearner: bool(5) };

export const memberListResponse = { header: message(1, header), members: messages(2, member) };

/** Decodes only the length of each value. */
export const rangeResponse = {
  header: message(1, header),
  kvs: messages(2, { key: bytesField(1), value: lengthOnly(5) }),
  more: bool(3),
  count: int64(4),
};

export const keyValue = {
  key: bytesField(1),
  createRevision: int64(2),
  modRevision: int64(3),
  version: int64(4),
  value: bytesField(5),
  lease: int64(6),
};

/** A Range response with values. */
export const keyResponse = { header: message(1, header), kvs: messages(2, keyValue), more: bool(3), count: int64(4) };

/** `type` is 0 for a put and 1 for a delete. Values must not be retained. */
export const watchResponse = {
  header: message(1, header),
  created: bool(3),
  canceled: bool(4),
  cancelReason: string(6),
  events: messages(11, { type: uint32(1), kv: message(2, { key: bytesField(1), value: bytesField(5) }) }),
};

/** For calls whose result is only success or failure. */
export const headerOnlyResponse = { header: message(1, header) };

export const leaseGrantResponse = { header: message(1, header), ID: int64(2) };
/** `TTL` is 0 if the lease has expired. */
export const leaseKeepAliveResponse = { header: message(1, header), ID: int64(2), TTL: int64(3) };

export const txnResponse = { header: message(1, header), succeeded: bool(2) };

export const authenticateResponse = { header: message(1, header), token: string(2) };

export type ResponseHeader = Decoded<typeof header>;
export type StatusResponse = Decoded<typeof statusResponse>;
export type KeyValue = Decoded<typeof keyValue>;
export type MemberMessage = Decoded<typeof member>;
export type SnapshotResponse = Decoded<typeof snapshotResponse>;
export type WatchResponse = Decoded<typeof watchResponse>;

/** The cluster and member in a response header. */
export type Responder = ReturnType<typeof toResponder>;

export function toResponder(header: ResponseHeader | undefined) {
  return { clusterId: toHexId(header?.clusterId ?? 0n) ?? '0', memberId: toHexId(header?.memberId ?? 0n) ?? '0' };
}

/** Formats an ID as etcdctl does. Returns undefined for 0, which means no member. */
export function toHexId(id: bigint): string | undefined {
  return id === 0n ? undefined : id.toString(16);
}
