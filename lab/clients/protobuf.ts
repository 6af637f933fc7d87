/** Numbers are encoded as varints. Strings and bytes are length-delimited. */
export type Field = readonly [number: number, value: number | bigint | boolean | string | Uint8Array];

/** The decoded values by field number. Varints are bigints, and all other values are bytes. */
export type Message = ReadonlyMap<number, readonly (bigint | Uint8Array)[]>;

/** Also encodes zero and empty values, so that a test controls the exact bytes. */
export function encodeMessage(fields: readonly Field[]): Uint8Array {
  return Buffer.concat(
    fields.map(([number, value]) => {
      if (typeof value === 'string' || value instanceof Uint8Array) {
        const bytes = Buffer.from(value as Uint8Array);
        return Buffer.concat([encodeVarint(BigInt(number * 8 + 2)), encodeVarint(BigInt(bytes.length)), bytes]);
      }
      return Buffer.concat([encodeVarint(BigInt(number * 8)), encodeVarint(BigInt(value))]);
    }),
  );
}

/** Throws on invalid protobuf. */
export function decodeMessage(bytes: Uint8Array): Message {
  const message = new Map<number, (bigint | Uint8Array)[]>();
  let offset = 0;
  const readVarint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = bytes[offset];
      if (byte === undefined) break;
      offset += 1;
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) return value;
    }
    throw new Error('protobuf: bad varint');
  };
  const readBytes = (length: number): Uint8Array => {
    if (offset + length > bytes.length) throw new Error('protobuf: truncated message');
    offset += length;
    return bytes.subarray(offset - length, offset);
  };
  while (offset < bytes.length) {
    const tag = Number(readVarint());
    const wireType = tag & 7;
    const readers: Record<number, () => bigint | Uint8Array> = {
      0: readVarint,
      1: () => readBytes(8),
      2: () => readBytes(Number(readVarint())),
      5: () => readBytes(4),
    };
    const read = readers[wireType];
    if (read === undefined) throw new Error(`protobuf: wire type ${wireType}`);
    const values = message.get(tag >>> 3) ?? [];
    values.push(read());
    message.set(tag >>> 3, values);
  }
  return message;
}

/** Returns 0 if the field is absent. */
export function getInteger(message: Message, number: number): bigint {
  const value = message.get(number)?.at(-1);
  return typeof value === 'bigint' ? value : 0n;
}

/** Returns an empty string if the field is absent. */
export function getString(message: Message, number: number): string {
  return getStrings(message, number).at(-1) ?? '';
}

export function getStrings(message: Message, number: number): string[] {
  return getByteValues(message, number).map((value) => Buffer.from(value).toString('utf8'));
}

export function getMessages(message: Message, number: number): Message[] {
  return getByteValues(message, number).map(decodeMessage);
}

function getByteValues(message: Message, number: number): Uint8Array[] {
  return (message.get(number) ?? []).filter((value): value is Uint8Array => typeof value !== 'bigint');
}

function encodeVarint(value: bigint): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, value);
  while (rest > 127n) {
    bytes.push(Number(rest & 127n) | 128);
    rest >>= 7n;
  }
  bytes.push(Number(rest));
  return Buffer.from(bytes);
}
