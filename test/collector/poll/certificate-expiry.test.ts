import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import {
  createAuthority,
  issueClientCert,
  makeExpiredOptions,
  makeExpiringOptions,
  writePem,
} from '../../../lab/cluster/certificates.ts';
import { readCertificateExpiries, watchCertificates } from '../../../src/collector/poll/certificate-expiry.ts';
import { apiServerRole } from '../../../src/etcd/discovery/certificate-roles.ts';

const day = 86_400_000;
const directory = mkdtempSync(join(tmpdir(), 'etcdoc-ends-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const writeFile = (name: string, text: string) => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};
const daysFromNow = ({ notAfter }: { notAfter: number }) => Math.round((notAfter - Date.now()) / day);

test('uses the first certificate of a chain, and the last to expire in a CA bundle', async () => {
  const authority = await createAuthority();
  const [soon, over] = [
    await issueClientCert(authority, makeExpiringOptions(3)),
    await issueClientCert(authority, makeExpiredOptions(5)),
  ];
  const chain = writeFile('chain.crt', soon.cert + authority.pem);
  const bundle = writeFile('bundle.crt', `# old\n${over.cert}# new\n${authority.pem}`);
  const ends = readCertificateExpiries([
    { what: 'client certificate', path: chain },
    { what: 'peer CA', path: bundle },
    { what: 'old', path: writeFile('over.crt', over.cert) },
  ]);
  expect(ends.map(({ what }) => what)).toEqual([
    `client certificate ${chain}`,
    `peer CA ${bundle}`,
    `old ${directory}/over.crt`,
  ]);
  expect(ends.map(daysFromNow)).toEqual([3, 3650, -5]);
});

test('skips missing files, directories and files without a certificate', async () => {
  const { key } = await issueClientCert(await createAuthority());
  const damaged = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  const paths = [writeFile('key.pem', key), writeFile('damaged.crt', damaged), join(directory, 'none'), directory];
  expect(readCertificateExpiries(paths.map((path) => ({ what: 'x', path })))).toEqual([]);
});

async function readDays(watch: ReturnType<typeof watchCertificates>) {
  await watch.refresh();
  return watch.getExpiries()?.map(daysFromNow);
}

test('the files are read again after an hour, and after a change', async () => {
  const authority = await createAuthority();
  const { cert: path } = writePem(directory, 'watched', await issueClientCert(authority, { untilDays: 10 }));
  const watch = watchCertificates([{ what: 'client certificate', path }]);
  expect(await readDays(watch)).toEqual([10]);
  writePem(directory, 'watched', await issueClientCert(authority, { untilDays: 20 }));
  expect(await readDays(watch)).toEqual([10]);
  const now = performance.now();
  const clock = vi.spyOn(performance, 'now').mockReturnValue(now + 3_600_001);
  expect(await readDays(watch)).toEqual([20]);
  clock.mockRestore();
  writePem(directory, 'watched', await issueClientCert(authority, { untilDays: 30 }));
  expect(await readDays(watch)).toEqual([20]);
  watch.invalidate();
  expect(await readDays(watch)).toEqual([30]);
  expect(watchCertificates([]).getExpiries()).toBeUndefined();
});

test('notices the renewal of an expired certificate within seconds', async () => {
  const authority = await createAuthority();
  const { cert: path } = writePem(directory, 'renewed', await issueClientCert(authority, makeExpiredOptions(5)));
  const watch = watchCertificates([{ what: apiServerRole, path }]);
  expect(await readDays(watch)).toEqual([-5]);
  writePem(directory, 'renewed', await issueClientCert(authority, { untilDays: 300 }));
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_001);
  const days = await readDays(watch);
  clock.mockRestore();
  expect(days).toEqual([300]);
});

test('lists a file that etcdoc shares with the API server once', async () => {
  const { cert: path } = writePem(directory, 'shared', await issueClientCert(await createAuthority()));
  const files = ['client certificate', apiServerRole].map((what) => ({ what, path }));
  expect(readCertificateExpiries(files)).toMatchObject([{ what: `client certificate ${path}`, isOfApiServer: true }]);
});

test('reports one message per file whose last read failed', async () => {
  const path = join(directory, 'later.crt');
  const watch = watchCertificates([
    { what: 'peer certificate', path },
    { what: 'x', path: directory },
  ]);
  expect(watch.problems()).toEqual([]);
  await watch.refresh();
  expect(watch.problems()).toEqual([
    `peer certificate ${path} is configured but does not exist; its expiry is not monitored`,
    `x ${directory} is not a regular file; its expiry is not monitored`,
  ]);
  writeFileSync(path, '');
  watch.invalidate();
  await watch.refresh();
  expect(watch.problems()).toEqual([
    expect.stringContaining(`${path} contains no PEM certificate: it is empty`),
    `x ${directory} is not a regular file; its expiry is not monitored`,
  ]);
});
