import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  createAuthority,
  issueClientCert,
  makeExpiredOptions,
  type Pem,
  writePem,
} from '../../lab/cluster/certificates.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pause, resume } from '../../lab/inject/signals.ts';
import { createScraper } from '../../src/etcd/metrics/scrape.ts';
import type { TlsFiles } from '../../src/etcd/transport/connection.ts';
import { createTokenCache } from '../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient } from '../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../src/etcd/transport/tls-store.ts';
import { collectedFamilies } from '../../src/model/metrics/registry.ts';
import type { MetricSet } from '../../src/model/sample/metric-set.ts';

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

function open(files: Partial<TlsFiles> = {}) {
  const tls = openTlsStore({ insecureSkipVerify: false, ...files });
  const signal = new AbortController().signal;
  const scraper = createScraper({ tls, dialTimeoutMs: 2_000, families: collectedFamilies, signal });
  const client = (endpoint: string) =>
    createEtcdClient(endpoint, { dialTimeoutMs: 2_000, tls, tokens: createTokenCache(undefined) });
  closers.push(() => scraper.drop());
  return { scraper, client };
}

const captureFailure = (promise: Promise<unknown>) =>
  promise.then(
    () => undefined,
    ({ kind, message }: { kind: string; message: string }) => ({ kind, text: message }),
  );

describe('a server that speaks TLS 1.2 at most', () => {
  let cluster: LabCluster;
  beforeAll(async () => {
    cluster = await startCluster({ members: 1, version: '3.5', tls: 'mtls', extraArgs: ['--tls-max-version=TLS1.2'] });
  });
  afterAll(() => cluster.stop());
  const writeKeyPair = (name: string, pem: Pem) => ({ ...cluster.tls, ...writePem(cluster.directory, name, pem) });

  test.each<[string, () => Promise<Partial<TlsFiles>>, RegExp | undefined]>([
    ['the right certificate', async () => ({ ...cluster.tls }), undefined],
    ['none', async () => ({ ca: cluster.tls?.ca }), /requires a client certificate: pass one with --cert and --key/],
    [
      'one of another CA',
      async () => writeKeyPair('foreign', await issueClientCert(await createAuthority('another CA'))),
      /rejects the client certificate .*foreign\.crt, issued by CN=another CA/,
    ],
    [
      'one that is over',
      async () =>
        writeKeyPair(
          'over',
          await issueClientCert(cluster.authority ?? (await createAuthority()), makeExpiredOptions(3)),
        ),
      /the client certificate .*over\.crt expired on \d{4}-\d\d-\d\d/,
    ],
  ])('accepts the client certificate, or the error explains why not: %s', async (_, files, text) => {
    const { scraper, client } = open(await files());
    const endpoint = cluster.endpoints[0] ?? '';
    const one = client(endpoint);
    closers.push(() => one.close());
    const wanted = text && { kind: 'tls', text: expect.stringMatching(text) };
    expect(await captureFailure(one.status(4_000))).toEqual(wanted);
    expect(await captureFailure(scraper.scrape(`${endpoint}/metrics`, 4_000))).toEqual(wanted);
  });
});

describe('between etcdoc and a real etcd', () => {
  let cluster: LabCluster;
  beforeAll(async () => {
    cluster = await startCluster({ members: 1 });
  });
  afterAll(() => cluster.stop());

  /** Starts a server that fetches etcd's metrics page and passes it to `answer`. */
  async function startRelay(
    answer: (page: Buffer, response: ServerResponse, request: IncomingMessage) => void,
  ): Promise<string> {
    const server = createServer(async (request, response) => {
      const real = await fetch(`${cluster.endpoints[0]}${request.url}`);
      answer(Buffer.from(await real.arrayBuffer()), response, request);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    closers.push(() => {
      server.closeAllConnections();
      server.close();
    });
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
  }

  test.each<[string, Parameters<typeof startRelay>[0], string, RegExp]>([
    [
      'a page that drips has one deadline for the whole',
      (text, response) => {
        let at = 0;
        const timer = setInterval(() => response.write(text.subarray(at, ++at)), 20);
        response.on('close', () => clearInterval(timer));
      },
      'timeout',
      /did not send a complete metrics page within 600 ms/,
    ],
    [
      'a page cut short of its length is none',
      (text, response) => {
        response.writeHead(200, { 'content-length': text.length });
        response.write(text.subarray(0, 50_000), () => response.destroy());
      },
      'reset',
      /closed the connection/,
    ],
    [
      'a page cut between its chunks is none',
      (text, response) => void response.write(text.subarray(0, 50_000), () => response.destroy()),
      'reset',
      /closed the connection/,
    ],
    [
      'a compressed page is refused',
      (text, response) => void response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(text)),
      'http',
      /compressed page \(gzip\)/,
    ],
    [
      'a redirect is not followed',
      (_, response) => void response.writeHead(302, { location: `${cluster.endpoints[0]}/metrics` }).end(),
      'http',
      /302/,
    ],
    [
      'the words of a status line are not repeated',
      (_, response) => void response.socket?.end('HTTP/1.1 500 \x1b[2Jgone\r\ncontent-length: 0\r\n\r\n'),
      'http',
      // biome-ignore lint/suspicious/noControlCharactersInRegex: it is what must not be there
      /^[^\x1b]*500[^\x1b]*$/,
    ],
    [
      'headers without end are given up',
      (_, response) => void response.writeHead(200, { filler: 'x'.repeat(20_000) }).end(),
      'too-large',
      /more than 16 KiB of HTTP headers/,
    ],
  ])('%s', async (_, answer, kind, text) => {
    const { scraper } = open();
    // Only the timeout cases should hit the deadline, even on a slow machine.
    const deadlineMs = kind === 'timeout' ? 600 : 20_000;
    const failure = await captureFailure(scraper.scrape(await startRelay(answer), deadlineMs));
    expect(failure).toEqual({ kind, text: expect.stringMatching(text) });
  });

  test('a silently truncated page yields no value that etcd did not send', async () => {
    const { scraper } = open();
    const whole = toValueMap((await scraper.scrape(`${cluster.endpoints[0]}/metrics`, 4_000)).set);
    const url = await startRelay((text, response) => {
      // Cuts the page inside a number, whose remaining digits would parse as a different value.
      const at = text.indexOf('etcd_server_quota_backend_bytes 2') + 'etcd_server_quota_backend_bytes 2'.length;
      response.shouldKeepAlive = false;
      response.useChunkedEncodingByDefault = false;
      response.end(text.subarray(0, at));
    });
    const read = await scraper.scrape(url, 4_000).then(
      ({ set }) => toValueMap(set),
      () => undefined,
    );
    expect(whole.get('etcd_server_quota_backend_bytes')).toBeGreaterThan(1_000_000);
    expect([undefined, whole.get('etcd_server_quota_backend_bytes')]).toContain(
      read?.get('etcd_server_quota_backend_bytes'),
    );
  });

  test('a hung etcd gives a timeout with its duration, for both Status and metrics', async () => {
    const [member] = cluster.members;
    if (member === undefined) throw new Error('the cluster has a member');
    const { scraper, client } = open();
    const one = client(member.clientUrl);
    closers.push(() => one.close());
    expect(await captureFailure(one.status(2_000))).toBeUndefined();
    pause(member);
    try {
      const both = [
        captureFailure(one.status(400)),
        captureFailure(scraper.scrape(`${member.clientUrl}/metrics`, 400)),
      ];
      for (const failure of await Promise.all(both)) {
        expect(failure).toEqual({ kind: 'timeout', text: expect.stringMatching(/within 400 ms/) });
      }
    } finally {
      resume(member);
    }
  });
});

function toValueMap({ shape, values }: MetricSet): ReadonlyMap<string, number> {
  return new Map(shape.keys.map((key, index) => [String(key), values[index] ?? Number.NaN]));
}
