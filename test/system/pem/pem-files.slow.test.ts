import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { createAuthority, issueClientCert } from '../../../lab/cluster/certificates.ts';
import { textEncoders } from '../../../lab/files/file-formats.ts';
import { listUnreadableCertificates } from '../../../src/collector/poll/certificate-expiry.ts';
import { openTlsStore, type TlsStore } from '../../../src/etcd/transport/tls-store.ts';
import { readCertificates, readKeyPair, readTrustedCas } from '../../../src/system/pem/pem-files.ts';
import { measureCpuSeconds } from '../../cpu-time.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-pem-'));
afterAll(() => rmSync(directory, { recursive: true }));

function writeFile(name: string, content: Buffer | string) {
  writeFileSync(join(directory, name), content);
  return { path: join(directory, name), from: `--${name}` };
}

const authority = await createAuthority('first');
const [ca, otherCa] = [authority.pem, (await createAuthority('second')).pem];
const { cert, key } = await issueClientCert(authority);
const privateKey = createPrivateKey(key);
const base64 = (text: Buffer | string) => Buffer.from(text).toString('base64');
const readSubjects = (content: Buffer | string) =>
  readCertificates(writeFile('ca', content)).certificates.map(({ subject }) => subject);

/** Returns the error message, without the directory. */
function captureError(given: { readonly [role in 'ca' | 'cert' | 'key']?: Buffer | string }): string {
  try {
    readCertificates(writeFile('ca', given.ca ?? ca));
    readKeyPair(writeFile('cert', given.cert ?? cert), writeFile('key', given.key ?? key));
  } catch (error) {
    return (error as Error).message.replaceAll(`${directory}/`, '');
  }
  return 'read';
}

async function reloads(store: TlsStore) {
  const before = store.current();
  await store.refresh();
  return store.current() !== before;
}

describe('accepted input', () => {
  test.each(
    Object.entries<(text: string) => Buffer | string>({
      ...textEncoders,
      'in a Markdown fence': (text) => `Here it is:\n\n\`\`\`pem\n${text}\`\`\`\n`,
      'after a Latin-1 comment': (text) => Buffer.from(`# Pr\u00fcfstelle\n${text}`, 'latin1'),
      'without the last newline': (text) => text.trimEnd(),
      'with spaces at the ends of lines': (text) => text.replaceAll('\n', ' \n'),
    }),
  )('%s', (_, save) => {
    expect(readCertificates(writeFile('ca', save(ca + otherCa))).pem).toBe(ca + otherCa);
    expect(readKeyPair(writeFile('cert', save(cert + ca)), writeFile('key', save(key)))).toMatchObject({
      cert: cert + ca,
      key,
    });
  });

  test('files concatenated without a newline, and a key and certificate in one file', () => {
    expect(readSubjects(ca.trim() + otherCa)).toEqual(['CN=first', 'CN=second']);
    const both = writeFile('both', key + cert);
    expect(readKeyPair(both, both)).toMatchObject({ cert, key });
  });

  test('a commented-out CA is not trusted, and a title is not parsed as a block', () => {
    expect(readSubjects(`--- BEGIN OF THE LIST ---\n${ca.replace(/^/gm, '# ')}\n${otherCa}`)).toEqual(['CN=second']);
  });

  test('a changed file is parsed the same way, and an invalid one keeps the last good one in use', async () => {
    const { path, from } = writeFile('ca', ca);
    const store = openTlsStore({ ca: path, caFrom: from, insecureSkipVerify: false });
    writeFile('ca', Buffer.from(`\ufeff${otherCa}`, 'utf16le'));
    expect(await reloads(store)).toBe(true);
    writeFile('ca', new X509Certificate(ca).raw);
    expect(await reloads(store)).toBe(false);
    expect(store.problem()).toContain(`stay in use: ${path} contains no PEM certificate`);
  });
});

describe('reports the invalid file and the reason', () => {
  const locked = { format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' } as const;
  const lines = ca.trimEnd().split('\n');
  const between = (changed: readonly string[]) => ({ ca: `${ca}${changed.join('\n')}\n${otherCa}` });
  test.each<[string, Parameters<typeof captureError>[0], string]>([
    ['a CA in DER', { ca: new X509Certificate(ca).raw }, '--ca: ca contains no PEM certificate: it is binary'],
    ['a key in DER', { key: privateKey.export({ type: 'sec1', format: 'der' }) }, 'no PEM private key: it is binary'],
    ['swapped', { cert: key, key: cert }, '--cert: cert contains no PEM certificate: it has a PRIVATE KEY block'],
    ['the certificate twice', { key: cert }, '--key: key contains no PEM private key: it has a CERTIFICATE block'],
    ['encrypted', { key: privateKey.export({ type: 'pkcs8', ...locked }) }, '--key: key is an encrypted key'],
    ['encrypted, old form', { key: privateKey.export({ type: 'sec1', ...locked }) }, '--key: key is an encrypted key'],
    [
      'a public key',
      { key: createPublicKey(key).export({ type: 'spki', format: 'pem' }) },
      'it has a PUBLIC KEY block',
    ],
    ['empty', { key: ' \n' }, '--key: key contains no PEM private key: it is empty'],
    ['packed', { key: gzipSync(key) }, '--key: key is a gzip file'],
    ['base64', { ca: base64(ca) }, '--ca: ca contains no PEM certificate: it is base64-encoded'],
    ['a Secret', { key: `kind: Secret\ndata:\n  tls.key: ${base64(key)}\n` }, 'as in a Secret'],
    ['no markers', { key: key.replace(/-----.*\n/g, '') }, 'it has no -----BEGIN line'],
    ['of another certificate', { cert: ca }, '--key: key is not the key of the first certificate in cert'],
    ['a chain upside down', { cert: ca + cert }, 'is not the key of the first certificate'],
    ['cut off', { key: key.slice(0, 100) }, '--key: key is damaged: the key is truncated'],
    ['escaped newlines', { key: JSON.stringify(key) }, '--key: key is damaged'],
    ['indented', between(lines.map((line) => `  ${line}`)), '--ca: ca is damaged: certificate 2 of 3'],
    ['on one line', between([lines.join(' ')]), 'certificate 2 of 3'],
    ['a line lost', between(lines.toSpliced(2, 1)), 'certificate 2 of 3'],
    ['no BEGIN', between(lines.slice(1)), 'certificate 2 of 3'],
    ['no END', between(lines.slice(0, -1)), 'certificate 2 of 3'],
  ])('%s', (_, given, text) => {
    const errorText = captureError(given);
    expect(errorText).toContain(text);
    expect(errorText).not.toMatch(/\n|error:|OPENSSL/);
    expect(errorText).not.toContain(key.split('\n')[2]?.slice(0, 12));
  });
});

test('uses and reports the valid CAs of a damaged bundle, and keeps an intact bundle during a partial write', async () => {
  const { path } = writeFile('ca', ca + otherCa.slice(0, 200));
  const store = openTlsStore({ ca: path, caFrom: '--cacert', insecureSkipVerify: false });
  expect(readTrustedCas({ path }).pem).toBe(ca);
  expect(listUnreadableCertificates([{ what: 'CA', path }])[0]?.text).toMatch(
    /is damaged: .* is truncated.*others in it are used/,
  );
  writeFile('ca', ca + otherCa);
  expect([await reloads(store), store.problem()]).toEqual([true, undefined]);
  writeFile('ca', ca + otherCa.slice(0, 300));
  expect([await reloads(store), store.problem()]).toEqual([false, expect.stringContaining('the previous ones stay')]);
  expect(() => readTrustedCas(writeFile('ca', ca.slice(0, 200)))).toThrow('is damaged');
});

test('no edit to a bundle drops a certificate silently', async () => {
  const bundle = ca + otherCa + cert;
  const place = fc.nat(bundle.length);
  await fc.assert(
    fc.property(place, fc.nat(200), fc.string({ maxLength: 5 }), (at, lost, put) => {
      const changed = bundle.slice(0, at) + put + bundle.slice(at + lost);
      const errorText = captureError({ ca: changed });
      if (errorText === 'read') expect(readSubjects(changed)).toHaveLength(3);
      else expect(errorText).toMatch(/^--ca: ca is damaged: /);
    }),
    { numRuns: 500 },
  );
});

test.each(['-', '-----BEGIN A-----', '-----BEGIN A-----\n', '> ', 'A', '=', '\\', '\n', 'LS0tLS1CRUdJT '])(
  'validates a large file of %j quickly',
  (piece) => {
    // A file with more than 100,000 lines is refused before it is parsed.
    const count = piece === '\n' ? 90_000 : 500_000 / piece.length;
    const content = `${ca}-----BEGIN CERTIFICATE-----\n${piece.repeat(count)}x`;
    const seconds = measureCpuSeconds(() => {
      expect(captureError({ ca: content })).toContain('is damaged');
      expect(captureError({ ca: piece.repeat(500_000 / piece.length) })).toMatch(/^--ca: ca /);
    });
    expect(seconds).toBeLessThan(10);
  },
);
