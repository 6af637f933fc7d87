import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readBuildVersion, resolveProgramFile } from '../../lab/program/program.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { getHostArchitecture } from '../../scripts/build/executable.ts';
import { buildPackage, formats } from '../../scripts/package/formats.ts';
import { version } from '../../src/cli/process/version.ts';
import { skipFor } from '../skips.ts';
import { type CopiedHost, copyHost } from './tools/copied-host.ts';
import { isolationSkipReason } from './tools/isolation.ts';
import { findDeadLinks, readTree } from './tools/links.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-packages-'));
let host: CopiedHost;
let deb: string;
let rpm: string;

beforeAll(async () => {
  if (isolationSkipReason !== undefined) return;
  const executable = join(directory, 'program');
  copyFileSync(await resolveProgramFile(), executable);
  const about = { version, date: new Date(), notices: 'notices', description: 'for this test', licence: 'Apache-2.0' };
  const input = { ...about, architecture: getHostArchitecture(), executable };
  const made: string[] = [];
  for (const format of formats.slice(0, 2)) made.push(`/mnt/${basename(await buildPackage(format, input, directory))}`);
  [deb = '', rpm = ''] = made;
  host = await copyHost(directory);
});
afterAll(async () => {
  await host?.stop();
  rmSync(directory, { recursive: true });
});

const needsHost = skipFor(isolationSkipReason);

const shell = (command: string) => host.shell(command);

test('dpkg installs the package: the program, its manual, its unit, disabled', needsHost, async () => {
  // Debian images exclude documentation by default.
  await shell(`dpkg --path-include='/usr/share/*' --install ${deb}`);
  expect(await shell('etcdoc --version')).toBe(`${await readBuildVersion()}\n`);
  // man caches pages of the default width, so use another width.
  expect(await shell('MANWIDTH=100 man -P cat etcdoc')).toMatch(/etcdoc check \[options\]/);
  expect((await host.run('systemctl', 'is-enabled', 'etcdoc.service')).stdout).toBe('disabled\n');
  const verified = await host.run(
    'systemd-analyze',
    'verify',
    '--man=yes',
    'etcdoc.service',
    'etcdoc-certificates.path',
  );
  expect(verified.stderr.split('\n').filter((line) => line.includes('etcdoc'))).toEqual([]);
});

test('every link in the installed documentation resolves', needsHost, async () => {
  await shell('cp -r /usr/share/doc/etcdoc /mnt/installed');
  const tree = readTree(join(directory, 'installed'));
  expect([...tree.keys()]).toEqual(expect.arrayContaining(['README.md', 'docs/architecture.md', 'docs/top.svg']));
  expect(findDeadLinks(tree)).toEqual([]);
});

test('bash, fish and zsh complete its commands', needsHost, async () => {
  const ask = 'COMP_WORDS=(etcdoc dia); COMP_CWORD=1; _etcdoc; echo "$COMPREPLY"';
  const load = 'source /usr/share/bash-completion/bash_completion; _completion_loader etcdoc';
  expect((await host.run('bash', '-c', `${load}; ${ask}`)).stdout).toBe('diagnose\n');
  expect((await host.run('fish', '-c', 'complete -C "etcdoc dia"')).stdout).toMatch(/^diagnose\t/);
  const [file, ...args] = host.command('zsh', '-f');
  const zsh = openTerminal(file, args, { env: { PS1: 'ask> ' } });
  try {
    await zsh.until((screen) => screen.includes('ask>'), 'zsh is there');
    zsh.send('autoload -U compinit && compinit -u -D && echo load""ed\r');
    await zsh.until((screen) => screen.includes('loaded'), 'its completion is loaded');
    zsh.send('etcdoc dia\t');
    await zsh.until((screen) => screen.includes('etcdoc diagnose'), 'the first word is completed');
  } finally {
    await zsh.close();
  }
});

test('removed, it leaves its configuration; purged, nothing', needsHost, async () => {
  await shell('systemctl --quiet enable etcdoc.service etcdoc-certificates.path');
  expect(await host.listWrittenFiles('multi-user.target.wants/etcdoc')).not.toBe('');
  await shell('echo "# mine" >> /etc/etcdoc/config.yaml && dpkg --remove etcdoc');
  expect(await host.listWrittenFiles('multi-user.target.wants/etcdoc')).toBe('');
  expect(await shell('tail -n 1 /etc/etcdoc/config.yaml')).toBe('# mine\n');
  await shell('dpkg --purge etcdoc');
  expect(await host.listWrittenFiles('etcdoc')).toBe('');
});

test('rpm installs, verifies and removes its package', needsHost, async () => {
  const own = 'rpm --dbpath /var/lib/packages-of-this-test';
  await shell(`${own} --initdb && ${own} --install --nodeps ${rpm}`);
  expect(await shell('etcdoc --version')).toBe(`${await readBuildVersion()}\n`);
  expect(await shell(`${own} --verify --nodeps etcdoc`)).toBe('');
  expect((await host.run('systemctl', 'is-enabled', 'etcdoc.service')).stdout).toBe('disabled\n');
  await shell(`${own} --erase etcdoc`);
  expect(await host.listWrittenFiles('etcdoc')).toBe('');
});
