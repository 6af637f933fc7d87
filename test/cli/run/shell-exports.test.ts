import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { type FlagValues, readSettings } from '../../../src/cli/options/read-settings.ts';
import { type ConnectionKey, connectionKeys } from '../../../src/cli/options/settings.ts';
import { detectShell, formatExports, formatNoProxy, shells } from '../../../src/cli/run/setup/env.ts';

type Variables = Readonly<Record<string, string>>;

const secure = 'https://10.0.0.11:2379';
const planFromFlags = (flags: FlagValues<ConnectionKey>, env: Variables) =>
  planConnection(readSettings(connectionKeys, { endpoints: secure, ...flags }, env, undefined));

/** Returns the etcdctl variables of a shell that starts with `env` and evaluates the exports. */
function evaluateExports(flags: FlagValues<ConnectionKey>, env: Variables = {}, endpoints = [secure]): Variables {
  const lines = formatExports(planFromFlags(flags, env), endpoints, env, shells.sh);
  const script = 'eval "$1"; env -0';
  const output = execFileSync('sh', ['-c', script, 'sh', lines.join('\n')], { env, encoding: 'utf8' });
  const variables = output.split('\0').map((line) => [line.split('=', 1)[0] ?? '', line.replace(/^[^=]*=/s, '')]);
  return Object.fromEntries(variables.filter(([name]) => name?.startsWith('ETCDCTL_')));
}

describe('sourcing the exports', () => {
  test('sets exactly this connection, replacing any previous one', () => {
    const before = {
      ETCDCTL_CACERT: import.meta.filename,
      ETCDCTL_DISCOVERY_SRV: 'example.org',
      ETCDCTL_PASSWORD: 'secret',
      ETCDCTL_COMMAND_TIMEOUT: '30s',
      ETCDCTL_WRITE_OUT: 'table',
    };
    expect(evaluateExports({ insecureSkipTlsVerify: true }, before, [secure, 'https://10.0.0.12:2379'])).toEqual({
      ETCDCTL_ENDPOINTS: `${secure},https://10.0.0.12:2379`,
      ETCDCTL_CACERT: import.meta.filename,
      ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
      ETCDCTL_WRITE_OUT: 'table',
    });
    expect(evaluateExports({}, before, ['http://10.0.0.11:2379'])).toEqual({
      ETCDCTL_ENDPOINTS: 'http://10.0.0.11:2379',
      ETCDCTL_WRITE_OUT: 'table',
    });
  });

  test.each<[string, FlagValues<ConnectionKey>, Variables, Variables]>([
    ['a name alone', { user: 'root:secret' }, {}, { ETCDCTL_USER: 'root' }],
    ['its own password', { user: 'root' }, { ETCDCTL_PASSWORD: 'x' }, { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'x' }],
    ['no other password', { user: 'root', password: 'y' }, { ETCDCTL_PASSWORD: 'x' }, { ETCDCTL_USER: 'root' }],
    ['what it had', {}, { ETCDCTL_USER: 'root:x' }, { ETCDCTL_USER: 'root:x' }],
    ['no user of another connection', { user: 'me:y' }, { ETCDCTL_USER: 'root:x' }, { ETCDCTL_USER: 'me' }],
  ])('sets credentials for the user %s', (_, flags, env, expected) => {
    expect(evaluateExports(flags, env)).toEqual({ ETCDCTL_ENDPOINTS: secure, ...expected });
  });

  test('sets every value verbatim and executes nothing', () => {
    const endpoint = "https://10.0.0.11:2379/';echo $(reboot) `reboot` \\";
    expect(evaluateExports({}, {}, [endpoint])).toEqual({ ETCDCTL_ENDPOINTS: endpoint });
  });
});

test('uses fish syntax for fish', () => {
  const env = { ETCDCTL_COMMAND_TIMEOUT: '30s' };
  expect(formatExports(planFromFlags({}, env), ["https://it's\\here"], env, shells.fish)).toEqual([
    String.raw`set -gx ETCDCTL_ENDPOINTS 'https://it\'s\\here';`,
    'set -e ETCDCTL_COMMAND_TIMEOUT;',
  ]);
});

test.each([
  ['bash\n', '/usr/bin/fish', 'sh'],
  ['fish\n', '/bin/bash', 'fish'],
  ['sudo\n', '/usr/local/bin/fish', 'fish'],
  ['', '/bin/zsh', 'sh'],
  ['', undefined, 'sh'],
])('with parent process %j and SHELL=%s, uses %s syntax', (parent, SHELL, wanted) => {
  expect(detectShell(parent, { SHELL })).toBe(wanted);
});

test.each<[string, Variables, readonly string[]]>([
  ['nothing without a proxy that etcdctl reads', { HTTP_PROXY: 'proxy:3128', NO_PROXY: 'a' }, []],
  ['nothing when it is there', { HTTPS_PROXY: 'proxy:3128', NO_PROXY: '10.0.0.0/8' }, []],
  ['the host', { https_proxy: 'proxy:3128' }, ['NO_PROXY=10.0.0.11', 'no_proxy=10.0.0.11']],
  [
    'it to the one list',
    { https_proxy: 'proxy:3128', no_proxy: 'a, .b' },
    ['NO_PROXY=a,.b,10.0.0.11', 'no_proxy=a,.b,10.0.0.11'],
  ],
  [
    'it to each list',
    { https_proxy: 'proxy:3128', NO_PROXY: 'a', no_proxy: 'b' },
    ['NO_PROXY=a,10.0.0.11', 'no_proxy=b,10.0.0.11'],
  ],
])('adds %s to NO_PROXY', (_, env, set) => {
  const lines = formatNoProxy([secure, 'https://127.0.0.1:2379'], env, shells.sh);
  expect(lines).toEqual(set.map((one) => `export ${one};`));
});
