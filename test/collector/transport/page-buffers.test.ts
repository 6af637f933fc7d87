import { expect, test } from 'vitest';
import { createPageBuffer, releasePage } from '../../../src/collector/transport/page-buffers.ts';

function pageOf(...chunks: string[]): Buffer {
  const room = createPageBuffer();
  for (const chunk of chunks) room.add(Buffer.from(chunk));
  return room.page();
}

test("a reused buffer yields only the new page's chunks", () => {
  const long = 'x'.repeat(300_000);
  const first = pageOf('a long', ' page ', long);
  expect(first.toString()).toBe(`a long page ${long}`);
  releasePage(first);
  expect(pageOf('short').toString()).toBe('short');
  expect(pageOf().length).toBe(0);
});

test('a page buffer is reused only after release', () => {
  const kept = pageOf('kept');
  const read = pageOf('read');
  releasePage(read);
  const next = pageOf('next');
  expect(next.buffer).toBe(read.buffer);
  expect(kept.toString()).toBe('kept');
});
