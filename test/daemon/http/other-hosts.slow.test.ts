import { EventEmitter } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeDaemonState } from '../../../lab/samples/daemon-states.ts';
import { makeTroubledView } from '../../../lab/samples/views.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMetricsPage } from '../../../src/daemon/http/metrics-page.ts';
import { daemonPages } from '../../../src/daemon/http/pages.ts';
import { createRequestHandler } from '../../../src/daemon/http/request-handler.ts';
import { createTrafficCounter, listenerLimits } from '../../../src/daemon/http/traffic.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

const [ownHost, memberHost, otherHost] = ['10.0.0.1', '10.0.0.2', '10.9.9.9'];

/** Requests a page without a token. The connection is simulated, because a test has no second host. */
async function requestFrom(remoteAddress: string, url: string, view: ClusterView) {
  const daemonState = makeDaemonState(view);
  const traffic = createTrafficCounter();
  const metrics = createMetricsPage(daemonState, { version: '0', traffic });
  const data = { daemonState, version: '0', pages: daemonPages, renderMetrics: metrics.text, memberPage: () => '{}' };
  const isMemberHost = (address: string) => address === memberHost;
  const handle = createRequestHandler({ data, token: undefined, isMemberHost, limits: listenerLimits, traffic });
  const socket = Object.assign(new EventEmitter(), { remoteAddress, localAddress: ownHost });
  const request = { url, method: 'GET', headers: { host: 'x' }, httpVersion: '1.1', httpVersionMajor: 1, socket };
  const [status, body] = [Promise.withResolvers<number>(), Promise.withResolvers<Buffer>()];
  const response = Object.assign(new EventEmitter(), { writeHead: status.resolve, end: body.resolve });
  handle(request as unknown as IncomingMessage, response as unknown as ServerResponse);
  const reply = { status: await status.promise, text: String(await body.promise) };
  response.emit('close');
  metrics.close();
  return reply;
}

test.each([
  ['127.0.0.1', 200],
  ['::1', 200],
  [ownHost, 200],
  [memberHost, 200],
  [`::ffff:${memberHost}`, 200],
  [otherHost, 403],
  [`::ffff:${otherHost}`, 403],
])('/member answers %s with %i', async (address, status) => {
  expect((await requestFrom(address, '/member', makeTroubledView())).status).toBe(status);
});

test('another host gets the states, ids and numbers of /health', async () => {
  const read = async (address: string) => JSON.parse((await requestFrom(address, '/health', makeTroubledView())).text);
  const [own, other] = [await read(ownHost), await read(memberHost)];
  const dropMessages = (page: typeof own) => ({
    ...page,
    alerts: page.alerts.map((one: object) => ({ ...one, message: '' })),
  });
  expect(dropMessages(other)).toEqual(dropMessages(own));
  expect(other.alerts).toContainEqual(expect.objectContaining({ message: 'WAL fsyncs are slow', threshold: 0.01 }));
});

test.each(['faults/runaway', 'faults/runaway-flaps'])(
  'another host reads no name of the writes in %s',
  async (name) => {
    const monitor = createMonitor({ windowSeconds: 60 });
    let [count, shownLocally] = [0, 0];
    for await (const sample of readSamples(join(import.meta.dirname, `../../fixtures/recordings/${name}.ndjson.gz`))) {
      const writers = sample.writes?.writers.map((one) => ({
        ...one,
        namespace: `marker-${one.namespace}`,
        writer: `marker-${one.writer}`,
        keys: one.keys.map((written) => ({ ...written, key: `${written.key}-marker` })),
      }));
      const view = monitor.push({ ...sample, writes: sample.writes && writers && { ...sample.writes, writers } });
      count += 1;
      if (count % 5 !== 0) continue;
      for (const url of ['/', '/health', '/metrics']) {
        expect((await requestFrom(otherHost, url, view)).text).not.toContain('marker');
        if (url === '/' && (await requestFrom(ownHost, url, view)).text.includes('marker')) shownLocally += 1;
      }
    }
    expect(shownLocally).toBeGreaterThan(0);
  },
);
