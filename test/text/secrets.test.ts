import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createProgram } from '../../src/cli/command-line.ts';
import { findSecretArguments } from '../../src/cli/options/secret-arguments.ts';
import { findSecrets, isKeyMaterial } from '../../src/text/secrets.ts';

const toPem = (key: Buffer) =>
  `-----BEGIN PRIVATE KEY-----\n${key.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END PRIVATE KEY-----\n`;

const encoders: Readonly<Record<string, (key: Buffer) => string>> = {
  PEM: toPem,
  'PEM on one line': (key) => toPem(key).replaceAll('\n', '\\n'),
  'a PEM body': (key) => toPem(key).replace(/-----.*\n/g, ''),
  'base64 of PEM': (key) => Buffer.from(toPem(key)).toString('base64'),
  'quoted base64': (key) => `"${key.toString('base64')}"`,
  'a line of a kubeconfig': (key) => `client-key-data: ${key.toString('base64')}`,
  hex: (key) => key.toString('hex'),
  'hex with colons': (key) => key.toString('hex').replace(/..(?!$)/g, '$&:'),
  'a JWT': (key) => `eyJhbGciOiJSUzI1NiJ9.e30.${key.toString('base64url')}`,
};

/** The bytes of fast-check are biased toward small values, unlike those of a key. */
const keys = fc
  .tuple(fc.integer(), fc.integer({ min: 48, max: 1200 }))
  .map(([seed, outputLength]) => createHash('shake256', { outputLength }).update(`${seed}`).digest());

test.each(Object.entries(encoders))('recognizes a key as %s', (_, encode) =>
  fc.assert(fc.property(keys, (key) => isKeyMaterial(encode(key)))),
);

test.each([
  ['root:hunter2', 'hunter2'],
  ['a:2379,root:hunter2', 'hunter2'],
  ['https://root:hun/ter2@a:2379', 'root:hun/ter2'],
  ['http://a/hook?key=hunter2', 'key=hunter2'],
  ['ETCDCTL_PASSWORD=hunter2', 'hunter2'],
  ['abcdef.0123456789abcdef', 'abcdef.0123456789abcdef'],
])('finds the secret in %s', (text, secret) => expect(findSecrets(text)).toContain(secret));

test.each([
  '/var/lib/rancher/rke2/server/tls/etcd/server-client.key',
  `/var/lib/docker/volumes/${'3f9a'.repeat(16)}/_data`,
  '/var/lib/kubelet/pods/0b6f58b0-6983-48ae-a438-66b93a62b2c9/volumes/kubernetes.io~secret/etcd',
  '/Users/JohnDoe/Documents/MyCompany/ProdCluster/EtcdCerts/ClientKey',
  `snapshot-${'3f9a'.repeat(10)}.db`,
  'etcd-2026-11-21T14:02:11Z.db',
  'cp-1:/var/lib/etcd',
  'https://etcd-0.etcd.svc:2379,localhost:2379,[fd00::1]:2379',
  `${'3f9a'.repeat(8)}-1234567890.us-east-1.elb.amazonaws.com:2379`,
  'cp-1=https://10.0.0.11:2380',
  'arn:aws:eks:us-east-1:123456789012:cluster/prod',
  'kubernetes-admin@kubernetes',
  '8e9e05c52164694d',
  'dbQuotaUsage > 0.8 || dbSizeInUse/dbSize < 0.5',
  'etcd_disk_wal_fsync_duration_seconds_bucket',
])('finds no secret in %s', (text) => expect(findSecrets(text)).toEqual([]));

const program = createProgram();

test('finds a misplaced password before and after any command', async () => {
  const slips = fc.constantFrom(
    ...['--passwrd=PW', '--passwrd PW', '-password=PW', '--password:PW', '\u2013password PW', '\u2014password=PW'],
    ...['--usr root:PW', '--user=root PW', '--user root -- PW', '--user root -v PW', '--password my PW', '-pPW'],
    ...['--user --password PW', '--cacert --password=PW', '--cacert root:PW', '--user root --PW'],
  );
  const commands = fc.constantFrom(...program.commands.map((command) => command.name()));
  const passwords = fc.stringMatching(/^[A-Z]{2}\d[!-~]{5,20}$/);
  await fc.assert(
    fc.property(slips, commands, passwords, fc.boolean(), (slip, command, password, isCommandFirst) => {
      const words = slip.split(' ').map((word) => word.replace('PW', () => password));
      const secrets = findSecretArguments(isCommandFirst ? [command, ...words] : [...words, command], program, {});
      expect(secrets.join(' ')).toContain(password);
    }),
  );
});

test.each([
  'move-leader cp-9 --user root',
  'move-leader --user root:etcd --yes cp-9',
  'drain-ready --wait --endpoints a:2379 cp-9',
  'snapshot --user root:etcd backup.db',
  'diagnose --user root object /registry/pods',
  'check --user root --password etcd --verbos',
])('finds no secret in the arguments %s', (line) =>
  expect(findSecretArguments(line.split(' '), program, {}).filter(Boolean)).toEqual([]),
);
