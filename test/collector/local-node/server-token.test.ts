import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { checkServerToken } from '../../../src/collector/local-node/server-token.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readNextStart } from '../../../src/etcd/discovery/next-start.ts';
import type { Visibility } from '../../../src/etcd/discovery/visibility.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const server = 'var/lib/rancher/k3s/server';
const [config, unit, env] = ['etc/rancher/k3s/config.yaml', 'etc/systemd/system/k3s.service', 'etc/k3s.env'] as const;
const saved = `${server}/token`;
const toUnit = (command: string) => `[Service]\nEnvironmentFile=-/${env}\nExecStart=${command}\n`;
const toFull = (password: string) => `K10${'a'.repeat(64)}::server:${password}`;
const toKey = (text: string) => `/bootstrap/${createHash('sha256').update(text).digest('hex').slice(0, 12)}`;

async function check(files: Record<string, string>, keys = [toKey('new')], visibility: Visibility = { kind: 'host' }) {
  const host = openHost(
    makeTempDirectory({
      [`${server}/db/etcd/config`]: JSON.stringify({ 'data-dir': `/${server}/db/etcd` }),
      [saved]: `${toFull('old')}\n`,
      [unit]: toUnit('/usr/local/bin/k3s server'),
      ...files,
    }),
  );
  const launch = readNextStart(host, { distribution: 'k3s' })?.configured;
  const fault = await checkServerToken({ host, visibility }, launch, async () => keys);
  return fault && [fault.answer, ...Object.values(fault.fact)].join(' ');
}

/** Each source of the token with the file that has it, lowest priority first. */
const sources: readonly (readonly [string, (token: string) => Record<string, string>])[] = [
  [saved, (token) => ({ [saved]: `${toFull(token)}\n` })],
  [env, (token) => ({ [env]: `K3S_TOKEN='${token}'\n` })],
  [config, (token) => ({ [config]: `token: " ${toFull(token)} "\n` })],
  [`${config}.d/a.YML`, (token) => ({ [`${config}.d/a.YML`]: `t: ${token}\n` })],
  [unit, (token) => ({ [unit]: toUnit(`/usr/local/bin/k3s server --token ${token}`) })],
  ['etc/token', (token) => ({ [env]: 'K3S_TOKEN_FILE=/etc/token\n', 'etc/token': `${token}\n` })],
];

test.each(sources.map(([file], index) => [file, index] as const))(
  '%s overrides the sources below it',
  async (file, index) => {
    const toFiles = (own: string, lower: string) =>
      Object.assign({}, ...sources.slice(0, index + 1).map(([, write], at) => write(at === index ? own : lower)));
    expect(await check(toFiles('new', 'old'))).toBeUndefined();
    expect(await check(toFiles('old', 'new'))).toBe(`no token-rejected /${file}`);
  },
);

test.each([
  ['a password with colons', 'a::b:c', ['a::b:c']],
  ['a full token whose password has colons', toFull('a::b'), ['a::b']],
  ['the older key of the whole token', toFull('new'), [toFull('new')]],
  ['the older key of the empty token', 'new', ['']],
  ['the second of two keys', 'new', ['old', 'new']],
])('the server accepts %s', async (_, token, hashed) => {
  expect(await check({ [config]: `token: "${token}"` }, hashed.map(toKey))).toBeUndefined();
});

const wrapped = { [unit]: toUnit('/opt/start.sh'), [config]: 'token: other' };

test.each<[string, Record<string, string>, string | undefined]>([
  ['an empty token file', { [config]: 'token: new\ntoken-file: /t', t: '\n' }, `no token-rejected /${saved}`],
  ['a missing token file', { [config]: 'token-file: /t' }, `unknown file-missing /t /${config}`],
  ['a script, and an outdated saved token', wrapped, `unknown token-rejected /${config}`],
  ['a script, and a current saved token', { ...wrapped, [saved]: toFull('new') }, 'note token-unread'],
  ['a number that YAML rounds', { [config]: `token: ${'1'.repeat(19)}`, [saved]: 'new' }, 'note token-unread'],
  ['a damaged config', { [config]: 'token: [' }, 'note token-unread'],
  ['no token at all', { [saved]: '' }, 'note token-unread'],
])('a server with %s', async (_, files, expected) => {
  expect(await check(files)).toBe(expected);
});

test('nothing is refused without bootstrap data, or in a pod that does not see the config', async () => {
  expect(await check({}, [])).toBe('note no-bootstrap-data');
  const pod: Visibility = { kind: 'pod', volumes: [], seesJournal: false, seesProcesses: false };
  expect(await check({}, undefined, pod)).toBe('note token-unread');
});
