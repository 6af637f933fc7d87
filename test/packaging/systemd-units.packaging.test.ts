import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';

const units = ['etcdoc.service', 'etcdoc-certificates.service', 'etcdoc-certificates.path'];

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-units-'));
  for (const unit of units) writeUnit(unit, readFileSync(join('systemd', unit), 'utf8'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const writeUnit = (unit: string, text: string) => writeFileSync(join(directory, unit), text);

/** Runs systemd-analyze, and ignores complaints about the host's own units. */
function analyze(...args: readonly string[]) {
  const { status, stderr, error } = spawnSync('systemd-analyze', [...args], { cwd: directory, encoding: 'utf8' });
  if (error !== undefined) throw error;
  return { status, complaints: stderr.split('\n').filter((line) => line.includes('etcdoc')) };
}

const verify = () => analyze('verify', '--man=no', ...units.map((unit) => join(directory, unit)));

describe('the units', () => {
  test('are valid for systemd', () => {
    expect(verify()).toEqual({ status: 0, complaints: [] });
  });

  test.each([
    ...['without-tls.conf', 'before-systemd-247.conf', 'who-writes.conf', 'host.conf'].map((name) =>
      join('systemd', name),
    ),
    'test/released/0.1.0+bc3dece/systemd/without-tls.conf',
    'test/released/0.1.0+0e779bd/systemd/without-tls.conf',
    'test/released/0.1.0+0e779bd/systemd/before-systemd-247.conf',
  ])('are valid with the drop-in %s', (file) => {
    mkdirSync(join(directory, 'etcdoc.service.d'));
    // Earlier releases use an absolute path in ExecStart. Any existing executable passes the check.
    const text = readFileSync(file, 'utf8').replace(/^ExecStart=\S+etcdoc /gm, `ExecStart=${process.execPath} `);
    writeUnit(`etcdoc.service.d/${basename(file)}`, text);
    expect(verify()).toEqual({ status: 0, complaints: [] });
  });

  test('fail validation with a misspelled setting', () => {
    writeUnit(
      'etcdoc.service',
      readFileSync('systemd/etcdoc.service', 'utf8').replace('NoNewPrivileges', 'NoNewPriviliges'),
    );
    expect(verify().complaints).toEqual([expect.stringContaining('NoNewPriviliges')]);
  });

  test('tightly sandbox the daemon', () => {
    const unit = join(directory, 'etcdoc.service');
    expect(analyze('security', '--no-pager', '--offline=true', '--threshold=20', unit).status).toBe(0);
    expect(analyze('security', '--no-pager', '--offline=true', '--threshold=5', unit).status).not.toBe(0);
  });

  test('allow JIT compilation', () => {
    expect(readFileSync('systemd/etcdoc.service', 'utf8')).not.toMatch(/^MemoryDenyWriteExecute/m);
  });
});

test('the watched certificates match those passed to the daemon', () => {
  const values = (unit: string, pattern: RegExp) =>
    [...readFileSync(join('systemd', unit), 'utf8').matchAll(pattern)].map(([, path]) => path).toSorted();
  const handed = values('etcdoc.service', /^LoadCredential=[\w.-]+:(\S+)$/gm);
  expect(handed).toHaveLength(3);
  expect(values('etcdoc-certificates.path', /^PathChanged=(\S+)$/gm)).toEqual(handed);
  expect(values('before-systemd-247.conf', /^ +--\w+ (\/[\w./-]+)/gm)).toEqual(handed);
});
