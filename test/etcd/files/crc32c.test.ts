import { expect, test } from 'vitest';
import { crc32c } from '../../../src/etcd/files/crc32c.ts';

// From RFC 3720, B.4, and the check value of the polynomial.
test.each([
  ['123456789', Buffer.from('123456789'), 0xe3069283],
  ['32 zeros', Buffer.alloc(32), 0x8a9136aa],
  ['32 times ff', Buffer.alloc(32, 0xff), 0x62a8ab43],
  ['0 to 31', Buffer.from(Array.from({ length: 32 }, (_, at) => at)), 0x46dd794e],
  ['nothing', Buffer.alloc(0), 0],
])('the checksum of %s', (_, bytes, sum) => expect(crc32c(bytes)).toBe(sum));

test('is incremental across any chunk boundaries', () => {
  const bytes = Buffer.from('a text that is longer than eight bytes');
  for (let at = 0; at <= bytes.length; at += 1)
    expect(crc32c(bytes.subarray(at), crc32c(bytes.subarray(0, at)))).toBe(crc32c(bytes));
});
