import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { bundleOptions } from '../../scripts/build/program-options.ts';
import { readRuntimeVersions, runtimeParts } from '../../scripts/build/runtime-parts.ts';
import {
  listBundledModules,
  listBundledPackages,
  renderExecutableNotices,
} from '../../scripts/build/third-party-notices.ts';
import { configExample } from '../../scripts/package/config-example.ts';
import { buildSbom } from '../../scripts/package/sbom.ts';
import { readConfigFile } from '../../src/cli/options/config-file.ts';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { allSettings, type SettingDefinition } from '../../src/cli/options/settings.ts';
import { defaultViewSettings } from '../../src/model/view/view-options.ts';

const { metafile } = await build({ ...bundleOptions, entryPoints: ['src/cli/main.ts'], write: false, metafile: true });
const versions = await readRuntimeVersions();

test('the example config sets nothing as installed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-example-'));
  try {
    writeFileSync(join(directory, 'config.yaml'), configExample());
    expect(await readConfigFile(join(directory, 'config.yaml'), {})).toBeUndefined();
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test('the example config is valid when uncommented and has every key', () => {
  const config = parseConfig(configExample().replace(/^#(?=\w| {2})/gm, ''), 'config.yaml');
  const missing = Object.values<SettingDefinition>(allSettings).filter(
    ({ config: key }) => config.getValue(key) === undefined,
  );
  expect(missing).toEqual([]);
  expect(config.thresholds?.metrics?.walFsyncP99).toEqual({ warning: 0.01, critical: 0.5 });
  expect(config.view).toEqual(defaultViewSettings);
});

test('lists every component that Bun names, except those it only emulates', () => {
  const imitated = ['node', 'openssl', 'v8', 'uv', 'napi', 'modules', 'unicode', 'zig', 'uwebsockets'];
  const keys = runtimeParts.flatMap(({ versionKey }) => versionKey ?? []);
  expect([...keys, ...imitated].sort()).toEqual(Object.keys(versions).sort());
});

test("the executable's notices cover Bun, its license texts and every package", () => {
  const notices = renderExecutableNotices(metafile, versions);
  for (const { name } of runtimeParts) expect(notices).toContain(`\n${name}`);
  for (const { name, version } of listBundledPackages(metafile)) expect(notices).toContain(`\n${name} ${version}, `);
  expect(notices).toMatch(/\nk8s\.io\/api v0\.\d+\.\d+, Apache-2\.0\n.*Copyright The Kubernetes Authors/s);
  expect(notices).toContain('GNU LIBRARY GENERAL PUBLIC LICENSE');
  expect(notices).toContain('GNU LESSER GENERAL PUBLIC LICENSE');
  expect(notices).toContain(`https://github.com/oven-sh/WebKit/tree/${versions.webkit}`);
  expect(notices).not.toContain('undefined');
});

test("the executable's SBOM is complete CycloneDX 1.6", async () => {
  const bill = JSON.parse(await buildSbom(metafile, versions, { version: '1.2.3', date: new Date(0) }));
  expect(bill).toMatchObject({ bomFormat: 'CycloneDX', specVersion: '1.6' });
  expect(bill.metadata).toMatchObject({ timestamp: '1970-01-01T00:00:00.000Z', component: { version: '1.2.3' } });
  const names = bill.components.map(({ name }: { name: string }) => name);
  expect(names).toHaveLength(
    runtimeParts.length + listBundledPackages(metafile).length + listBundledModules(metafile).length,
  );
  expect(names).toEqual(expect.arrayContaining(['Bun', 'BoringSSL', 'react', 'undici', 'cborg', 'k8s.io/api']));
});
