import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { makeDaemonState, zeroTotals } from '../../../lab/samples/daemon-states.ts';
import { makeTroubledView } from '../../../lab/samples/views.ts';
import { eventually } from '../../../lab/wait.ts';
import { openTestListener } from './listeners.ts';
import { holdConnection, sendRaw } from './raw-sockets.ts';

const toDestroy: { destroy: () => void }[] = [];
afterEach(() => {
  for (const socket of toDestroy.splice(0)) socket.destroy();
});

/** The client runs in a worker thread, so that only the listener's cost is measured. */
const client = `
  const { parentPort, workerData } = require('node:worker_threads');
  const http = require('node:http');
  const agent = new http.Agent({ keepAlive: true, maxSockets: workerData.connections });
  let ok = 0, bytes = 0, left = workerData.requests;
  const one = () => new Promise((resolve) => {
    http.get({ host: '127.0.0.1', port: workerData.port, path: '/metrics', agent }, (response) => {
      response.on('data', (chunk) => { bytes += chunk.length; });
      response.on('end', () => { if (response.statusCode === 200) ok += 1; resolve(); });
    }).on('error', () => resolve());
  });
  const lane = async () => { while (left-- > 0) await one(); };
  Promise.all(Array.from({ length: workerData.connections }, lane)).then(() => {
    agent.destroy();
    parentPort.postMessage({ ok, bytes });
  });
`;

function runStorm(port: number, requests: number, connections: number): Promise<{ ok: number; bytes: number }> {
  const worker = new Worker(client, { eval: true, workerData: { port, requests, connections } });
  return new Promise((resolve, reject) => {
    worker.once('message', resolve);
    worker.once('error', reject);
  });
}

test('concurrent scrapes and slow clients share one /metrics body and do not delay the loop', async () => {
  const view = makeTroubledView();
  let made = 0;
  const daemonState = makeDaemonState(view);
  Object.defineProperty(daemonState, 'intervalSeconds', {
    get: () => {
      made += 1;
      return 2;
    },
  });
  const { port, traffic } = await openTestListener(daemonState, { limits: { headersMs: 5000, responseMs: 5000 } });
  // Measures how often rendering one page reads the daemon state.
  await sendRaw(port, 'GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n');
  const perPage = made;
  expect(perPage).toBeGreaterThan(0);

  toDestroy.push(
    ...(await Promise.all(Array.from({ length: 10 }, () => holdConnection(port, 'GET /metrics HTTP/1.1\r\nX-')))),
  );
  const readers = await Promise.all(
    Array.from({ length: 4 }, () => holdConnection(port, 'GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(15))),
  );
  for (const reader of readers) reader.pause();
  toDestroy.push(...readers);

  made = 0;
  let requests = 0;
  const countRequest = () => {
    requests += 1;
  };
  subscribe('http.server.request.start', countRequest);
  onTestFinished(() => void unsubscribe('http.server.request.start', countRequest));
  /** How many requests the listener had received at each tick of the loop. */
  const requestsAtTick: number[] = [];
  const loop = setInterval(() => {
    requestsAtTick.push(requests);
    daemonState.totals = { ...zeroTotals, samples: requestsAtTick.length };
  }, 1);
  const startedAt = performance.now();
  const { ok } = await runStorm(port, 4000, 40);
  const seconds = (performance.now() - startedAt) / 1000;
  clearInterval(loop);

  expect(ok).toBe(4000);
  expect(made / perPage).toBeLessThanOrEqual(seconds + 1);
  // The event loop keeps running timers between requests, even on a slow machine.
  const between = [...requestsAtTick, requests].map((count, tick) => count - (requestsAtTick[tick - 1] ?? 0));
  expect(requests).toBeGreaterThanOrEqual(4000);
  expect(Math.max(...between)).toBeLessThan(400);
  // The unread responses are in kernel buffers, so the listener sees these connections as idle.
  for (const reader of readers) reader.destroy();
  await eventually(() => traffic.openConnections === 0, { label: 'slow clients end' });
});
