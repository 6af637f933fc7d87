import { describe, expect, test } from 'vitest';
import { readServeSettings } from '../../../src/cli/options/daemon-configuration.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { type FlagValues, listVariableNames } from '../../../src/cli/options/read-settings.ts';
import { allSettings, type DaemonKey, daemonKeys, type SettingDefinition } from '../../../src/cli/options/settings.ts';
import { formatErrorLine } from '../../../src/text/errors.ts';

const readDaemonSettings = (flags: FlagValues<DaemonKey> = {}, env: Record<string, string> = {}, yaml = '') =>
  readServeSettings(flags, env, parseConfig(yaml, 'c.yaml'));
const captureError = (...args: Parameters<typeof readDaemonSettings>): string => {
  try {
    readDaemonSettings(...args);
  } catch (error) {
    return formatErrorLine(error).trimEnd();
  }
  return 'no error';
};

describe('the daemon', () => {
  test('has defaults', () => {
    expect(readDaemonSettings()).toMatchObject({
      scope: 'local',
      listen: { host: '0.0.0.0', port: 8080 },
      intervalSeconds: 15,
      logFormat: 'json',
      repeatSeconds: 300,
      heartbeatSeconds: 3600,
      bootWaitSeconds: 180,
      rules: 'etcdoc',
      metrics: true,
      logLevel: 'debug',
      reportEverySeconds: undefined,
    });
  });

  test('prefers flags to variables, and variables to the file', () => {
    const yaml = 'serve:\n  interval: 5\n  repeat: 1m\n  heartbeat: 10m\n  scope: cluster\n';
    const env = { ETCDOC_REPEAT: '2m', ETCDOC_HEARTBEAT: '20m', ETCDOC_LOG_FORMAT: 'logfmt' };
    expect(readDaemonSettings({ heartbeat: '30m' }, env, yaml)).toMatchObject({
      intervalSeconds: 5,
      repeatSeconds: 120,
      heartbeatSeconds: 1800,
      logFormat: 'logfmt',
      scope: 'cluster',
    });
  });

  test('discovers peers by name', () =>
    expect(readDaemonSettings({}, {}, 'serve:\n  peers: etcdoc.kube-system.svc\n').peers).toBe(
      'etcdoc.kube-system.svc',
    ));

  test('has a variable and a key for each flag', () => {
    for (const key of daemonKeys.filter((one) => one !== 'logLevel')) {
      expect(listVariableNames(key)).toEqual([expect.stringMatching(/^ETCDOC_[A-Z_]+$/)]);
      expect(allSettings[key].config).toMatch(/^serve\.[a-z_]+$/);
    }
    expect(listVariableNames('metrics')).toEqual(['ETCDOC_METRICS']);
  });

  const withDefault = daemonKeys.flatMap((key) => {
    const { flag, default: value, help }: SettingDefinition = allSettings[key];
    return flag?.includes(' ') && value !== undefined ? [{ key, value, help }] : [];
  });
  test.each(withDefault)('defaults $key to the value in the help: $value', ({ key, value, help }) => {
    expect(help).toMatch(/\(DEFAULT\)$/);
    expect(readDaemonSettings({ [key]: value })).toEqual({ ...readDaemonSettings(), sources: expect.anything() });
  });

  test('has a default for every required setting', () => expect(withDefault.length).toBeGreaterThan(6));

  test.each([
    ['127.0.0.1:9090', '127.0.0.1', 9090],
    [':9090', '::', 9090],
    ['9090', '::', 9090],
    ['[::]:9090', '::', 9090],
    ['[fe80::1%eth0]:9090', 'fe80::1%eth0', 9090],
    ['cp-1:0', 'cp-1', 0],
  ])('listens on %s', (listen, host, port) => expect(readDaemonSettings({ listen }).listen).toEqual({ host, port }));

  test.each([
    [{ listen: '::1:9090' }, 'etcdoc: --listen: invalid listen address "::1:9090": use ADDR:PORT, :PORT or [::]:PORT'],
    [
      { listen: 'cp-1:70000' },
      'etcdoc: --listen: invalid listen address "cp-1:70000": use ADDR:PORT, :PORT or [::]:PORT',
    ],
    [{ interval: '0.1' }, 'etcdoc: --interval: 0.1 is too short: use 0.5 or more'],
    [{ scope: 'locl' }, 'etcdoc: --scope: unknown value locl: did you mean local?'],
    [{ logFormat: 'xml' }, 'etcdoc: --log-format: unknown value xml: valid values are json, logfmt, text'],
    [
      { peers: 'http://etcdoc' },
      'etcdoc: --peers: invalid host name "http://etcdoc": use only the name, such as etcdoc.kube-system.svc',
    ],
    [{ tlsCertFile: 'a' }, 'etcdoc: --tls-cert-file: the certificate has no key: pass its key with --tls-key-file'],
  ])('rejects %j', (flags, line) => expect(captureError(flags)).toBe(line));

  test('names the variable, key and line of an invalid setting', () => {
    expect(captureError({}, { ETCDOC_INTERVAL: 'often' })).toBe(
      'etcdoc: ETCDOC_INTERVAL: invalid duration "often": use 5, 0.5 or 1m',
    );
    expect(captureError({}, {}, 'serve:\n  repeat: 0\n')).toBe(
      'etcdoc: c.yaml line 2 (serve.repeat): 0 is too short: use 1 or more',
    );
    expect(captureError({}, {}, 'serve:\n  intervall: 5\n')).toBe(
      'etcdoc: c.yaml line 2 (serve.intervall): unknown key: did you mean interval?',
    );
    expect(captureError({}, {}, 'serve:\n  webhook:\n    ulr: http://a\n')).toContain(
      'line 3 (serve.webhook.ulr): unknown key: ',
    );
    expect(captureError({}, {}, 'serve:\n  webhook:\n    ulr: http://a\n')).toContain('did you mean url?');
    expect(captureError({}, {}, 'serve:\n  webhok: {}\n')).toContain('did you mean webhook?');
  });
});

describe('config keys from the Go etcdoc', () => {
  const yaml = [
    'observability:\n  enabled: false\n  metrics_port: 8081',
    'logging:\n  level: warn\n  format: text\n  diagnostic_interval: 6h\n',
  ].join('\n');

  test('map to the settings their names imply', () => {
    expect(readDaemonSettings({}, {}, yaml)).toMatchObject({
      metrics: false,
      listen: { host: '0.0.0.0', port: 8081 },
      logLevel: 'warn',
      logFormat: 'text',
      reportEverySeconds: 21_600,
    });
  });

  test('have lower precedence than all current settings', () => {
    const env = { DIAGNOSTIC_INTERVAL: '1h' };
    expect(
      readDaemonSettings({}, env, `${yaml}serve:\n  listen: :9\n  metrics: true\n  log_format: json\n`),
    ).toMatchObject({
      metrics: true,
      listen: { port: 9 },
      logFormat: 'json',
      reportEverySeconds: 3600,
    });
  });

  test('are validated like other keys', () => {
    expect(captureError({}, {}, 'observability:\n  metrics_port: 99999\n')).toContain(
      'line 2 (observability.metrics_port)',
    );
    expect(captureError({}, {}, 'logging:\n  formt: json\n')).toContain('did you mean format?');
    expect(captureError({}, {}, 'logging:\n  level: loud\n')).toContain('use debug, info, warn, error');
  });
});
