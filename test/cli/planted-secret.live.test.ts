// @module-tag safety

import { closeSync, mkdtempSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeProtobufObject } from '../../lab/clients/kubernetes-object.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../lab/program/program.ts';
import { startDaemon } from '../../lab/program/start-daemon.ts';
import { openProgram } from '../../lab/terminal/program.ts';
import { eventually } from '../../lab/wait.ts';
import { formatIds } from '../../src/report/format-id.ts';

// The strings are assembled at run time, so that a search cannot match this file's source.
const secret = ['planted', 'in', 'a', 'Secret', '4711'].join('-');
const configMapValue = ['planted', 'in', 'a', 'ConfigMap', '4711'].join('-');

let cluster: LabCluster;
let directory: string;
let writing: NodeJS.Timeout;
const buildFlags = () => ['--endpoints', cluster.endpoints[0] ?? '', '--data-dir', cluster.members[0]?.dataDir ?? ''];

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
    void api?.put(`/registry/configmaps/default/${name}`, object('ConfigMap', configMapValue)).catch(() => undefined);
  }, 60);
});
afterAll(async () => {
  clearInterval(writing);
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

const expectNoSecret = (text: string) => {
  expect(text).toContain('secrets');
  expect(text).not.toContain(secret);
  expect(text).not.toContain(configMapValue);
};

test.each(formatIds)('stored values do not leak into top -b -o %s', async (id) => {
  const { stdout, stderr } = await runProgram(['top', '-b', '-n', '4', '-d', '0.5', '-o', id, ...buildFlags()]);
  expect(stdout.length).toBeGreaterThan(50);
  expect(`${stdout}${stderr}`).not.toContain(secret);
  expect(`${stdout}${stderr}`).not.toContain(configMapValue);
});

test.each([
  ['check', '-v', '-w', '2'],
  ['check', '-o', 'json', '-w', '2'],
  ['diagnose', 'writers', '-o', 'json'],
  ['diagnose', 'keyspace'],
])('stored values do not leak into %s %s', async (...words) =>
  expectNoSecret((await runProgram([...words, ...buildFlags()])).stdout),
);

test('stored values do not leak into recordings', async () => {
  const file = join(directory, 'night.ndjson');
  await runProgram(['record', file, '-d', '0.5', '-n', '6', ...buildFlags()]);
  expectNoSecret(readFileSync(file, 'utf8'));
});

test('stored values do not leak into the screen or its exported files', async () => {
  const program = await openProgram(['top', '-d', '0.5', ...buildFlags()], {
    columns: 120,
    rows: 40,
    env: { HOME: directory },
  });
  try {
    await program.until((screen) => /writers.*\n(?:.*\n)?.*secrets/.test(screen), 'the writers pane');
    program.send('W');
    await program.until((screen) => /secrets in default/.test(screen), 'who writes, alone');
    expectNoSecret(program.screen());
  } finally {
    await program.close();
  }
});

test('stored values do not leak into daemon logs or pages, nor Secret values into its memory', async () => {
  const daemon = await startDaemon(['--interval', '0.5', ...buildFlags()]);
  try {
    const page = async () => (await fetch(`${daemon.url}/metrics`)).text();
    await eventually(async () => /etcdoc_resource_writes_per_second\{resource="secrets"\}/.test(await page()));
    expectNoSecret(await page());
    expect(`${JSON.stringify(daemon.lines)}${daemon.stderr()}`).not.toContain(secret);
    // Values are in memory only while the WAL is parsed, under 0.1% of the time.
    // A retained secret would show up in all three scans.
    expect([1, 2, 3].every(() => hasTextInMemory(daemon.pid, secret))).toBe(false);
    // Positive control: the scan finds a string that the daemon does retain.
    expect(hasTextInMemory(daemon.pid, '/registry/secrets/default/db-')).toBe(true);
  } finally {
    await daemon.stop();
  }
});

/** Whether the writable memory of a process contains the text, as UTF-8 or UTF-16. */
function hasTextInMemory(pid: number, text: string): boolean {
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
      .some((from, at, all) => at % 2 === 0 && hasTextInRange(handle, from, all[at + 1] ?? from, wanted));
  } finally {
    closeSync(handle);
  }
}

function hasTextInRange(handle: number, from: number, to: number, wanted: readonly Buffer[]): boolean {
  const chunk = Buffer.alloc(4 * 2 ** 20);
  for (let at = from; at < to; at += chunk.length - 200) {
    let read = 0;
    try {
      read = readSync(handle, chunk, 0, Math.min(chunk.length, to - at), at);
    } catch {
      // The page is unreadable, for example a guard page.
      return false;
    }
    if (wanted.some((one) => chunk.subarray(0, read).includes(one))) return true;
  }
  return false;
}
