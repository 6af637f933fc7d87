import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hashShippedParts } from '../../scripts/release/shipped-hashes.ts';
import { copyCheckout } from './copied-checkout.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-version-'));
const inCopy = (path: string) => join(directory, path);
afterAll(() => rmSync(directory, { recursive: true }));

/** Nothing was released yet. */
beforeAll(() => {
  copyCheckout(directory);
  writeFileSync(inCopy('scripts/release/released-versions.json'), '{}');
});

function run(...words: readonly string[]) {
  const [file = '', ...args] = words;
  const env = { ...process.env, PATH: `${inCopy('node_modules/.bin')}:${process.env.PATH}` };
  const { status, stdout, stderr } = spawnSync(file, args, { cwd: directory, env, encoding: 'utf8' });
  return { status, stdout, stderr };
}
const npm = (...words: readonly string[]) => run('npm', '--silent', ...words);

test('release artifacts have the same hashes when built in another directory', async () => {
  const print =
    "console.log(JSON.stringify(await (await import('./scripts/release/shipped-hashes.ts')).hashShippedParts()))";
  expect(JSON.parse(run('node', '--input-type=module', '--eval', print).stdout)).toEqual(await hashShippedParts());
});

test('a modified tree builds as a dev version; only packaging rejects the released version', () => {
  const buildAndGetVersion = () => {
    expect(npm('run', 'build')).toEqual({ status: 0, stdout: '', stderr: '' });
    return run('dist/etcdoc.js', '--version').stdout;
  };
  expect(npm('version', '7.0.0').status).toBe(0);
  expect(readFileSync(inCopy('manifests/etcdoc.yaml'), 'utf8')).toContain('image: etcdoc:7.0.0\n');
  expect(npm('run', 'release-version')).toMatchObject({
    status: 1,
    stderr: 'release: CHANGELOG.md has no section 7.0.0\n',
  });
  appendFileSync(inCopy('CHANGELOG.md'), '\n## 7.0.0\n\n- New.\n');
  expect(npm('run', 'release-version').status).toBe(0);

  appendFileSync(inCopy('src/cli/main.ts'), '\n// A comment.\n');
  expect(buildAndGetVersion()).toBe('7.0.0\n');

  appendFileSync(inCopy('src/cli/main.ts'), "process.title = 'edited';\n");
  appendFileSync(inCopy('systemd/etcdoc.env'), '#ETCDOC_NEW=\n');
  expect(buildAndGetVersion()).toMatch(/^7\.0\.0\+dev\.[0-9a-f]{7}\n$/);
  for (const script of ['package', 'prepublishOnly', 'release-version'])
    expect(npm('run', script), script).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/7\.0\.0.*\(program, systemd\/\).*npm version patch/s),
    });

  // A number that was never published can be recorded again.
  expect(npm('run', 'release-version', '--', '--again').status).toBe(0);
  // The image is built from the program's sources alone.
  for (const path of ['manifests', 'schema', 'systemd', 'docs', 'test', 'tsconfig.json'])
    rmSync(inCopy(path), { recursive: true });
  expect(buildAndGetVersion()).toBe('7.0.0\n');
});
