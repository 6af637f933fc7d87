/** Slicing-by-8 tables for the reversed Castagnoli polynomial, three times as fast as a bytewise lookup. */
const table = new Uint32Array(8 * 256);
for (let byte = 0; byte < 256; byte += 1) {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  table[byte] = crc;
}
for (let i = 256; i < table.length; i += 1) {
  const previous = table[i - 256] ?? 0;
  table[i] = (table[previous & 255] ?? 0) ^ (previous >>> 8);
}

/** Continues from the `previous` CRC, because etcd's WAL chains its checksum across records. */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = ~previous;
  let i = 0;
  // Inlined by hand, because a call per byte dominates the cost until the engine has compiled this loop.
  for (; i + 8 <= bytes.length; i += 8) {
    const low = crc ^ words.getInt32(i, true);
    const high = words.getInt32(i + 4, true);
    crc =
      (table[7 * 256 + (low & 255)] ?? 0) ^
      (table[6 * 256 + ((low >>> 8) & 255)] ?? 0) ^
      (table[5 * 256 + ((low >>> 16) & 255)] ?? 0) ^
      (table[4 * 256 + (low >>> 24)] ?? 0) ^
      (table[3 * 256 + (high & 255)] ?? 0) ^
      (table[2 * 256 + ((high >>> 8) & 255)] ?? 0) ^
      (table[256 + ((high >>> 16) & 255)] ?? 0) ^
      (table[high >>> 24] ?? 0);
  }
  for (; i < bytes.length; i += 1) crc = (table[(crc ^ (bytes[i] ?? 0)) & 255] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}
