import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/** Decodes one protobuf field. `read` gets the value so far, so that repeated fields can accumulate. */
export type Field<T> = {
  readonly number: number;
  readonly wire: WireType;
  readonly missing: () => T;
  readonly read: (reader: BinaryReader, current: T) => T;
};

/** The fields of a message by name. Unlisted fields are skipped. */
// biome-ignore lint/suspicious/noExplicitAny: each field has a type of its own
export type Fields = Readonly<Record<string, Field<any>>>;

export type Message<F extends Fields> = { readonly [Name in keyof F]: F[Name] extends Field<infer T> ? T : never };

/** Throws if the bytes are malformed. */
export function readMessage<F extends Fields>(fields: F, data: Uint8Array): Message<F> {
  return readFrom(new BinaryReader(data), data.length, fields);
}

const field =
  <T>(wire: WireType, defaultValue: T, read: (reader: BinaryReader) => T) =>
  (number: number): Field<T> => ({ number, wire, missing: () => defaultValue, read });
const { Varint, LengthDelimited } = WireType;

export const unsigned64 = field(Varint, 0n, (reader) => BigInt(reader.uint64()));
const int64 = field(Varint, 0n, (reader) => BigInt(reader.int64()));
export const unsigned32 = field(Varint, 0, (reader) => reader.uint32());
export const bool = field(Varint, false, (reader) => reader.bool());
const text = field(LengthDelimited, '', (reader) => reader.string());
export const bytes = field<Uint8Array>(LengthDelimited, new Uint8Array(), (reader) => reader.bytes());
/** Reads only the length of a value. */
const lengthOnly = field(LengthDelimited, 0, (reader) => {
  const length = reader.uint32();
  reader.pos += length;
  return length;
});
const texts = (number: number): Field<readonly string[]> => repeated(number, (reader) => reader.string());
const message = <F extends Fields>(number: number, fields: F): Field<Message<F> | undefined> =>
  field<Message<F> | undefined>(LengthDelimited, undefined, (reader) => readFrom(reader, reader.uint32(), fields))(
    number,
  );
const messages = <F extends Fields>(number: number, fields: F): Field<readonly Message<F>[]> =>
  repeated(number, (reader) => readFrom(reader, reader.uint32(), fields));

function repeated<T>(number: number, readOne: (reader: BinaryReader) => T): Field<readonly T[]> {
  const read = (reader: BinaryReader, current: readonly T[]) => {
    // Mutated in place, because each message has its own list and copying would be quadratic.
    (current as T[]).push(readOne(reader));
    return current;
  };
  return { number, wire: LengthDelimited, missing: () => [], read };
}

function readFrom<F extends Fields>(reader: BinaryReader, length: number, fields: F): Message<F> {
  const names = Object.keys(fields);
  const decoded = Object.fromEntries(names.map((name) => [name, fields[name]?.missing()]));
  const end = reader.pos + length;
  if (end > reader.len) throw new Error('the message is truncated');
  while (reader.pos < end) {
    const [number, wire] = reader.tag();
    const name = names.find((key) => fields[key]?.number === number);
    const field = name === undefined ? undefined : fields[name];
    if (name === undefined || field?.wire !== wire) reader.skip(wire, number);
    else decoded[name] = field.read(reader, decoded[name]);
  }
  if (reader.pos > end) throw new Error('a field is longer than its message');
  return decoded as Message<F>;
}

// etcd's responses, with the names and numbers of etcd.proto. A test compares the two. Building them from that file
// with the protobuf library would take longer than polling all members.

const header = { clusterId: unsigned64(1), memberId: unsigned64(2), revision: int64(3), raftTerm: unsigned64(4) };

export const statusResponse = {
  header: message(1, header),
  version: text(2),
  dbSize: int64(3),
  leader: unsigned64(4),
  raftIndex: unsigned64(5),
  raftTerm: unsigned64(6),
  raftAppliedIndex: unsigned64(7),
  errors: texts(8),
  dbSizeInUse: int64(9),
  isLearner: bool(10),
  storageVersion: text(11),
  dbSizeQuota: int64(12),
  downgradeInfo: message(13, { enabled: bool(1), targetVersion: text(2) }),
};

export const hashKVResponse = {
  header: message(1, header),
  hash: unsigned32(2),
  compactRevision: int64(3),
  hashRevision: int64(4),
};

export const alarmResponse = {
  header: message(1, header),
  alarms: messages(2, { memberID: unsigned64(1), alarm: unsigned32(2) }),
};

export const snapshotResponse = { remainingBytes: unsigned64(2), blob: bytes(3) };

const member = { ID: unsigned64(1), name: text(2), peerURLs: texts(3), clientURLs: texts(4), isLearner: bool(5) };

export const memberListResponse = { header: message(1, header), members: messages(2, member) };

/** Decodes only the length of each value. */
export const rangeResponse = {
  header: message(1, header),
  kvs: messages(2, { key: bytes(1), value: lengthOnly(5) }),
  more: bool(3),
  count: int64(4),
};

export const keyValue = {
  key: bytes(1),
  createRevision: int64(2),
  modRevision: int64(3),
  version: int64(4),
  value: bytes(5),
  lease: int64(6),
};

/** A Range response with values. */
export const keyResponse = { header: message(1, header), kvs: messages(2, keyValue), more: bool(3), count: int64(4) };

/** `type` is 0 for a put and 1 for a delete. Values must not be retained. */
export const watchResponse = {
  header: message(1, header),
  created: bool(3),
  canceled: bool(4),
  cancelReason: text(6),
  events: messages(11, { type: unsigned32(1), kv: message(2, { key: bytes(1), value: bytes(5) }) }),
};

/** For calls whose result is only success or failure. */
export const doneResponse = { header: message(1, header) };

export const leaseGrantResponse = { header: message(1, header), ID: int64(2) };
/** `TTL` is 0 if the lease has expired. */
export const leaseKeepAliveResponse = { header: message(1, header), ID: int64(2), TTL: int64(3) };

export const txnResponse = { header: message(1, header), succeeded: bool(2) };

export const authenticateResponse = { header: message(1, header), token: text(2) };

export type ResponseHeader = Message<typeof header>;
export type StatusResponse = Message<typeof statusResponse>;
export type KeyValue = Message<typeof keyValue>;
export type Member = Message<typeof member>;
export type SnapshotResponse = Message<typeof snapshotResponse>;
export type WatchResponse = Message<typeof watchResponse>;

/** The cluster and member in a response header. */
export type Answerer = ReturnType<typeof senderOf>;

export function senderOf(header: ResponseHeader | undefined) {
  return { clusterId: hexId(header?.clusterId ?? 0n) ?? '0', memberId: hexId(header?.memberId ?? 0n) ?? '0' };
}

/** Formats an ID as etcdctl does. Returns undefined for 0, which means no member. */
export function hexId(id: bigint): string | undefined {
  return id === 0n ? undefined : id.toString(16);
}
