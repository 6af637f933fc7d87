import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readBuildVersion } from '../../lab/program/program.ts';

const run = promisify(execFile);
const checkout = fileURLToPath(new URL('../..', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'etcdoc-sources-'));
const sources = join(directory, 'etcdoc');
// The variables of the calling npm would point these commands at this checkout.
const inherited = Object.entries(process.env).filter(([name]) => !/^npm_(?!config_)/.test(name));
const env = { ...Object.fromEntries(inherited), npm_config_prefer_offline: 'true' };
const withNode = { ...env, PATH: `${dirname(process.execPath)}:${process.env.PATH}` };

/** Creates a repository from the working tree, including uncommitted files. An install does not need the tests. */
beforeAll(async () => {
  const { stdout } = await run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ':!test'], {
    cwd: checkout,
  });
  for (const path of stdout.split('\0').filter((path) => path !== '' && existsSync(join(checkout, path))))
    cpSync(join(checkout, path), join(sources, path));
  const git = (...args: readonly string[]) =>
    run('git', ['-c', 'core.compression=0', '-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], {
      cwd: sources,
    });
  await git('init', '--quiet', '--initial-branch=main');
  await git('add', '--all', '--force');
  await git('commit', '--quiet', '--message=sources');
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('npm ci --omit=dev installs no build tools and changes no file', async () => {
  await run('npm', ['ci', '--omit=dev'], { cwd: sources, env });
  expect(existsSync(join(sources, 'node_modules/esbuild'))).toBe(false);
  expect((await run('git', ['status', '--short'], { cwd: sources })).stdout).toBe('');
});

// This install fetches all dev dependencies, at best from npm's cache.
test('npm installs the program globally from its repository', async () => {
  const prefix = join(directory, 'global');
  const version = await readBuildVersion();
  await run('npm', ['install', '--global', '--prefix', prefix, `git+file://${sources}`], { cwd: directory, env });
  expect((await run(join(prefix, 'bin/etcdoc'), ['--version'], { env: withNode })).stdout).toBe(`${version}\n`);
  expect(existsSync(join(prefix, 'lib/node_modules/etcdoc/dist/THIRD-PARTY-NOTICES'))).toBe(true);
  expect(existsSync(join(prefix, 'lib/node_modules/etcdoc/node_modules'))).toBe(false);
});
