import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { dump } from 'js-yaml';
import { afterAll, describe, expect, test } from 'vitest';
import { compressWith, textEncoders } from '../../../lab/files/file-formats.ts';
import { readConfigFile } from '../../../src/cli/options/config-file.ts';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { readServeSettings } from '../../../src/cli/options/daemon-configuration.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readSettings } from '../../../src/cli/options/read-settings.ts';
import { allSettings, connectionKeys, type SettingDefinition } from '../../../src/cli/options/settings.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { errorMessage, UsageError } from '../../../src/text/errors.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-typed-'));
afterAll(() => rmSync(directory, { recursive: true }));

const parse = (text: string) => parseConfig(text, '/etc/e/c.yaml', { HOME: '/home/ann' });
const planFromConfig = (text: string) => planConnection(readSettings(connectionKeys, {}, {}, parse(text)));
const readFixture = (name: string) => readFileSync(`test/fixtures/files/${name}.yaml`, 'utf8');
const parseContent = (text: string): unknown => JSON.parse(JSON.stringify({ ...parse(text), file: undefined }));

function captureError(text: string): string {
  try {
    parse(text);
  } catch (error) {
    if (error instanceof UsageError) return errorMessage(error).replace('/etc/e/c.yaml ', '');
    throw error;
  }
  return 'no error';
}

describe('previously misparsed files', () => {
  test('a numeric password', () =>
    expect(planFromConfig(readFixture('08-password-of-digits')).user).toMatchObject({ name: 'pin', password: '0123' }));

  test('empty values', () =>
    expect(planFromConfig(readFixture('11-empty-values'))).toMatchObject({
      endpoints: ['http://127.0.0.1:31100'],
      user: undefined,
      tls: { ca: undefined },
    }));

  test.each(['11-key-as-the-docs-write-it', '11-quoted-number'])('%s', (name) =>
    expect(readThresholds({}, parse(readFixture(name)))?.metrics?.walFsyncP99?.warning).toBe(0.02),
  );
});

describe('strings are preserved verbatim', () => {
  test.each([
    '0123',
    '1e10',
    '007',
    '0x1F',
    '1.50',
    '12345678901234567890',
    'true',
    'True',
    'no',
    '2026-12-01',
    '.inf',
  ])('%s', (text) => {
    const config = `etcd:\n  user: ${text}\n  password: ${text}\n  ca_file: ${text}
metrics: { own: { gauge: g, where: { code: ${text}, kind: { not: [${text}] } } } }
serve: { alertmanager: { urls: http://a, labels: { site: ${text} }, username: ${text}, password_file: /p } }`;
    expect(parseContent(config)).toEqual({
      etcd: { user: text, password: text, ca_file: `/etc/e/${text}` },
      metrics: { own: { gauge: 'g', where: { code: [text], kind: { not: [text] } } } },
      serve: { alertmanager: { urls: ['http://a'], labels: { site: text }, username: text, password_file: '/p' } },
    });
  });

  test('any password serialized as YAML', async () => {
    const passwords = fc.string({ minLength: 1, unit: 'grapheme-ascii' }).filter((text) => text !== '\r');
    await fc.assert(
      fc.property(passwords, (password) => parse(dump({ etcd: { password } })).etcd?.password === password),
      { numRuns: 200 },
    );
  });

  test('an unquoted password is preserved, marked as suspect or rejected, and never printed', async () => {
    const signs = fc.string({ unit: fc.constantFrom(...'*&!@#%`|>[]{}"\':,?- \\'), maxLength: 3 });
    await fc.assert(
      fc.property(signs, signs, signs, (before, inside, after) => {
        const password = `${before}hunter${inside}zwei${after}`.trim();
        const text = `etcd:\n  password: ${password}\n  user: pin\n`;
        const refusal = captureError(text);
        expect(refusal).not.toMatch(/hunter|zwei/);
        if (refusal !== 'no error') expect(refusal).toMatch(/^line 2.*quote/);
        else if (!/^(["']|# )/.test(password) && parse(text).etcd?.password !== password)
          expect(parse(text).findPitfall('etcd.password')).toMatch(/quotes/);
      }),
      { numRuns: 400 },
    );
  });

  test.each(['*abc', '&abc', '!abc', '@abc', '#abc', '[abc]', '{abc}', '|', 'a: bc'])(
    '%s requires quotes',
    (password) => expect(captureError(`etcd:\n  password: ${password}\n`)).toMatch(/^line 2.*put it in single quotes/),
  );

  test('a comment after a password is stripped, and remembered in case authentication fails', () => {
    expect(planFromConfig('etcd:\n  user: pin\n  password: abc #def\n').user).toMatchObject({
      password: 'abc',
      pitfall: expect.stringMatching(/line 3 \(etcd.password\) was possibly truncated by/),
    });
    expect(planFromConfig('etcd:\n  user: pin\n  password: "abc" # def\n').user?.pitfall).toBeUndefined();
  });
});

test.each<[string, string, unknown]>([
  ['numbers in quotes', 'observability: { metrics_port: " 9090" }', { observability: { metrics_port: 9090 } }],
  ['numbers as YAML has them', 'thresholds.max_db_size_bytes: 8e9', { thresholds: { max_db_size_bytes: 8e9 } }],
  ['switches', 'view: { header: "Off", reverse: yes }', { view: { header: false, reverse: true } }],
  ['a check that is off', 'thresholds.checks.db-size: "no"', { thresholds: { checks: { 'db-size': false } } }],
  ['a level', 'logging: { level: WARNING }', { logging: { level: 'warn' } }],
  ['days', 'view.window: 1d', { view: { window: 86_400 } }],
  ['nothing', 'etcd:\n  user:\n  ca_file: " "\n  password: ~\n  metrics_urls: []\nview: ""', { etcd: {} }],
  ['an output without its URL', 'serve: { webhook: { url: "" }, kubernetes_events: }', { serve: {} }],
  ['an output without keys', 'serve.kubernetes_events: {}', { serve: { kubernetes_events: {} } }],
  [
    'an empty label of a series',
    'metrics.a: { gauge: g, where: { b: "" } }',
    { metrics: { a: { gauge: 'g', where: { b: [''] } } } },
  ],
  [
    'URLs with commas, and an empty label of an alert',
    'serve.alertmanager: { urls: "http://a/x,y, http://b,", labels: { a: "" }, resend_seconds: "30" }',
    { serve: { alertmanager: { urls: ['http://a/x,y', 'http://b'], labels: {}, resend_seconds: 30 } } },
  ],
  [
    'dotted keys beside nested ones',
    'thresholds:\n  metrics.own: { critical: 2 }\nthresholds.metrics.own.warning: 1\nmetrics.own.gauge: g\nmetrics.own.where.a.b.not: c',
    {
      thresholds: { metrics: { own: { warning: 1, critical: 2 } } },
      metrics: { own: { gauge: 'g', where: { 'a.b': { not: ['c'] } } } },
    },
  ],
  [
    'the parts of a list as errors name them',
    'metrics.a.ratio.1.rate: y\nmetrics.a.ratio.0.rate: x',
    { metrics: { a: { ratio: [{ rate: 'x' }, { rate: 'y' }] } } },
  ],
  [
    'anchors and merged mappings',
    'thresholds:\n  metrics:\n    keys: &a { warning: 1, critical: 2 }\n    watchers: { critical: 3, <<: *a }\n    cpuCores: *a',
    {
      thresholds: {
        metrics: {
          keys: { warning: 1, critical: 2 },
          watchers: { warning: 1, critical: 3 },
          cpuCores: { warning: 1, critical: 2 },
        },
      },
    },
  ],
  [
    'flags without their group',
    'cacert: ~/ca\ndial-timeout: 1s\nno-metrics: true',
    { etcd: { ca_file: '/home/ann/ca', dial_timeout: '1s' }, serve: { metrics: 'false' } },
  ],
  [
    'files beside the config file, even if the working directory has one of that name',
    'etcd: { data_dir: d, ca_file: package.json }\nserve.webhook: { url: http://a, ca_file: ../ca, bearer-token-file: ~/t }',
    {
      etcd: { data_dir: '/etc/e/d', ca_file: '/etc/e/package.json' },
      serve: { webhook: { url: 'http://a', ca_file: '/etc/ca', bearer_token_file: '/home/ann/t' } },
    },
  ],
  ['an empty second document', '---\nview.header: no\n---\n', { view: { header: false } }],
])('a config file may have %s', (_, text, content) => expect(parseContent(text)).toEqual(content));

test('every flag has a config key of the same name in its group', () => {
  for (const { flag, config } of Object.values<SettingDefinition>(allSettings)) {
    if (flag === undefined) continue;
    const text = `${config.split('.')[0]}:\n  ${flag.split(' ')[0]?.slice(2)}: /x`;
    expect(parse(text).getValue(config), text).toBe('/x');
  }
});

test('a config key is a path if its flag takes a file or a directory', () => {
  const settings = Object.values<SettingDefinition>(allSettings).filter(({ flag = '' }) => /<(file|dir)>/.test(flag));
  expect(settings.map(({ config }) => config)).toContain('etcd.kubeconfig');
  for (const { config } of settings) {
    expect(parse(`${config}: ~/x`).getValue(config), config).toBe('/home/ann/x');
    expect(parse(`${config}: x`).getValue(config), config).toBe('/etc/e/x');
  }
});

test('accepts quoted values', () => {
  expect(planFromConfig('etcd: { insecure_skip_tls_verify: "true", daemon_port: "0" }')).toMatchObject({
    tls: { insecureSkipVerify: true },
    daemons: undefined,
  });
  expect(readServeSettings({}, {}, parse('serve: { heartbeat: 1d, interval: 1e1, log_format: TEXT }'))).toMatchObject({
    heartbeatSeconds: 86_400,
    intervalSeconds: 10,
    logFormat: 'text',
  });
});

test.each([
  ['etcd:\n  cacert: a\n\netcd.ca_file: b', 'line 4 (etcd.ca_file): is also set on line 2: remove one of the two'],
  ['view: {}\n\nthresholds.metrics.keys.warn: 1', 'line 3 (thresholds.metrics.keys.warn): unknown key: did you mean'],
  [
    '\nthresholds.metrics.keys.warning: 0,02',
    'line 2 (thresholds.metrics.keys.warning): is not a count: use a decimal point',
  ],
  ['thresholds.max_db_size_bytes: 1.000,5', 'is not a size: use a decimal point'],
  ['view.interval: 0,5', 'invalid duration "0,5": use a decimal point'],
  ['interval: 5', 'line 1 (interval): unknown key: move it under serve: or view:'],
  ['etcd: { cacrt: "" }', 'line 1 (etcd.cacrt): unknown key'],
  ['etcd: { password:hunter2 }', 'line 1 (etcd.password): use KEY: VALUE'],
  ['etcd:\n\u00a0 user: a', 'non-breaking space'],
  ['etcd:\n  password:hunter2\n  user: a', 'line 2: there is no space after the colon'],
  ['etcd: { password: hunter,2 }', 'line 1: a comma cuts the password short'],
  ['etcd:\n  user: a\n password: b', 'line 3: bad indentation'],
  ['metrics.a.gauge: ""', 'line 1 (metrics.a): has no recipe'],
  ['metrics.a: { gauge: g, where: { b: { nt: c } } }', '(metrics.a.where.b.nt): unknown key: did you mean not?'],
  ['logging:\n  level:\u00a0info', 'non-breaking space'],
  ['etcd:\n  user:\u00a0a\n  cert: b', 'line 2: this line contains a non-breaking space'],
  ['etcd:\n\tuser: a', 'line 2: this line is indented with a tab'],
  ['```yaml\netcd:\n  user: a\n```', 'line 1: this is a Markdown code fence'],
  ['etcd:\n  user: {{ user }}', 'line 2: a key is not a string: fill in the template'],
  ['etcd: {}\n---\nview: {}', 'line 3: a second document starts here'],
  ['view: &a { panes: *a }', 'line 1: aliases expand to more than 2 MiB'],
])('rejects %j', (text, refusal) => expect(captureError(text)).toContain(refusal));

describe('the file', () => {
  const read = (bytes: Buffer) => {
    writeFileSync(join(directory, 'c.yaml'), bytes);
    return readConfigFile(undefined, { ETCDOC_CONFIG: '~/c.yaml\r', HOME: directory });
  };
  const text = '# Zugang\netcd:\n  password: größe\n';

  test.each(Object.entries(textEncoders))('is read as %s', async (_, save) => {
    const config = await read(save(text));
    expect(config?.etcd?.password).toBe('größe');
    expect(config?.locate('etcd.password')).toContain('line 3');
  });

  test('is rejected if compressed or binary', async () => {
    await expect(read(compressWith('gzip', Buffer.from(text)))).rejects.toThrow('it is a gzip file: unpack it first');
    await expect(read(Buffer.from([1, 0, 0, 0, 2]))).rejects.toThrow('c.yaml: it is not a text file');
  });
});
