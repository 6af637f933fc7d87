import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readBuildVersion } from '../../lab/program/program.ts';
import { copyCheckout } from './tools/copied-checkout.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-npm-'));
afterAll(() => rmSync(directory, { recursive: true }));
// The variables of the calling npm would point these commands at this checkout.
const inherited = Object.entries(process.env).filter(([name]) => !/^npm_(?!config_)/.test(name));
const env = { ...Object.fromEntries(inherited), PATH: `${dirname(process.execPath)}:${process.env.PATH}` };
const inDirectory = (path: string) => join(directory, path);

/** Packs a folder and returns the path of the tarball. */
function pack(folder: string): string {
  const words = ['pack', '--json', '--pack-destination', directory];
  const [{ filename }] = JSON.parse(execFileSync('npm', words, { cwd: folder, env, encoding: 'utf8' }));
  return inDirectory(filename);
}

function install(file: string): string {
  const words = ['install', '--global', '--offline', '--prefix', inDirectory('prefix'), file];
  const { status, stderr } = spawnSync('npm', words, { cwd: directory, env, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  return stderr;
}

test('npm installs the tarball over an earlier release without warnings', async () => {
  mkdirSync(inDirectory('earlier/dist'), { recursive: true });
  writeFileSync(inDirectory('earlier/dist/etcdoc.js'), '#!/bin/sh\necho 0.1.0\n');
  writeFileSync(inDirectory('earlier/dist/gone.js'), '');
  const manifest = {
    name: 'etcdoc',
    version: '0.1.0',
    bin: { etcdoc: 'dist/etcdoc.js' },
    scripts: { prepare: 'true' },
  };
  writeFileSync(inDirectory('earlier/package.json'), JSON.stringify(manifest));
  const program = inDirectory('prefix/bin/etcdoc');
  install(pack(inDirectory('earlier')));
  expect(execFileSync(program, { encoding: 'utf8' })).toBe('0.1.0\n');

  copyCheckout(inDirectory('checkout'));
  expect(install(pack(inDirectory('checkout')))).not.toContain('warn');
  expect(execFileSync(program, ['--version'], { env, encoding: 'utf8' })).toBe(`${await readBuildVersion()}\n`);
  expect(existsSync(inDirectory('prefix/lib/node_modules/etcdoc/dist/gone.js'))).toBe(false);
});
