import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/** How a field of a protobuf message is read: its number, its form, its value when it is missing, and the value after one more of it. */
export type Field<T> = {
  readonly number: number;
  readonly wire: WireType;
  readonly missing: () => T;
  readonly read: (reader: BinaryReader, before: T) => T;
};

/** The fields of a message by name. Those that are not named are skipped. */
// biome-ignore lint/suspicious/noExplicitAny: each field has a type of its own
export type Fields = Readonly<Record<string, Field<any>>>;

export type Message<F extends Fields> = { readonly [Name in keyof F]: F[Name] extends Field<infer T> ? T : never };

/** The message in these bytes. Throws when they are none. */
export function readMessage<F extends Fields>(fields: F, bytes: Uint8Array): Message<F> {
  return readFrom(new BinaryReader(bytes), bytes.length, fields);
}

const field =
  <T>(wire: WireType, missing: T, read: (reader: BinaryReader) => T) =>
  (number: number): Field<T> => ({ number, wire, missing: () => missing, read });
const { Varint, LengthDelimited } = WireType;

export const unsigned64 = field(Varint, 0n, (reader) => BigInt(reader.uint64()));
const signed64 = field(Varint, 0n, (reader) => BigInt(reader.int64()));
export const unsigned32 = field(Varint, 0, (reader) => reader.uint32());
export const bool = field(Varint, false, (reader) => reader.bool());
const text = field(LengthDelimited, '', (reader) => reader.string());
export const bytes = field<Uint8Array>(LengthDelimited, new Uint8Array(), (reader) => reader.bytes());
/** How long a value is; the value itself is skipped. */
const lengthOf = field(LengthDelimited, 0, (reader) => {
  const length = reader.uint32();
  reader.pos += length;
  return length;
});
const texts = (number: number): Field<readonly string[]> => list(number, (reader) => reader.string());
const message = <F extends Fields>(number: number, fields: F): Field<Message<F> | undefined> =>
  field<Message<F> | undefined>(LengthDelimited, undefined, (reader) => readFrom(reader, reader.uint32(), fields))(
    number,
  );
const messages = <F extends Fields>(number: number, fields: F): Field<readonly Message<F>[]> =>
  list(number, (reader) => readFrom(reader, reader.uint32(), fields));

/** A field that may be there several times. */
function list<T>(number: number, readOne: (reader: BinaryReader) => T): Field<readonly T[]> {
  const read = (reader: BinaryReader, before: readonly T[]) => {
    // The list was made for this message, and a copy for each entry would make long ones slow.
    (before as T[]).push(readOne(reader));
    return before;
  };
  return { number, wire: LengthDelimited, missing: () => [], read };
}

function readFrom<F extends Fields>(reader: BinaryReader, length: number, fields: F): Message<F> {
  const names = Object.keys(fields);
  const found = Object.fromEntries(names.map((name) => [name, fields[name]?.missing()]));
  const end = reader.pos + length;
  if (end > reader.len) throw new Error('the message is truncated');
  while (reader.pos < end) {
    const [number, wire] = reader.tag();
    const name = names.find((one) => fields[one]?.number === number);
    const field = name === undefined ? undefined : fields[name];
    if (name === undefined || field?.wire !== wire) reader.skip(wire, number);
    else found[name] = field.read(reader, found[name]);
  }
  if (reader.pos > end) throw new Error('a field is longer than its message');
  return found as Message<F>;
}

// The answers of etcd's API, with the names and numbers of etcd.proto; a test compares the two. The protobuf library itself needs more time to
// build them from that file than all members together need to answer.

const header = { clusterId: unsigned64(1), memberId: unsigned64(2), revision: signed64(3), raftTerm: unsigned64(4) };

export const statusResponse = {
  header: message(1, header),
  version: text(2),
  dbSize: signed64(3),
  leader: unsigned64(4),
  raftIndex: unsigned64(5),
  raftTerm: unsigned64(6),
  raftAppliedIndex: unsigned64(7),
  errors: texts(8),
  dbSizeInUse: signed64(9),
  isLearner: bool(10),
  storageVersion: text(11),
  dbSizeQuota: signed64(12),
  downgradeInfo: message(13, { enabled: bool(1), targetVersion: text(2) }),
};

export const hashKVResponse = {
  header: message(1, header),
  hash: unsigned32(2),
  compactRevision: signed64(3),
  hashRevision: signed64(4),
};

export const alarmResponse = {
  header: message(1, header),
  alarms: messages(2, { memberID: unsigned64(1), alarm: unsigned32(2) }),
};

export const snapshotResponse = { remainingBytes: unsigned64(2), blob: bytes(3) };

const member = { ID: unsigned64(1), name: text(2), peerURLs: texts(3), clientURLs: texts(4), isLearner: bool(5) };

export const memberListResponse = { header: message(1, header), members: messages(2, member) };

/** Of each value only its length is read. */
export const rangeResponse = {
  header: message(1, header),
  kvs: messages(2, { key: bytes(1), value: lengthOf(5) }),
  more: bool(3),
  count: signed64(4),
};

/** A key with its value, as etcd sends and stores it. */
export const keyValue = {
  key: bytes(1),
  createRevision: signed64(2),
  modRevision: signed64(3),
  version: signed64(4),
  value: bytes(5),
  lease: signed64(6),
};

/** The answer to a Range whose values are wanted. */
export const keyResponse = {
  header: message(1, header),
  kvs: messages(2, keyValue),
  more: bool(3),
  count: signed64(4),
};

/** `type` is 0 for a put and 1 for a delete. Whoever looks into a value keeps nothing of it. */
export const watchResponse = {
  header: message(1, header),
  created: bool(3),
  canceled: bool(4),
  cancelReason: text(6),
  events: messages(11, { type: unsigned32(1), kv: message(2, { key: bytes(1), value: bytes(5) }) }),
};

/** The answer to what is only done: its header is all that most of them have. */
export const doneResponse = { header: message(1, header) };

export const leaseGrantResponse = { header: message(1, header), ID: signed64(2) };
/** `TTL` is 0 when the lease has ended. */
export const leaseKeepAliveResponse = { header: message(1, header), ID: signed64(2), TTL: signed64(3) };

export const txnResponse = { header: message(1, header), succeeded: bool(2) };

export const authenticateResponse = { header: message(1, header), token: text(2) };

export type ResponseHeader = Message<typeof header>;
export type StatusResponse = Message<typeof statusResponse>;
export type KeyValue = Message<typeof keyValue>;
export type Member = Message<typeof member>;
export type SnapshotResponse = Message<typeof snapshotResponse>;
export type WatchResponse = Message<typeof watchResponse>;
