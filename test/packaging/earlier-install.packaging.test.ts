import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { buildPackage, formats } from '../../scripts/package/formats.ts';
import { skipFor } from '../skips.ts';
import { type CopiedHost, copyHost } from './tools/copied-host.ts';
import { isolationSkipReason } from './tools/isolation.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-earlier-'));
let host: CopiedHost;

beforeEach(async () => {
  if (isolationSkipReason === undefined) host = await copyHost(directory);
});
afterEach(async () => {
  await host?.stop();
  rmSync(directory, { recursive: true });
});

const needsHost = skipFor(isolationSkipReason);

const shell = (command: string) => host.shell(command);

/** Packages a program that only prints its version, and returns the package's path on the host. */
async function buildStubPackage(version: string, kind: 'deb' | 'rpm'): Promise<string> {
  const format = formats.find((one) => one.fileName(version, 'x64').endsWith(kind));
  if (format === undefined) throw new Error(kind);
  const executable = join(directory, 'program');
  writeFileSync(executable, `#!/bin/sh\necho ${version}\n`);
  const about = { version, date: new Date(), notices: '', description: 'for this test', licence: 'Apache-2.0' };
  return `/mnt/${basename(await buildPackage(format, { ...about, architecture: 'x64', executable }, directory))}`;
}

const rpm = 'rpm --dbpath /var/lib/packages-of-this-test';
const install = {
  // The default answer to each prompt keeps the existing config file.
  deb: (file: string) => `yes '' | dpkg --force-architecture --install ${file}`,
  rpm: (file: string) => `${rpm} --initdb && ${rpm} --upgrade --nodeps --ignorearch ${file}`,
};

/** The manual installation that 0.1.0 documented. */
const manualInstall = `cd /mnt/systemd && printf '#!/bin/sh\\necho 0.1.0\\n' >/mnt/old && install -m 755 /mnt/old /usr/local/bin/etcdoc
install -d /etc/etcdoc /etc/systemd/system/etcdoc.service.d && install -m 644 etcdoc.env /etc/etcdoc/
echo ETCDOC_INTERVAL=7 >>/etc/etcdoc/etcdoc.env
install -m 644 *.service *.path /etc/systemd/system/
install -m 644 without-tls.conf /etc/systemd/system/etcdoc.service.d/
systemctl --quiet enable etcdoc.service etcdoc-certificates.path`;

const extractCommands = (text: string) => [...text.matchAll(/^ {2}(\S.*)$/gm)].map(([, command]) => command).join('\n');

test.each(['deb', 'rpm'] as const)(
  'a %s over an install by hand says what to do, and that helps',
  needsHost,
  async (kind) => {
    await shell(`cp -r ${process.cwd()}/test/released/0.1.0+bc3dece/systemd /mnt/ && ${manualInstall}`);
    const output = await shell(install[kind](await buildStubPackage('7.0.0', kind)));
    expect(output).toContain('an earlier install is still used in the place of this package');
    expect(await shell('etcdoc --version')).toBe('0.1.0\n');

    expect(await shell(`etcdoc --version\n${extractCommands(output)}\netcdoc --version`)).toBe('0.1.0\n7.0.0\n');
    const units = await shell('systemd-analyze cat-config systemd/system/etcdoc.service');
    expect(units.match(/^ExecStart=.+/gm)).toEqual([
      expect.stringMatching(/^ExecStart=\/usr\/bin\/etcdoc serve \\/),
      'ExecStart=/usr/bin/etcdoc serve',
    ]);
    const enabled = 'systemctl is-enabled etcdoc.service etcdoc-certificates.path';
    expect(await shell(enabled)).toBe('enabled\nenabled\n');
    expect(await shell('tail -n 1 /etc/etcdoc/etcdoc.env')).toBe('ETCDOC_INTERVAL=7\n');

    expect(await shell(install[kind](await buildStubPackage('7.0.1', kind)))).not.toContain('earlier install');
    expect(await shell(`etcdoc --version; ${enabled}`)).toBe('7.0.1\nenabled\nenabled\n');
  },
);

test.each(['deb', 'rpm'] as const)(
  'a %s warns about a CPU without SSE 4.2, and still installs',
  needsHost,
  async (kind) => {
    await shell(`echo 'flags : fpu sse sse2 pni' >/mnt/cpuinfo && mount --bind /mnt/cpuinfo /proc/cpuinfo`);
    const output = await shell(`exec 2>&1; ${install[kind](await buildStubPackage('7.0.0', kind))}`);
    expect(output.includes('lacks SSE 4.2')).toBe(process.arch === 'x64');
    expect(await shell('etcdoc --version')).toBe('7.0.0\n');
  },
);

test('a program that npm installed is removed by npm', needsHost, async () => {
  const folder = '/usr/local/lib/node_modules/etcdoc';
  await shell(`mkdir -p ${folder} && touch ${folder}/x && ln -s ${folder}/x /usr/local/bin/etcdoc`);
  const output = await shell(install.deb(await buildStubPackage('7.0.0', 'deb')));
  expect(extractCommands(output)).toMatch(/^npm uninstall --global etcdoc\nsystemctl daemon-reload/);
});
