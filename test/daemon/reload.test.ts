import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { eventually, sleep } from '../../lab/wait.ts';
import { coalesceCalls, watchConfig } from '../../src/daemon/reload.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-watch-'));
let close = () => {};
afterEach(() => close());
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const everyMs = 20;

/** Waits for several polls of a file. It uses the same timers and reads as the watcher, so both slow down together. */
async function waitForPolls(file: string): Promise<void> {
  for (let poll = 0; poll < 8; poll += 1) {
    await sleep(everyMs);
    await readFile(file).catch(() => undefined);
  }
}

async function countChangesAfter(file: string, work: () => void): Promise<number> {
  let changes = 0;
  close = watchConfig([file]).start(everyMs, () => void changes++);
  await waitForPolls(file);
  expect(changes).toBe(0);
  work();
  await eventually(() => changes > 0, { label: 'the change' });
  await waitForPolls(file);
  return changes;
}

test('rewriting a file triggers one change', async () => {
  const file = join(folder, 'plain.yaml');
  writeFileSync(file, 'serve: {}\n');
  expect(await countChangesAfter(file, () => writeFileSync(file, 'serve: { repeat: 1m }\n'))).toBe(1);
});

test('replacing a file by rename triggers one change', async () => {
  const file = join(folder, 'renamed.yaml');
  writeFileSync(file, 'a');
  writeFileSync(`${file}.new`, 'b');
  expect(await countChangesAfter(file, () => renameSync(`${file}.new`, file))).toBe(1);
});

test("a mounted ConfigMap's symlink swap triggers one change", async () => {
  for (const [version, text] of [
    ['..1', 'a'],
    ['..2', 'b'],
  ] as const) {
    mkdirSync(join(folder, version));
    writeFileSync(join(folder, version, 'config.yaml'), text);
  }
  symlinkSync('..1', join(folder, '..data'));
  const file = join(folder, 'config.yaml');
  symlinkSync(join('..data', 'config.yaml'), file);
  const swap = () => {
    symlinkSync('..2', join(folder, '..data_tmp'));
    renameSync(join(folder, '..data_tmp'), join(folder, '..data'));
  };
  expect(await countChangesAfter(file, swap)).toBe(1);
});

test('creating or deleting a file triggers one change', async () => {
  const file = join(folder, 'comes.yaml');
  expect(await countChangesAfter(file, () => writeFileSync(file, 'a'))).toBe(1);
  close();
  expect(await countChangesAfter(file, () => unlinkSync(file))).toBe(1);
});

test('an edit between the first read and the start counts as a change', async () => {
  const file = join(folder, 'early.yaml');
  writeFileSync(file, 'a');
  const watch = watchConfig([file]);
  writeFileSync(file, 'b');
  let changes = 0;
  close = watch.start(everyMs, () => void changes++);
  await eventually(() => changes === 1);
});

test('calls during a run coalesce into one follow-up run', async () => {
  const started: string[] = [];
  const ends: (() => void)[] = [];
  const call = coalesceCalls((why) => {
    started.push(why);
    return new Promise((resolve) => ends.push(resolve));
  });
  for (const why of ['first', 'second', 'third']) call(why);
  expect(started).toEqual(['first']);
  ends.shift()?.();
  await eventually(() => started.length === 2);
  expect(started).toEqual(['first', 'third']);
  ends.shift()?.();
  await eventually(() => {
    call('later');
    return started.length === 3;
  });
  expect(started.at(-1)).toBe('later');
});
