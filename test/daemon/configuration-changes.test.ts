import { expect, test } from 'vitest';
import { readServeSettings } from '../../src/cli/options/daemon-configuration.ts';
import { type DaemonConfig, diffConfigs, mergeReloadable } from '../../src/daemon/configuration.ts';

const old = {
  settings: readServeSettings({}, {}, undefined),
  plan: { endpoints: ['http://a:2379'] },
  thresholds: undefined,
  outputs: {},
} as unknown as DaemonConfig;

const withSetting = (key: string): DaemonConfig => ({ ...old, settings: { ...old.settings, [key]: 'another' } });

test('the same configuration has no changes', () => {
  expect(diffConfigs(old, structuredClone(old))).toEqual({ applied: [], deferred: [] });
});

test('moving a line in the config file is not a change', () => {
  expect(diffConfigs(old, withSetting('certFrom'))).toEqual({ applied: [], deferred: [] });
});

test.each(Object.keys(old.settings).filter((key) => !key.endsWith('From')))(
  'a changed %s applies immediately, or keeps its old value and is reported as needing a restart',
  (key) => {
    const fresh = withSetting(key);
    const { applied, deferred } = diffConfigs(old, fresh);
    expect(applied.length + deferred.length).toBe(1);
    const { settings } = mergeReloadable(old, fresh);
    expect(settings).toEqual(deferred.length > 0 ? old.settings : fresh.settings);
  },
);

test('only the settings of the listener need a restart', () => {
  const waits = Object.keys(old.settings).filter((key) => diffConfigs(old, withSetting(key)).deferred.length > 0);
  expect(waits.sort()).toEqual(['listen', 'metrics', 'tlsCertFile', 'tlsKeyFile', 'tokenFile']);
  const { plan } = { plan: { endpoints: ['http://b:2379'] } } as unknown as DaemonConfig;
  expect(diffConfigs(old, { ...old, plan, outputs: { webhook: { url: 'http://h' } } })).toEqual({
    applied: ['connection', 'outputs'],
    deferred: [],
  });
});
