import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runtimeCommand } from '../../lab/runtime.ts';
import { createAtomicFile, getProcessTag, hasProcessExited } from '../../src/system/atomic-file.ts';

let directory = '';
let path = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-whole-'));
  path = join(directory, 'backup.db');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const create = (replace = false) => createAtomicFile(path, { replace });
const readContent = () => readFileSync(path, 'utf8');

test('a file gets its final name only when complete', async () => {
  const file = await create();
  const large = Buffer.alloc(2_500_000, 'etcdoc ');
  for (const bytes of [Buffer.from('first '), large, Buffer.from(' last')]) await file.write(bytes);
  const [hidden = '', ...others] = readdirSync(directory);
  expect(hidden).toMatch(/^\.backup\.db\.etcdoc-/);
  expect(others).toEqual([]);
  expect(statSync(join(directory, hidden)).mode & 0o777).toBe(0o600);
  await file.sync();
  await file.commit();
  await file.close();
  expect(readdirSync(directory)).toEqual(['backup.db']);
  expect(readContent()).toBe(`first ${large} last`);
});

test('an unfinished file leaves nothing behind', async () => {
  const file = await create();
  await file.write(Buffer.alloc(3_000_000));
  await file.close();
  expect(readdirSync(directory)).toEqual([]);
});

test('rejects an existing file before writing, and one created during the write', async () => {
  const file = await create();
  writeFileSync(path, 'of another');
  await expect(create()).rejects.toMatchObject({ code: 'EEXIST' });
  await expect(file.commit()).rejects.toMatchObject({ code: 'EEXIST' });
  await file.close();
  expect(readContent()).toBe('of another');
  rmSync(path);
  symlinkSync('/nonexistent', path);
  await expect(create()).rejects.toMatchObject({ code: 'EEXIST' });
  expect(readdirSync(directory)).toEqual(['backup.db']);
});

test('a replaced file stays until the new one is complete', async () => {
  writeFileSync(path, 'old');
  for (const end of ['old', 'new']) {
    const file = await create(true);
    await file.write(Buffer.from('new'));
    await file.sync();
    expect(readContent()).toBe('old');
    if (end === 'new') await file.commit();
    await file.close();
    expect(readContent()).toBe(end);
  }
  expect(readdirSync(directory)).toEqual(['backup.db']);
});

test('replaces only regular files and rejects a directory', async () => {
  const refused = (name: string) => createAtomicFile(name, { replace: true }).catch(({ code }) => code);
  symlinkSync('/dev/null', path);
  expect(await refused('/dev/null')).toBe('EFTYPE');
  expect(await refused(path)).toBe('EFTYPE');
  for (const name of [directory, `${directory}/new/`, '']) expect(await refused(name), name).toBe('EISDIR');
  expect(await refused(join(directory, 'none', 'backup.db'))).toBe('ENOENT');
});

test("removes a killed process's leftovers and reports files that may still be in use", async () => {
  const dead = spawnSync('true').pid;
  const mark = (pid: number) => getProcessTag().replace(/\d+$/, String(pid));
  const hidden = (of: string) => join(directory, `.backup.db.etcdoc-${of}-0a1b2c`);
  const kept = [mark(process.pid), mark(process.ppid), `0123456789ab-1-${dead}`, `unknown-${dead}`].map(hidden);
  const foreign = join(directory, '.other.db.etcdoc-1');
  for (const file of [hidden(mark(dead)), ...kept, foreign]) writeFileSync(file, '');
  const file = await create();
  expect([...file.leftovers].sort()).toEqual(kept.sort());
  await file.close();
  expect(
    readdirSync(directory)
      .map((name) => join(directory, name))
      .sort(),
  ).toEqual([...kept, foreign].sort());
});

test('a process counts as exited only if it would be visible', () => {
  expect(hasProcessExited(getProcessTag())).toBe(false);
  const [place] = getProcessTag().split(/-\d+$/);
  const dead = spawnSync('true').pid;
  expect(hasProcessExited(`${place}-${dead}`)).toBe(true);
  for (const other of [`0123456789ab-1-${dead}`, `unknown-${dead}`, 'x', ''])
    expect(hasProcessExited(other)).toBe(false);
});

test.each(['free', 'taken'])('without hard links, the file name is %s', async (name) => {
  const module = new URL('../../src/system/atomic-file.ts', import.meta.url).href;
  const script = `
    import { writeFileSync } from 'node:fs';
    import { createAtomicFile } from ${JSON.stringify(module)};
    const path = ${JSON.stringify(path)};
    const file = await createAtomicFile(path, { replace: false });
    await file.write(Buffer.from('whole'));
    await file.sync();
    if (${name === 'taken'}) writeFileSync(path, 'of another');
    await file.commit().catch(({ code }) => console.log(code));
    await file.close();`;
  // Makes hard links fail as they do on FAT, which not every kernel can mount.
  const withoutLinks = [
    '-f',
    '-qq',
    '-o',
    '/dev/null',
    '-e',
    'trace=link,linkat',
    '-e',
    'inject=link,linkat:error=EPERM',
  ];
  const { stdout, stderr } = spawnSync('strace', [...withoutLinks, ...runtimeCommand, '-e', script], {
    encoding: 'utf8',
  });
  expect({ stdout, stderr }).toEqual({ stdout: name === 'taken' ? 'EEXIST\n' : '', stderr: '' });
  expect(readdirSync(directory)).toEqual(['backup.db']);
  expect(readContent()).toBe(name === 'taken' ? 'of another' : 'whole');
});
