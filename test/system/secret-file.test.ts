import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { textEncoders } from '../../lab/files/file-formats.ts';
import { readDaemonToken, readSecret } from '../../src/system/credential-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-secret-'));
afterAll(() => rmSync(directory, { recursive: true }));

function writeSecretFile(content: Buffer | string) {
  writeFileSync(join(directory, 'token'), content);
  return { path: join(directory, 'token'), from: '--token-file' };
}

test.each(Object.entries(textEncoders))('a token and a password are read from %s', (_, save) => {
  expect(readDaemonToken(writeSecretFile(save(' hidden-0123\u00a0\n\n')))).toBe('hidden-0123');
  expect(readSecret(writeSecretFile(save('two words, gr\u00fcn\n')), 'password')).toBe('two words, gr\u00fcn');
});

test.each<[Buffer | string, string]>([
  ['\ufeff\r\n', 'contains no token: it is empty'],
  ['hidden\r\n\r\nhidden\r\n', 'contains no token: it has 2 lines'],
  ['hidden\0\x01\x02', 'contains no token: it is not UTF-8 text'],
  ['hidden\x1b', 'contains no token: it is not UTF-8 text'],
  ['hidden\u200bhidden', 'contains no token: character 7 is not printable ASCII'],
  ['Bearer hidden', 'contains no token: it starts with the word Bearer'],
  ['token: hidden', 'contains no token: it has several words'],
  ['-----BEGIN PRIVATE KEY-----\nhidden\n', 'contains no token: it is a certificate or a key'],
  [gzipSync('hidden'), 'is a gzip file'],
  [Buffer.from('hidden\u00fc', 'latin1'), 'contains no token: it is not UTF-8 text'],
])('rejects %j with the reason, without echoing it', (content, cause) => {
  const given = writeSecretFile(content);
  expect(() => readDaemonToken(given)).toThrow(`--token-file: ${given.path} ${cause}`);
  expect(() => readDaemonToken(given)).not.toThrow('hidden');
});
