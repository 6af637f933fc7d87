import { homedir } from 'node:os';
import { expect, test } from 'vitest';
import { commands } from '../../../src/cli/commands/commands.ts';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { readDefragSettings } from '../../../src/cli/options/defrag-settings.ts';
import { listVariableNames, readSettings } from '../../../src/cli/options/read-settings.ts';
import { connectionKeys, daemonKeys } from '../../../src/cli/options/settings.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import type { Environment } from '../../../src/cli/process/environment.ts';

function parseCommandFlags(name: string, ...words: string[]): Record<string, unknown> {
  const command = commands[name]?.() ?? expect.fail(name);
  command.parseOptions(words);
  return command.opts();
}

const planFromArgs = (words: readonly string[], env: Environment = {}) =>
  planConnection(readSettings(connectionKeys, parseCommandFlags('check', ...words), env, undefined));

test('a list flag can be repeated', () => {
  const words = ['--endpoints', 'a:1,', '--endpoints=b:2', '--endpoints', ''];
  expect(planFromArgs([...words, '--metrics-urls', 'http://a:3', '--metrics-urls', 'http://b:4'])).toMatchObject({
    endpoints: ['http://a:1', 'http://b:2'],
    metricsUrls: ['http://a:3/metrics', 'http://b:4/metrics'],
  });
  expect(parseCommandFlags('entries', '--kind', 'put', '--kind', 'delete').kind).toBe('put,delete');
  expect(parseCommandFlags('rescue', '--without', 'a, b,', '--without', 'c').without).toEqual(['a', 'b', 'c']);
});

test('an empty flag counts as unset', () => {
  const words = ['--cacert', '', '--user= ', '--password', '', '--discovery-srv', '', '--metrics-urls', ','];
  expect(planFromArgs(words, { ETCDCTL_USER: 'ann:pw' })).toMatchObject({
    tls: { ca: undefined },
    user: { name: 'ann', password: 'pw' },
    srv: undefined,
    hasExplicitMetricsUrls: false,
  });
  expect(parseCommandFlags('check', '--window', '', '--config', '')).toEqual(parseCommandFlags('check'));
});

test('an empty flag is kept if ignoring it would change or widen what the command does', () => {
  expect(parseCommandFlags('check', '--can-drain', '', '--replay', '')).toMatchObject({ canDrain: '', replay: '' });
  expect(parseCommandFlags('defrag', '--dry-run', '', '--defrag-rule', '')).toMatchObject({
    dryRun: '',
    defragRule: '',
  });
  expect(() => planFromArgs(['--endpoints', ' '])).toThrow('there is nothing to query');
});

test.each([
  ['3.6', '3.6'],
  [' V3.6.5', '3.6.5'],
  ['3.6.x', '3.6'],
  ['3.6.4-0', '3.6.4'],
  ['v3.5.26-k3s1', '3.5.26'],
  ['3.7.0-rc.0', '3.7.0-rc.0'],
])('--upgrade-to %s means %s', (text, upgradeTo) => {
  expect(parseCommandFlags('check', '--upgrade-to', text)).toMatchObject({ upgradeTo });
});

test('--upgrade-to rejects anything but an etcd version', () => {
  for (const text of ['', '3', 'latest', '3.6.5.1', '3,6'])
    expect(() => parseCommandFlags('check', '--upgrade-to', text)).toThrow('invalid version');
  for (const text of ['1.34', 'v1.33.11+rke2r1'])
    expect(() => parseCommandFlags('check', '--upgrade-to', text)).toThrow('Kubernetes, RKE2 or K3s');
});

test('trims spaces and carriage returns, except in passwords and etcd keys', () => {
  expect(parseCommandFlags('check', '--window', ' 1d\r', '-o', 'JSON ', '--password', ' a ')).toMatchObject({
    window: 86_400,
    output: 'json',
    password: ' a ',
  });
  expect(parseCommandFlags('entries', '--key', '~/a ').key).toBe('~/a ');
  expect(
    planFromArgs([], { ETCDCTL_DIAL_TIMEOUT: '3s\r', ETCDCTL_USER: ' ann\r', ETCDCTL_CACERT: '\r' }),
  ).toMatchObject({
    dialTimeoutMs: 3000,
    user: { name: 'ann' },
  });
  expect(readDefragSettings({}, { ETCD_DEFRAG_KEEPALIVE_TIME: '20s\r' }).keepaliveTime).toBe(20_000);
});

test('expands ~/ to the home directory', () => {
  expect(parseCommandFlags('top', '--cacert=~/ca', '--record=~/r')).toMatchObject({
    cacert: `${homedir()}/ca`,
    record: `${homedir()}/r`,
  });
  const env = { HOME: '/home/ann', ETCDOC_TOKEN_FILE: '~/t' };
  expect(readSettings(daemonKeys, {}, env, undefined).tokenFile?.value).toBe('/home/ann/t');
});

test('reports literal quotes that no shell stripped', () => {
  const keys = [...connectionKeys, ...daemonKeys].filter((key) => key !== 'user' && key !== 'password');
  for (const name of keys.flatMap(listVariableNames))
    expect(() => readSettings(keys, {}, { [name]: '"a"\r' }, undefined)).toThrow(
      `${name}: the value contains quotes: remove the quotes`,
    );
  expect(() => readThresholds({ MAX_DB_SIZE_BYTES: "'5'" }, undefined)).toThrow('remove the quotes');
  expect(() => readDefragSettings({}, { ETCD_DEFRAG_DEFRAG_RULE: '"dbSize > 1"' })).toThrow('remove the quotes');
  expect(() => planFromArgs(['--endpoints="https://a:1"'])).toThrow('remove the quotes');
  expect(() => planFromArgs(['--endpoints', '["https://a:1"]'])).toThrow('remove the quotes');
});

test.each([
  [{ ETCDCTL_USER: '"ann:pw"' }, 'pw"', /^ETCDCTL_USER contains quotes/],
  [{ ETCDCTL_USER: 'ann', ETCDCTL_PASSWORD: "'pw'" }, "'pw'", /^ETCDCTL_PASSWORD contains quotes/],
  [{ ETCDCTL_USER: 'ann:pw\r' }, 'pw\r', /^ETCDCTL_USER has leading or trailing whitespace/],
])('%j is accepted but marked as suspect', (env, password, doubt) =>
  expect(planFromArgs([], env).user).toMatchObject({ password, pitfall: expect.stringMatching(doubt) }),
);
