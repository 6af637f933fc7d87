import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import {
  type FlagValues,
  getFlagName,
  listVariableNames,
  readSettings,
} from '../../../src/cli/options/read-settings.ts';
import { type ConnectionKey, connectionKeys } from '../../../src/cli/options/settings.ts';
import { formatErrorLine } from '../../../src/text/errors.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-options-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const writeFile = (name: string, text = 'x') => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};
const [ca, cert, key] = [writeFile('ca.crt'), writeFile('client.crt'), writeFile('client.key')];

const plan = (flags: FlagValues<ConnectionKey>, env: Record<string, string> = {}, yaml = '') =>
  planConnection(readSettings(connectionKeys, flags, env, yaml === '' ? undefined : parseConfig(yaml, 'c.yaml')));
const captureErrorLine = (run: () => unknown): string => {
  try {
    run();
  } catch (error) {
    return formatErrorLine(error).trimEnd();
  }
  return 'no error';
};

describe('precedence', () => {
  const env = { ETCDOC_ENDPOINTS: 'own:1', ETCDCTL_ENDPOINTS: 'ctl:1' };
  const yaml = 'etcd:\n  endpoints: file:1\n';
  test.each([
    ['a flag wins', { endpoints: 'flag:1' }, env, yaml, 'http://flag:1'],
    ['then ETCDOC_*', {}, env, yaml, 'http://own:1'],
    ['then ETCDCTL_*', {}, { ETCDCTL_ENDPOINTS: 'ctl:1' }, yaml, 'http://ctl:1'],
    ['an empty variable is none', {}, { ETCDOC_ENDPOINTS: '', ETCDCTL_ENDPOINTS: 'ctl:1' }, yaml, 'http://ctl:1'],
    ['then the file', {}, {}, yaml, 'http://file:1'],
    ['then the default', {}, {}, '', 'http://127.0.0.1:2379'],
  ])('%s', (_, flags, variables, text, endpoint) => {
    expect(plan(flags, variables, text).endpoints).toEqual([endpoint]);
  });

  test('an empty list in the file means no endpoints if there are metrics to read', () => {
    const none = 'etcd:\n  endpoints: []\n';
    expect(plan({}, {}, `${none}  metrics_urls: http://127.0.0.1:2381\n`)).toMatchObject({
      endpoints: [],
      metricsUrls: ['http://127.0.0.1:2381/metrics'],
    });
    expect(plan({}, {}, none).endpoints).toEqual(['http://127.0.0.1:2379']);
    expect(captureErrorLine(() => plan({ endpoints: '' }))).toBe(
      'etcdoc: --endpoints: there is nothing to query: set an endpoint or metrics_urls',
    );
    expect(plan({ endpoints: 'flag:1' }, {}, none).endpoints).toEqual(['http://flag:1']);
  });

  test('applies to every setting', () => {
    for (const setting of connectionKeys) {
      const [own = '', etcdctl = ''] = listVariableNames(setting);
      const given = readSettings(connectionKeys, {}, { [own]: 'a', [etcdctl]: 'b' }, undefined);
      expect(given[setting]).toMatchObject({ value: 'a', from: own });
      expect(own.replace('ETCDOC_', 'ETCDCTL_')).toBe(etcdctl);
      expect(readSettings(connectionKeys, { [setting]: 'c' }, {}, undefined)[setting]).toMatchObject({
        from: getFlagName(setting),
      });
    }
  });

  test("environment variables use etcdctl's names", () => {
    expect(connectionKeys.map((key) => listVariableNames(key)[1])).toEqual(
      expect.arrayContaining([
        'ETCDCTL_ENDPOINTS',
        'ETCDCTL_CACERT',
        'ETCDCTL_CERT',
        'ETCDCTL_KEY',
        'ETCDCTL_USER',
        'ETCDCTL_PASSWORD',
        'ETCDCTL_DISCOVERY_SRV',
        'ETCDCTL_DISCOVERY_SRV_NAME',
        'ETCDCTL_INSECURE_SKIP_TLS_VERIFY',
        'ETCDCTL_DIAL_TIMEOUT',
        'ETCDCTL_COMMAND_TIMEOUT',
      ]),
    );
  });
});

describe('a connection', () => {
  test("uses etcdctl's timeouts and duration format", () => {
    expect(plan({})).toMatchObject({ dialTimeoutMs: 2000, commandTimeoutMs: 5000, expand: true });
    expect(plan({ dialTimeout: '1m30s', commandTimeout: '500ms', noExpand: true })).toMatchObject({
      dialTimeoutMs: 90_000,
      commandTimeoutMs: 500,
      expand: false,
    });
  });

  test.each([
    ['10.0.0.1:2379', 'http://10.0.0.1:2379'],
    ['10.0.0.1', 'http://10.0.0.1:2379'],
    ['[::1]:2379', 'http://[::1]:2379'],
    ['https://cp-1', 'https://cp-1:2379'],
    ['https://cp-1:443/', 'https://cp-1:443'],
    ['http://cp-1:80', 'http://cp-1:80'],
    ['a:1, b:2,a:1', 'http://a:1,http://b:2'],
    [',a:1,,b:2,', 'http://a:1,http://b:2'],
    ['a\nb', 'http://a:2379,http://b:2379'],
    ['http://a:1 http://b:2', 'http://a:1,http://b:2'],
  ])('reads %s as %s', (text, expected) => {
    expect(plan({ endpoints: text }).endpoints.join(',')).toBe(expected);
  });

  test('defaults to https if TLS files are set', () => {
    expect(plan({ endpoints: 'a:1', cacert: ca }).endpoints).toEqual(['https://a:1']);
    expect(plan({ endpoints: 'http://a:1', cacert: ca }).endpoints).toEqual(['http://a:1']);
    expect(plan({ cacert: ca, cert, key })).toMatchObject({
      endpoints: ['https://127.0.0.1:2379'],
      tls: { ca, cert, key },
    });
  });

  test('splits user:password only if no separate password is set', () => {
    expect(plan({}, { ETCDCTL_USER: 'root:a:b' }).user).toMatchObject({ name: 'root', password: 'a:b' });
    expect(plan({ user: 'ro:ot', password: 'pw' }).user).toMatchObject({ name: 'ro:ot', password: 'pw' });
    expect(plan({ user: 'root' }).user).toEqual({ name: 'root', from: '--user' });
  });

  test('uses SRV records unless endpoints have higher precedence', () => {
    expect(plan({}, { ETCDCTL_DISCOVERY_SRV: 'example.org', ETCDCTL_ENDPOINTS: 'a:1' }).srv?.domain.value).toBe(
      'example.org',
    );
    expect(plan({ endpoints: 'a:1' }, { ETCDCTL_DISCOVERY_SRV: 'example.org' }).srv).toBeUndefined();
  });

  test('reads the keys of the Go etcdoc', () => {
    const yaml = `etcd:\n  metrics_url: http://127.0.0.1:2381\n  cert_file: ${cert}\n  key_file: ${key}\n  ca_file: ${ca}\nlogging:\n  level: info\n`;
    expect(plan({}, {}, yaml)).toMatchObject({
      metricsUrls: ['http://127.0.0.1:2381/metrics'],
      tls: { ca, cert, key },
    });
  });
});

describe('one-line errors state the problem, location and fix', () => {
  chmodSync(writeFile('locked'), 0o000);
  test.each<[string, () => unknown, string]>([
    [
      'a missing file',
      () => plan({}, { ETCDCTL_CACERT: '/nope/ca.crt' }),
      'etcdoc: ETCDCTL_CACERT: cannot read /nope/ca.crt: no such file, check the path',
    ],
    [
      'a directory',
      () => plan({ cacert: directory }),
      `etcdoc: --cacert: cannot read ${directory}: it is a directory, pass a file`,
    ],
    [
      'a certificate alone',
      () => plan({ cert }),
      'etcdoc: --cert: the certificate has no key: pass its key with --key',
    ],
    [
      'a key alone',
      () => plan({}, { ETCDOC_KEY: key }),
      'etcdoc: ETCDOC_KEY: the key has no certificate: pass its certificate with --cert',
    ],
    [
      'no unit',
      () => plan({}, { ETCDCTL_DIAL_TIMEOUT: '5' }),
      'etcdoc: ETCDCTL_DIAL_TIMEOUT: invalid duration "5": add a unit, such as 5s or 500ms',
    ],
    [
      'no time at all',
      () => plan({ commandTimeout: '0s' }),
      'etcdoc: --command-timeout: 0s is too short: use 1ms or more',
    ],
    [
      'more time than a timer can hold',
      () => plan({ dialTimeout: '999999h' }),
      'etcdoc: --dial-timeout: 999999h is too long: use 288h or less',
    ],
    [
      'a unix socket',
      () => plan({ endpoints: 'unix:///run/etcd.sock' }),
      'etcdoc: --endpoints: unix:///run/etcd.sock is a unix socket: use an http or https endpoint, because unix sockets are not supported',
    ],
    [
      'another scheme',
      () => plan({ endpoints: 'ftp://a' }),
      'etcdoc: --endpoints: ftp://a has the unknown scheme ftp://: use http:// or https://',
    ],
    [
      'no host',
      () => plan({ endpoints: 'https://:2379' }),
      'etcdoc: --endpoints: invalid endpoint https://:2379: use HOST:PORT or https://HOST:PORT, and [::1]:2379 for IPv6',
    ],
    [
      'a member of --initial-cluster',
      () => plan({ endpoints: 'm1=https://a:2380,m2=https://b:2380' }),
      'etcdoc: --endpoints: m1=https://a:2380 is in --initial-cluster format, which lists peer ports: remove m1= and use the client port, usually 2379',
    ],
    [
      'must be',
      () => plan({}, { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'maybe' }),
      'etcdoc: ETCDCTL_INSECURE_SKIP_TLS_VERIFY: invalid boolean "maybe": use true or false',
    ],
    ['a password for nobody', () => plan({ password: 'pw' }), 'etcdoc: --password: no user was given: add --user NAME'],
  ])('%s', (_, run, line) => expect(captureErrorLine(run)).toBe(line));

  test('never echo a password', () => {
    for (const run of [
      () => plan({ endpoints: 'https://root:hunter2@a:2379' }),
      () => plan({ endpoints: 'root:hunter2@a' }),
      () => plan({ endpoints: 'm1=https://root:hunter2@a' }),
      () => plan({ metricsUrls: 'http://root:hunter2@a/metrics' }),
    ]) {
      expect(captureErrorLine(run)).toMatch(/user name or password/);
      expect(captureErrorLine(run)).not.toContain('hunter2');
    }
  });

  test('print escape sequences in escaped form', () => {
    expect(captureErrorLine(() => plan({ endpoints: 'ftp://\x1b[2J' }))).not.toContain('\x1b');
  });
});
