import { mkdtempSync, rmSync } from 'node:fs';
import { createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  createAuthority,
  issueServerCert,
  makeExpiringOptions,
  writeAuthority,
} from '../../../../lab/cluster/certificates.ts';
import { listen } from '../../../../lab/fakes/listen.ts';
import { createHttp2Link } from '../../../../src/etcd/transport/grpc/http2-link.ts';
import { openTlsStore } from '../../../../src/etcd/transport/tls-store.ts';

const day = 86_400_000;

test('detects a renewed certificate while the connection stays open', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-renewed-'));
  const authority = await createAuthority();
  const ca = writeAuthority(directory, authority);
  const server = createSecureServer(await issueServerCert(authority, makeExpiringOptions(3)));
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.respond({ ':status': 200 });
    stream.end();
  });
  const listening = await listen(server as unknown as Server, 'https');
  const link = createHttp2Link(new URL(listening.url), openTlsStore({ ca, insecureSkipVerify: false }), {
    dialTimeoutMs: 5_000,
    certRefreshMs: 0,
  });
  const ask = async () => {
    const stream = (await link.connect()).request('GET', '/', {});
    await new Promise((resolve) => stream.resume().once('close', resolve));
    return (Date.parse(link.certificate()?.validTo ?? '') - Date.now()) / day;
  };
  try {
    expect(await ask()).toBeLessThan(4);
    server.setSecureContext(await issueServerCert(authority));
    await expect.poll(ask).toBeGreaterThan(300);
  } finally {
    link.drop();
    await listening.close();
    rmSync(directory, { recursive: true, force: true });
  }
});
