import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import {
  type Authority,
  type CertificateOptions,
  createAuthority,
  issueClientCert,
  issueServerCert,
  issueWrongNameCert,
  makeExpiredOptions,
  makeExpiringOptions,
  type Pem,
  writeAuthority,
  writePem,
} from '../../lab/cluster/certificates.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { createScraper } from '../../src/etcd/metrics/scrape.ts';
import type { TlsFiles } from '../../src/etcd/transport/connection.ts';
import { createTokenCache } from '../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient } from '../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../src/etcd/transport/tls-store.ts';
import { collectedFamilies } from '../../src/model/metrics/registry.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { startPolling } from './polling.ts';

type Failure = { readonly kind: string; readonly text: string };

const both = ['Status', '/metrics'] as const;

/** Returns the errors of the Status call and of the metrics scrape at an endpoint. */
async function captureFailures(endpoint: string, files: Partial<TlsFiles>): Promise<(Failure | undefined)[]> {
  const tls = openTlsStore({ insecureSkipVerify: false, ...files });
  const client = createEtcdClient(endpoint, { dialTimeoutMs: 2_000, tls, tokens: createTokenCache(undefined) });
  const scraper = createScraper({
    tls,
    dialTimeoutMs: 2_000,
    families: collectedFamilies,
    signal: new AbortController().signal,
  });
  const asFailure = (error: { kind: string; message: string }) => ({ kind: error.kind, text: error.message });
  const none = () => undefined;
  try {
    return [
      await client.status(4_000).then(none, asFailure),
      await scraper.scrape(`${endpoint}/metrics`, 4_000).then(none, asFailure),
    ];
  } finally {
    client.close();
    scraper.drop();
  }
}

describe.each(['3.4', '3.5'] as const)('against etcd %s with mutual TLS', (version) => {
  let cluster: LabCluster;
  let authority: Authority;
  let endpoint = '';
  let good: Partial<TlsFiles> = {};
  const serverFile = (name: string) => join(cluster.directory, 'pki', name);
  const client = (name: string, pem: Pem): Partial<TlsFiles> => ({
    ...good,
    ...writePem(cluster.directory, name, pem),
  });

  beforeAll(async () => {
    cluster = await startCluster({ members: 1, version, tls: 'mtls' });
    authority = cluster.authority as Authority;
    endpoint = cluster.endpoints[0] ?? '';
    good = cluster.tls ?? {};
  });
  afterAll(() => cluster.stop());

  const expectBoth = (got: (Failure | undefined)[], text: RegExp, kind = 'tls') => {
    for (const [index, name] of both.entries()) {
      expect({ name, ...got[index] }).toEqual({ name, kind, text: expect.stringMatching(text) });
    }
  };

  test('accepts valid files, by host name and by IPv6 literal', async () => {
    expect(await captureFailures(endpoint, good)).toEqual([undefined, undefined]);
    expect(await captureFailures(endpoint.replace('127.0.0.1', 'localhost'), good)).toEqual([undefined, undefined]);
  });

  test('reports the CA file that did not sign the server certificate', async () => {
    const ca = writeAuthority(cluster.directory, await createAuthority('another CA'), 'wrong-ca');
    expectBoth(
      await captureFailures(endpoint, { ...good, ca }),
      /is not signed by .*wrong-ca\.crt; it was issued by CN=etcdoc lab CA: pass that CA with --cacert$/,
    );
  });

  test('no CA at all', async () => {
    expectBoth(
      await captureFailures(endpoint, { ...good, ca: undefined }),
      /is not signed by any trusted CA; it was issued by CN=etcdoc lab CA: pass that CA with --cacert$/,
    );
  });

  test('no verification when it is switched off', async () => {
    const files = { ...good, ca: undefined, insecureSkipVerify: true };
    expect(await captureFailures(endpoint, files)).toEqual([undefined, undefined]);
  });

  test('no client certificate', async () => {
    expectBoth(
      await captureFailures(endpoint, { ca: good.ca }),
      /requires a client certificate: pass one with --cert and --key/,
    );
  });

  test('a client certificate of another CA', async () => {
    const pem = await issueClientCert(await createAuthority('another CA'));
    expectBoth(
      await captureFailures(endpoint, client('foreign', pem)),
      /rejects the client certificate .*foreign\.crt, issued by CN=another CA \(.*\): use one signed by a CA that it trusts$/,
    );
  });

  test('reports an expired client certificate with its date', async () => {
    const pem = await issueClientCert(authority, makeExpiredOptions(3));
    const day = new Date(Date.now() - 3 * 86_400_000).toISOString().slice(0, 10);
    expectBoth(
      await captureFailures(endpoint, client('old', pem)),
      new RegExp(`the client certificate .*old\\.crt expired on ${day}: renew it$`),
    );
  });

  test('http:// to a TLS port', async () => {
    const [status, page] = await captureFailures(endpoint.replace('https:', 'http:'), {});
    expect(status?.text).toMatch(/try https:/);
    expect(page?.text).toMatch(/try https:/);
  });

  test('an expired or wrong-name server certificate, which etcd reloads on each handshake', async () => {
    const [cert, key] = [readFileSync(serverFile('server.crt')), readFileSync(serverFile('server.key'))];
    try {
      writePem(join(cluster.directory, 'pki'), 'server', await issueServerCert(authority, makeExpiredOptions(2)));
      const day = new Date(Date.now() - 2 * 86_400_000).toISOString().slice(0, 10);
      expectBoth(
        await captureFailures(endpoint, good),
        new RegExp(
          `the certificate of 127\\.0\\.0\\.1:\\d+ \\(O=etcdoc lab, CN=etcd\\) expired on ${day}: renew it on that member$`,
        ),
      );
      writePem(join(cluster.directory, 'pki'), 'server', await issueWrongNameCert(authority));
      expectBoth(
        await captureFailures(endpoint, good),
        /is not valid for that name, only for elsewhere\.invalid, 192\.0\.2\.1: use one of these/,
      );
    } finally {
      writeFileSync(serverFile('server.crt'), cert);
      writeFileSync(serverFile('server.key'), key);
    }
  });

  test('certificate rotation skips half-written pairs and follows a swapped symlink', async () => {
    const generation = async (name: string, lasts: CertificateOptions = makeExpiringOptions(3)) => {
      const directory = join(cluster.directory, name);
      mkdirSync(directory);
      writePem(directory, 'client', await issueClientCert(authority, lasts));
      return directory;
    };
    const link = join(cluster.directory, 'current');
    symlinkSync(await generation('first'), link);
    const files = {
      ca: good.ca,
      cert: join(link, 'client.crt'),
      key: join(link, 'client.key'),
      insecureSkipVerify: false,
    };
    const certificateFiles = [{ what: 'client certificate', path: files.cert }];
    const one = startPolling(toLabConnection(cluster, { tls: files, certificateFiles }), { intervalSeconds: 0.3 });
    const days = (sample: ClusterSample) =>
      (sample.certificates ?? []).map(({ notAfter }) => Math.round((notAfter - Date.now()) / 86_400_000));
    const full = ({ members }: { members: readonly { status?: unknown }[] }) => members[0]?.status !== undefined;
    try {
      await one.until('the first certificate works, and ends soon', (sample) => full(sample) && days(sample)[0] === 3);
      const second = await generation('second', { untilDays: 90 });
      writeFileSync(join(cluster.directory, 'first', 'client.crt'), readFileSync(join(second, 'client.crt')));
      const half = await one.until('it is said', ({ notices }) => notices !== undefined);
      expect(half.notices?.[0]).toMatch(/the previous ones stay in use: .*client\.key is not the key of .*client\.crt/);
      expect(full(half)).toBe(true);
      symlinkSync(second, `${link}.new`);
      renameSync(`${link}.new`, link);
      const renewed = await one.until(
        'the second certificate works',
        (sample) => sample.notices === undefined && full(sample),
      );
      // The expiry date updates immediately, not an hour later, so that the renewal clears an expiry alert.
      expect(days(renewed)).toEqual([90]);
    } finally {
      await one.stop();
    }
  });
});

test('https:// to a plain port', async () => {
  const cluster = await startCluster({ members: 1 });
  try {
    const got = await captureFailures((cluster.endpoints[0] ?? '').replace('http:', 'https:'), {});
    for (const failure of got) expect(failure?.text).toMatch(/try http:/);
  } finally {
    await cluster.stop();
  }
});

test('reports unusable files before dialing', async () => {
  const authority = await createAuthority();
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-tls-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const one = writePem(directory, 'one', await issueClientCert(authority));
  const two = writePem(directory, 'two', await issueClientCert(authority));
  const store = (files: Partial<TlsFiles>) => () => openTlsStore({ insecureSkipVerify: false, ...files });
  writeFileSync(join(directory, 'text'), 'hello');
  expect(store({ cert: one.cert, key: two.key })).toThrow(new RegExp(`${two.key} .* ${one.cert}`));
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const rsa = join(directory, 'rsa.key');
  writeFileSync(rsa, privateKey.export({ type: 'pkcs8', format: 'pem' }));
  expect(store({ cert: one.cert, key: rsa })).toThrow(new RegExp(`${rsa} .* ${one.cert}`));
  expect(store({ cert: one.cert })).toThrow('--cert and --key');
  expect(store({ ca: join(directory, 'none') })).toThrow(`cannot read ${join(directory, 'none')}: no such file`);
  expect(store({ ca: join(directory, 'text') })).toThrow('contains no PEM certificate');
});
