import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { warnAboutOldCpu } from '../../scripts/build/maintainer-scripts.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-cpu-'));
afterAll(() => rmSync(directory, { recursive: true }));

const oldCpu = 'processor\t: 0\nflags\t\t: fpu mmx sse sse2 pni cx16 sse4_1 sse4a hypervisor\n';
const newCpu = 'processor\t: 0\nflags\t\t: fpu mmx sse sse2 pni cx16 sse4_1 sse4_2 popcnt\n';

/** Runs the check under `set -e`, as dpkg does. `setup` defines shell functions that replace commands. */
function runCheck(cpuinfo: string | undefined, setup = 'uname() { echo x86_64; }') {
  const file = join(mkdtempSync(join(directory, 'proc-')), 'cpuinfo');
  if (cpuinfo !== undefined) writeFileSync(file, cpuinfo);
  const script = `${setup}\n${warnAboutOldCpu.replaceAll('/proc/cpuinfo', file)}`;
  const { status, stdout, stderr } = spawnSync('sh', ['-ec', script], { encoding: 'utf8' });
  return { status, stdout, stderr };
}

test('a CPU without SSE 4.2 gets a warning with the cause and the remedies, and no failure', () => {
  expect(runCheck(oldCpu)).toEqual({
    status: 0,
    stdout: '',
    stderr: expect.stringMatching(/SSE 4\.2.*Illegal instruction.*kvm64 or qemu64.*x86-64-v2 or host.*npm package/s),
  });
});

test.each([
  ['the CPU has SSE 4.2', newCpu, undefined],
  ['/proc is not mounted', undefined, undefined],
  ['cpuinfo lists no flags', 'processor\t: 0\n', undefined],
  ['the machine is not x86-64', oldCpu, 'uname() { echo aarch64; }'],
  ['uname is missing', oldCpu, 'PATH=/nonexistent'],
  ['grep is missing', oldCpu, 'uname() { echo x86_64; }; PATH=/nonexistent'],
])('the check is silent if %s', (_, cpuinfo, setup) => {
  expect(runCheck(cpuinfo, setup)).toEqual({ status: 0, stdout: '', stderr: '' });
});
