import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readBuildVersion } from '../../lab/program/program.ts';
import { eventually } from '../../lab/wait.ts';
import { bundleProgram } from '../../scripts/build/bundle.ts';
import { renderBundleNotices } from '../../scripts/build/third-party-notices.ts';
import { copyCheckout } from '../packaging/tools/copied-checkout.ts';

const run = promisify(execFile);
const directory = mkdtempSync(join(tmpdir(), 'etcdoc-package-'));
const installed = join(directory, 'node_modules');
// The variables of the calling npm would point these commands at this checkout.
const inherited = Object.entries(process.env).filter(([name]) => !/^npm_(?!config_)/.test(name));
const env = { ...Object.fromEntries(inherited), PATH: `${dirname(process.execPath)}:${process.env.PATH}` };

/** Packs a copy of the checkout and installs the package in an empty directory, without any registry. */
beforeAll(async () => {
  copyCheckout(join(directory, 'copy'));
  const { stdout } = await run('npm', ['pack', '--json', '--pack-destination', directory], {
    cwd: join(directory, 'copy'),
    env,
  });
  const [{ filename: packed }] = JSON.parse(stdout);
  await run('npm', ['install', '--offline', '--prefix', directory, join(directory, packed)], { cwd: directory, env });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('the installed package runs and has no dependencies', async () => {
  expect(readdirSync(installed).filter((name) => !name.startsWith('.'))).toEqual(['etcdoc']);
  const version = await readBuildVersion();
  const { stdout } = await run(join(installed, '.bin/etcdoc'), ['--version'], { cwd: directory, env });
  expect(stdout).toBe(`${version}\n`);
});

test('the installed kubectl plugin reads KUBECONFIG', async () => {
  const missing = join(directory, 'no-kubeconfig');
  const options = { cwd: directory, env: { ...env, KUBECONFIG: missing } };
  await expect(run(join(installed, '.bin/kubectl-etcdoc'), ['check'], options)).rejects.toMatchObject({
    code: 2,
    stderr: `etcdoc: cannot read ${missing}: no such file\n`,
  });
});

test('SIGUSR1 never opens the debugger, even during startup', async () => {
  const child = spawn(join(installed, '.bin/etcdoc'), ['top', '-b', '--endpoints', 'http://127.0.0.1:1'], { env });
  const flags = () => readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').split('\0');
  try {
    await eventually(() => flags().includes('top') && flags()[0] === 'node', {
      label: 'Node in the place of the shell',
    });
    expect(flags()).toContain('--disable-sigusr1');
  } finally {
    child.kill('SIGKILL');
  }
});

test('the installed package includes the license of every bundled package', async () => {
  const { metafile } = await bundleProgram();
  const notices = readFileSync(join(installed, 'etcdoc/dist/THIRD-PARTY-NOTICES'), 'utf8');
  expect(notices).toBe(renderBundleNotices(metafile));
  const names = Object.keys(metafile.inputs).flatMap(
    (path) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? [],
  );
  expect(new Set(names).size).toBeGreaterThan(30);
  const sections = notices.split(/^-{80}\n/m).slice(1);
  for (const name of new Set(names)) {
    const section = sections.find((text) => text.startsWith(`${name} `));
    expect(section, name).toMatch(/copyright/i);
    expect(section, name).toMatch(/WITHOUT WARRANT|AS IS/);
  }
});
