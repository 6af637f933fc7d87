import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hashShippedParts } from '../../scripts/build/shipped-hashes.ts';
import { copyCheckout } from './tools/copied-checkout.ts';

// The tests are the steps of one release, and depend on their order.

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-version-'));
const inCopy = (path: string) => join(directory, 'checkout', path);
const scratch = join(directory, 'tmp');
afterAll(() => rmSync(directory, { recursive: true }));

/** Replaces the recording on real clusters, which takes minutes. The compatibility tests run the same probes. */
const fakeRecorder = `import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
export async function recordContract(version) {
  mkdirSync('test/released/' + version, { recursive: true });
  const printed = execFileSync('dist/etcdoc.js', ['--version'], { encoding: 'utf8' });
  writeFileSync('test/released/' + version + '/contract.json', JSON.stringify(printed));
  if (process.env.FAIL_RECORDING) throw new Error('no cluster');
}`;

beforeAll(() => {
  mkdirSync(scratch);
  copyCheckout(inCopy('.'));
  writeFileSync(inCopy('scripts/release/record-contract.ts'), fakeRecorder);
  writeFileSync(inCopy('CHANGELOG.md'), '# Changelog\n\n## Unreleased\n\n- New.\n');
  run('git', 'init', '--quiet');
  appendFileSync(inCopy('.gitignore'), '/node_modules\n');
});

test('release artifacts have the same hashes when built in another directory', async () => {
  const print =
    "console.log(JSON.stringify(await (await import('./scripts/build/shipped-hashes.ts')).hashShippedParts()))";
  expect(JSON.parse(run('node', '--input-type=module', '--eval', print).stdout)).toEqual(await hashShippedParts());
});

test('publishing refuses a version that was set by hand', () => {
  expect(npm('version', '6.1.0', '--ignore-scripts').status).toBe(0);
  expectPublishingRefused(/6\.1\.0 is not recorded in test\/released.*npm run release/s);
});

test('a release refuses bad arguments and uncommitted changes', () => {
  expect(release()).toMatchObject(makeRefusal(/usage/));
  expect(release('major')).toMatchObject(makeRefusal(/uncommitted changes/));
  commitAll();
  expect(release('--again')).toMatchObject(makeRefusal(/has a section Unreleased/));
});

test('a failed release leaves nothing behind', () => {
  const failed = run('env', 'FAIL_RECORDING=1', 'node', 'scripts/release/main.ts', 'major');
  expect(failed).toMatchObject(makeRefusal(/no cluster.*The checkout is unchanged/s));
  expect(run('git', 'status', '--porcelain').stdout).toBe('');
  expect(listClones()).toEqual([]);
});

test('a release stages the version, the changelog, the hashes and the record', () => {
  expect(release('major')).toMatchObject({ status: 0 });
  expect(run('git', 'status', '--porcelain').stdout).toMatch(/^(?:[AM] {2}.*\n)+$/);
  expect(listClones()).toEqual([]);
  expect(read('manifests/etcdoc.yaml')).toContain('image: etcdoc:7.0.0\n');
  expect(JSON.parse(read('package-lock.json')).version).toBe('7.0.0');
  expect(read('CHANGELOG.md')).toBe('# Changelog\n\n## 7.0.0\n\n- New.\n');
  expect(JSON.parse(read('test/released/7.0.0/contract.json'))).toBe('7.0.0\n');
  expect(npm('run', 'prepublishOnly').status).toBe(0);
  commitAll();
  expect(release('major')).toMatchObject(makeRefusal(/has no section Unreleased/));
});

test('publishing refuses a version whose record is missing', () => {
  rmSync(inCopy('test/released/7.0.0'), { recursive: true });
  expectPublishingRefused(/7\.0\.0 is not recorded in test\/released/);
  run('git', 'restore', 'test');
});

test('a modified tree builds as a development version, which cannot be published', () => {
  appendFileSync(inCopy('src/cli/main.ts'), '\n// A comment.\n');
  expect(buildAndGetVersion()).toBe('7.0.0\n');

  appendFileSync(inCopy('src/cli/main.ts'), "process.title = 'edited';\n");
  appendFileSync(inCopy('systemd/etcdoc.env'), '#ETCDOC_NEW=\n');
  expect(buildAndGetVersion()).toMatch(/^7\.0\.0\+dev\.[0-9a-f]{7}\n$/);
  expectPublishingRefused(/7\.0\.0.*\(program, systemd\/\).*npm run release/s);
});

test('a release can be redone until it is tagged', () => {
  commitAll();
  run('git', 'tag', 'v7.0.0');
  expect(release('--again')).toMatchObject(makeRefusal(/the tag v7\.0\.0 exists/));
  run('git', 'tag', '--delete', 'v7.0.0');
  expect(release('--again')).toMatchObject({ status: 0 });
  // The image is built from the program's sources alone.
  for (const path of ['manifests', 'schema', 'systemd', 'docs', 'lab', 'test', 'tsconfig.json'])
    rmSync(inCopy(path), { recursive: true });
  expect(buildAndGetVersion()).toBe('7.0.0\n');
});

function run(...words: readonly string[]) {
  const [file = '', ...args] = words;
  // A developer's git settings, such as signing and hooks, must not apply to the copy.
  const isolated = { TMPDIR: scratch, GIT_CONFIG_GLOBAL: '/dev/null' };
  const env = { ...process.env, ...isolated, PATH: `${inCopy('node_modules/.bin')}:${process.env.PATH}` };
  const { status, stdout, stderr } = spawnSync(file, args, { cwd: inCopy('.'), env, encoding: 'utf8' });
  return { status, stdout, stderr };
}

const npm = (...words: readonly string[]) => run('npm', '--silent', ...words);
const release = (...args: readonly string[]) => run('node', 'scripts/release/main.ts', ...args);
const makeRefusal = (message: RegExp) => ({ status: 1, stderr: expect.stringMatching(message) });
const read = (path: string) => readFileSync(inCopy(path), 'utf8');
const listClones = () => readdirSync(scratch).filter((name) => name.startsWith('etcdoc-'));

function commitAll(): void {
  run('git', 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.invalid'];
  expect(run('git', ...author, 'commit', '--quiet', '--message', 'Test').status).toBe(0);
}

function expectPublishingRefused(message: RegExp): void {
  for (const script of ['package', 'prepublishOnly'])
    expect(npm('run', script), script).toMatchObject(makeRefusal(message));
}

function buildAndGetVersion(): string {
  expect(npm('run', 'build')).toEqual({ status: 0, stdout: '', stderr: '' });
  return run('dist/etcdoc.js', '--version').stdout;
}
