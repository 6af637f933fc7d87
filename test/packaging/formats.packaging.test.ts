import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { buildPackage, formats } from '../../scripts/package/formats.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-formats-'));
afterAll(() => rmSync(directory, { recursive: true }));

const run = (file: string, ...args: readonly string[]) => execFileSync(file, args, { encoding: 'utf8' });

/** Builds all packages around a tiny stub program. Their other contents do not depend on the program. */
async function packAll(architecture: 'x64' | 'arm64', into: string): Promise<readonly string[]> {
  const target = join(directory, into);
  mkdirSync(target);
  const executable = join(target, 'program');
  writeFileSync(executable, 'a program\n');
  const input = {
    architecture,
    executable,
    version: '1.2.3',
    date: new Date('2026-12-17T10:00:00Z'),
    notices: 'notices',
  };
  const about = { description: 'for this test', licence: 'Apache-2.0' };
  const made: string[] = [];
  // Build serially, as a release does: each build links the executable, which tar treats as a file change.
  for (const format of formats) made.push(await buildPackage(format, { ...input, ...about }, target));
  return made;
}

/** Lists the mode and path of each regular file. */
function listRegularFiles(listing: string): readonly string[] {
  const lines = listing.split('\n').filter((line) => line.startsWith('-'));
  return lines.map((line) => `${line.slice(0, 10)} ${line.replace(/^.* \.?/, '')}`).sort();
}

describe.each([
  ['x64', ['etcdoc_1.2.3_amd64.deb', 'etcdoc-1.2.3-1.x86_64.rpm', 'etcdoc-1.2.3-linux-x64.tar.gz'], 'amd64', 'x86_64'],
  [
    'arm64',
    ['etcdoc_1.2.3_arm64.deb', 'etcdoc-1.2.3-1.aarch64.rpm', 'etcdoc-1.2.3-linux-arm64.tar.gz'],
    'arm64',
    'aarch64',
  ],
] as const)('the packages for %s', (architecture, names, debian, rpm) => {
  test('are reproducible and contain the same files', async () => {
    const made = await packAll(architecture, architecture);
    expect(made.map((file) => basename(file))).toEqual(names);
    const again = await packAll(architecture, `${architecture}-again`);
    const same = made.map((file, index) => readFileSync(file).equals(readFileSync(again[index] ?? '')));
    expect(same).toEqual([true, true, true]);

    const [deb = '', red = '', archive = ''] = made;
    expect(run('dpkg-deb', '--field', deb, 'Architecture', 'Depends')).toBe(
      `Architecture: ${debian}\nDepends: libc6 (>= 2.17)\n`,
    );
    expect(run('rpm', '--query', '--package', '--queryformat', '%{ARCH}', red)).toBe(rpm);
    for (const info of [run('dpkg-deb', '--info', deb), run('rpm', '--query', '--info', '--package', red)])
      expect(info).toContain('change the cluster on request');
    const inDeb = run('dpkg-deb', '--contents', deb);
    const inRpm = run('rpm', '--query', '--list', '--verbose', '--package', red);
    const elsewhere = listRegularFiles(inRpm).map((line) =>
      line.replace('zsh/site-functions', 'zsh/vendor-completions'),
    );
    expect(listRegularFiles(inDeb).filter((line) => !/\/doc\/etcdoc\/(copyright|changelog\.gz)$/.test(line))).toEqual(
      elsewhere,
    );
    expect(listRegularFiles(inRpm)).toContain('-rwxr-xr-x /usr/bin/etcdoc');
    expect(listRegularFiles(inRpm).filter((line) => !line.startsWith('-rw-r--r-- '))).toHaveLength(1);
    for (const line of `${inDeb}${inRpm}`.trim().split('\n')) expect(line).toMatch(/ root(\/| +)root /);

    const unit = `${basename(archive, '.tar.gz')}/lib/systemd/system/etcdoc.service`;
    const unitText = run('tar', '-xzOf', archive, unit);
    expect(unitText).toContain('\nExecStart=/usr/local/bin/etcdoc serve');
    expect(unitText).toContain('\nDocumentation=file:/usr/local/share/doc/etcdoc/docs/');

    const readChangelog = 'dpkg-deb --fsys-tarfile "$1" | tar -xO ./usr/share/doc/etcdoc/changelog.gz | gunzip';
    expect(run('sh', '-c', readChangelog, 'sh', deb)).toMatch(
      /^etcdoc \(1\.2\.3\) .*\n -- .*> {2}Thu, 17 Dec 2026 10:00:00 \+0000\n$/s,
    );
  });
});
