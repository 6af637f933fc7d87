import { expect, test } from 'vitest';
import { createPageBuffer, releasePage } from '../../../src/etcd/transport/page-buffers.ts';

function bufferPage(...chunks: string[]): Buffer {
  const room = createPageBuffer();
  for (const chunk of chunks) room.add(Buffer.from(chunk));
  return room.page();
}

test("a reused buffer yields only the new page's chunks", () => {
  const long = 'x'.repeat(300_000);
  const first = bufferPage('a long', ' page ', long);
  expect(first.toString()).toBe(`a long page ${long}`);
  releasePage(first);
  expect(bufferPage('short').toString()).toBe('short');
  expect(bufferPage().length).toBe(0);
});

test('a page buffer is reused only after release', () => {
  const kept = bufferPage('kept');
  const read = bufferPage('read');
  releasePage(read);
  const next = bufferPage('next');
  expect(next.buffer).toBe(read.buffer);
  expect(kept.toString()).toBe('kept');
});
