import { EventEmitter } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { expect, test } from 'vitest';
import { limitPendingResponses } from '../../../src/daemon/http/request-handler.ts';
import { listenerLimits } from '../../../src/daemon/http/traffic.ts';

test('queued responses stop counting when their connection closes', () => {
  const underWay = limitPendingResponses({ ...listenerLimits, inFlight: 3 }, () => undefined);
  const socket = new EventEmitter();
  // A runtime may close only the response that is being sent and the next one.
  const answers = Array.from({ length: 3 }, () => new EventEmitter());
  for (const answer of answers) {
    expect(underWay.isFull()).toBe(false);
    underWay.begin({ socket } as unknown as IncomingMessage, answer as unknown as ServerResponse, true);
  }
  expect(underWay.isFull()).toBe(true);
  socket.emit('close');
  answers[0]?.emit('close');
  expect(underWay.isFull()).toBe(false);
  const fresh = new EventEmitter();
  for (const one of [1, 2, 3]) {
    expect(underWay.isFull(), `answer ${one}`).toBe(false);
    underWay.begin({ socket: fresh } as unknown as IncomingMessage, new EventEmitter() as ServerResponse, true);
  }
  expect(underWay.isFull()).toBe(true);
  fresh.emit('close');
});
