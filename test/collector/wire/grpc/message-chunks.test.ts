import { expect, test } from 'vitest';
import { createMessages } from '../../../../src/collector/wire/grpc/grpc-call.ts';
import { grpcFrame } from '../../../lab/hostile-grpc.ts';

const sent = [Buffer.from('first'), Buffer.alloc(0), Buffer.alloc(70_000, 'x'), Buffer.from('last')];
const stream = Buffer.concat(sent.map((message) => grpcFrame(message)));

test.each([1, 3, 5, 7, 4096, 70_011, stream.length])('reassembles messages from chunks of %d bytes', (size) => {
  const received: string[] = [];
  const messages = createMessages();
  for (let at = 0; at < stream.length; at += size)
    for (const message of messages.add(stream.subarray(at, at + size))) received.push(Buffer.from(message).toString());
  expect(received).toEqual(sent.map(String));
});

test('rejects a compressed or oversized message from its header', () => {
  const add = (bytes: Uint8Array) => () => createMessages().add(Buffer.from(bytes));
  expect(add(grpcFrame(Buffer.from('x'), 1, true))).toThrow(/compressed/);
  expect(add(grpcFrame(Buffer.alloc(0), 65 * 1024 * 1024).subarray(0, 5))).toThrow(/larger than 64 MiB/);
});
