import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { type FlagValues, readSettings } from '../../../src/cli/options/read-settings.ts';
import { type ConnectionKey, connectionKeys } from '../../../src/cli/options/settings.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-daemons-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const token = join(directory, 'token');
writeFileSync(token, 'x');

const planDaemons = (flags: FlagValues<ConnectionKey>, env: Record<string, string> = {}, yaml = '') =>
  planConnection(readSettings(connectionKeys, flags, env, yaml === '' ? undefined : parseConfig(yaml, 'c.yaml')))
    .daemons;

test('queries daemons on the default port unless overridden or disabled', () => {
  expect(planDaemons({})).toEqual({ port: 8080 });
  expect(planDaemons({ daemonPort: '18080' })).toEqual({ port: 18_080 });
  expect(planDaemons({}, { ETCDOC_DAEMON_PORT: '0' })).toBeUndefined();
  expect(planDaemons({}, {}, 'etcd:\n  daemon_port: 9000\n')).toEqual({ port: 9000 });
});

test('accepts a CA and a token', () => {
  expect(planDaemons({ daemonCacert: token, daemonTokenFile: token })).toEqual({
    port: 8080,
    ca: token,
    tokenFile: token,
    caFrom: '--daemon-cacert',
    tokenFrom: '--daemon-token-file',
  });
});

test.each([
  [{ daemonPort: '70000' }, 'invalid port "70000"'],
  [{ daemonPort: 'http' }, 'invalid port "http"'],
  [{ daemonTokenFile: '/nonexistent/token' }, 'cannot read /nonexistent/token'],
  [{ daemonCacert: '/nonexistent/ca' }, 'cannot read /nonexistent/ca'],
])('rejects %j', (flags, text) => {
  expect(() => planDaemons(flags)).toThrow(text);
});
