/** Encodes a length-delimited protobuf field. */
export function encodeBytesField(number: number, bytes: Buffer): Buffer {
  return Buffer.concat([Buffer.from([number * 8 + 2, ...encodeVarint(bytes.length)]), bytes]);
}

/** Encodes a varint protobuf field. */
export const encodeNumberField = (number: number, value: number): Buffer =>
  Buffer.from([number * 8, ...encodeVarint(value)]);

function encodeVarint(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...encodeVarint(Math.floor(value / 128))];
}
