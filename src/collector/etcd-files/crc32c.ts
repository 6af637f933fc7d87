/**
 * The remainders of a byte for the reversed Castagnoli polynomial, and behind them those of a byte that up to seven others follow: so eight bytes
 * are taken at once, three times as fast as one by one.
 */
const table = new Uint32Array(8 * 256);
for (let byte = 0; byte < 256; byte += 1) {
  let rest = byte;
  for (let bit = 0; bit < 8; bit += 1) rest = rest & 1 ? (rest >>> 1) ^ 0x82f63b78 : rest >>> 1;
  table[byte] = rest;
}
for (let at = 256; at < table.length; at += 1) {
  const before = table[at - 256] ?? 0;
  table[at] = (table[before & 255] ?? 0) ^ (before >>> 8);
}

/** The CRC-32C of what `before` stands for followed by `bytes`: etcd's log carries it on from record to record. */
export function crc32c(bytes: Uint8Array, before = 0): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let rest = ~before;
  let at = 0;
  // Written out: until the engine has compiled this loop, a helper for each byte costs more than all the rest.
  for (; at + 8 <= bytes.length; at += 8) {
    const low = rest ^ words.getInt32(at, true);
    const high = words.getInt32(at + 4, true);
    rest =
      (table[7 * 256 + (low & 255)] ?? 0) ^
      (table[6 * 256 + ((low >>> 8) & 255)] ?? 0) ^
      (table[5 * 256 + ((low >>> 16) & 255)] ?? 0) ^
      (table[4 * 256 + (low >>> 24)] ?? 0) ^
      (table[3 * 256 + (high & 255)] ?? 0) ^
      (table[2 * 256 + ((high >>> 8) & 255)] ?? 0) ^
      (table[256 + ((high >>> 16) & 255)] ?? 0) ^
      (table[high >>> 24] ?? 0);
  }
  for (; at < bytes.length; at += 1) rest = (table[(rest ^ (bytes[at] ?? 0)) & 255] ?? 0) ^ (rest >>> 8);
  return ~rest >>> 0;
}
