import { expect, test } from 'vitest';
import { encodeGrpcFrame } from '../../../../lab/fakes/hostile-grpc.ts';
import { createMessageAssembler } from '../../../../src/collector/transport/grpc/grpc-call.ts';

const sent = [Buffer.from('first'), Buffer.alloc(0), Buffer.alloc(70_000, 'x'), Buffer.from('last')];
const stream = Buffer.concat(sent.map((message) => encodeGrpcFrame(message)));

test.each([1, 3, 5, 7, 4096, 70_011, stream.length])('reassembles messages from chunks of %d bytes', (size) => {
  const received: string[] = [];
  const messages = createMessageAssembler();
  for (let at = 0; at < stream.length; at += size)
    for (const message of messages.add(stream.subarray(at, at + size))) received.push(Buffer.from(message).toString());
  expect(received).toEqual(sent.map(String));
});

test('rejects a compressed or oversized message from its header', () => {
  const add = (bytes: Uint8Array) => () => createMessageAssembler().add(Buffer.from(bytes));
  expect(add(encodeGrpcFrame(Buffer.from('x'), 1, true))).toThrow(/compressed/);
  expect(add(encodeGrpcFrame(Buffer.alloc(0), 65 * 1024 * 1024).subarray(0, 5))).toThrow(/larger than 64 MiB/);
});
