import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority, issueClientCert, writeAuthority, writePem } from '../../../lab/cluster/certificates.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { createPoller } from '../../../src/collector/poll/poller.ts';

test('reports unusable changed TLS files even before members are known', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-poller-'));
  const authority = await createAuthority();
  const ca = writeAuthority(directory, authority);
  const files = writePem(directory, 'client', await issueClientCert(authority));
  const poller = createPoller(
    {
      endpoints: [`https://127.0.0.1:${await findFreePort()}`],
      tls: { ca, ...files, insecureSkipVerify: false },
      dialTimeoutMs: 10_000,
      commandTimeoutMs: 10_000,
      metricsUrls: [],
      expand: true,
    },
    { intervalSeconds: 0.5, minDeadlineMs: 10_000 },
  );
  onTestFinished(() => {
    poller.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const samples = poller[Symbol.asyncIterator]();
  const first = (await samples.next()).value;
  expect([first?.clusterId, first?.notices]).toEqual([undefined, undefined]);
  writeFileSync(files.cert, 'half a certifica');
  const second = (await samples.next()).value;
  expect(second?.notices).toEqual([expect.stringMatching(/the previous ones stay in use: .*client\.crt contains no/)]);
  expect(second?.endpoints[0]?.error.kind).toBe('refused');
});
