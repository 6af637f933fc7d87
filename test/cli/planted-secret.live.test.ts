// @module-tag safety

import { closeSync, mkdtempSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatIds } from '../../src/report/format-id.ts';
import { startDaemon } from '../daemon/start-daemon.ts';
import { startCluster } from '../lab/cluster.ts';
import { encodeProtobufObject } from '../lab/kubernetes-object.ts';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { eventually } from '../lab/wait.ts';
import { openProgram } from '../terminal/program.ts';
import { runProgram } from './program.ts';

// Put together here, so that this file's own text is no hit.
const secret = ['planted', 'in', 'a', 'Secret', '4711'].join('-');
const other = ['planted', 'in', 'a', 'ConfigMap', '4711'].join('-');

let cluster: LabCluster;
let directory: string;
let writing: NodeJS.Timeout;
const flags = () => ['--endpoints', cluster.endpoints[0] ?? '', '--data-dir', cluster.members[0]?.dataDir ?? ''];

beforeAll(async () => {
  cluster = await startCluster({ members: 1, inMemory: true });
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-planted-'));
  let turn = 0;
  const object = (kind: string, value: string) =>
    encodeProtobufObject({ kind, name: 'db', managers: [{ name: 'helm', seconds: 1 }], data: { password: value } });
  writing = setInterval(() => {
    turn += 1;
    const [api, name] = [cluster.members[0]?.api, `db-${turn % 9}`];
    void api?.put(`/registry/secrets/default/${name}`, object('Secret', secret)).catch(() => undefined);
    void api?.put(`/registry/configmaps/default/${name}`, object('ConfigMap', other)).catch(() => undefined);
  }, 60);
});
afterAll(async () => {
  clearInterval(writing);
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

const clean = (text: string) => {
  expect(text).toContain('secrets');
  expect(text).not.toContain(secret);
  expect(text).not.toContain(other);
};

test.each(formatIds)('stored values do not leak into top -b -o %s', async (id) => {
  const { stdout, stderr } = await runProgram(['top', '-b', '-n', '4', '-d', '0.5', '-o', id, ...flags()]);
  expect(stdout.length).toBeGreaterThan(50);
  expect(`${stdout}${stderr}`).not.toContain(secret);
  expect(`${stdout}${stderr}`).not.toContain(other);
});

test.each([
  ['check', '-v', '-w', '2'],
  ['check', '-o', 'json', '-w', '2'],
  ['diagnose', 'writers', '-o', 'json'],
  ['diagnose', 'keyspace'],
])('stored values do not leak into %s %s', async (...words) =>
  clean((await runProgram([...words, ...flags()])).stdout),
);

test('stored values do not leak into recordings', async () => {
  const file = join(directory, 'night.ndjson');
  await runProgram(['record', file, '-d', '0.5', '-n', '6', ...flags()]);
  clean(readFileSync(file, 'utf8'));
});

test('stored values do not leak into the screen or its exported files', async () => {
  const program = await openProgram(['top', '-d', '0.5', ...flags()], {
    columns: 120,
    rows: 40,
    env: { HOME: directory },
  });
  try {
    await program.until((screen) => /writers.*\n(?:.*\n)?.*secrets/.test(screen), 'the writers pane');
    program.send('W');
    await program.until((screen) => /secrets in default/.test(screen), 'who writes, alone');
    clean(program.screen());
  } finally {
    await program.close();
  }
});

test('stored values do not leak into daemon logs or pages, nor Secret values into its memory', async () => {
  const daemon = await startDaemon(['--interval', '0.5', ...flags()]);
  try {
    const page = async () => (await fetch(`${daemon.url}/metrics`)).text();
    await eventually(async () => /etcdoc_resource_writes_per_second\{resource="secrets"\}/.test(await page()));
    clean(await page());
    expect(`${JSON.stringify(daemon.lines)}${daemon.stderr()}`).not.toContain(secret);
    // While a part of the log is looked at its values are in memory, for less than a thousandth of the time: what is kept is found each time.
    expect([1, 2, 3].every(() => memoryHolds(daemon.pid, secret))).toBe(false);
    // What is looked for can be found that way.
    expect(memoryHolds(daemon.pid, '/registry/secrets/default/db-')).toBe(true);
  } finally {
    await daemon.stop();
  }
});

/** Whether a text is anywhere in the memory that a process may write, as UTF-8 or as UTF-16. */
function memoryHolds(pid: number, text: string): boolean {
  const wanted = [Buffer.from(text), Buffer.from(text, 'utf16le')];
  const handle = openSync(`/proc/${pid}/mem`, 'r');
  try {
    return readFileSync(`/proc/${pid}/maps`, 'utf8')
      .split('\n')
      .flatMap(
        (line) =>
          /^([0-9a-f]+)-([0-9a-f]+) rw/
            .exec(line)
            ?.slice(1, 3)
            .map((hex) => Number.parseInt(hex, 16)) ?? [],
      )
      .some((from, at, all) => at % 2 === 0 && holds(handle, from, all[at + 1] ?? from, wanted));
  } finally {
    closeSync(handle);
  }
}

function holds(handle: number, from: number, to: number, wanted: readonly Buffer[]): boolean {
  const chunk = Buffer.alloc(4 * 2 ** 20);
  for (let at = from; at < to; at += chunk.length - 200) {
    let read = 0;
    try {
      read = readSync(handle, chunk, 0, Math.min(chunk.length, to - at), at);
    } catch {
      // A page that cannot be read, such as one of a guard.
      return false;
    }
    if (wanted.some((one) => chunk.subarray(0, read).includes(one))) return true;
  }
  return false;
}
