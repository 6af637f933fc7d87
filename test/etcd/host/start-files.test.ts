import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createAuthority } from '../../../lab/cluster/certificates.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { watchCaFile } from '../../../src/etcd/host/start-files.ts';

const directory = mkdtempSync(join(tmpdir(), 'start-files-'));
afterAll(() => rmSync(directory, { recursive: true }));

test('a CA file has changed only if it has a new certificate', async () => {
  const [first, second] = [(await createAuthority()).pem, (await createAuthority()).pem];
  const path = join(directory, 'ca.crt');
  const watch = (uptimeDays: number) =>
    watchCaFile(openHost(), 'trusted-ca-file', path, Date.now() - uptimeDays * 86_400_000);
  const read = watch(1);
  const changes = [first, `${first}\n`, first + second, 'half written', second].map((text) => {
    writeFileSync(path, text);
    return read()?.change;
  });
  expect(changes).toEqual([undefined, undefined, 'extended', undefined, 'replaced']);
  // The lab's CAs are 30 days old.
  expect(watch(31)()?.change).toBe('replaced');
});
