// @module-tag safety

import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as allText } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import { type FakeGrpc, startFakeGrpc } from '../../../../lab/fakes/hostile-grpc.ts';
import { runtimeCommand } from '../../../../lab/runtime.ts';
import { UsageError } from '../../../../src/text/errors.ts';
import { type SaveOptions, saveSnapshot } from '../../../../src/tools/actions/snapshot-transfer.ts';
import { encodeBolt } from '../../../etcd/files/write-bolt.ts';
import { needsRoot } from '../../../skips.ts';
import { type SnapshotStream, streamSnapshot } from './snapshot-parts.ts';
import { createTestClient } from './test-client.ts';

let directory = '';
let path = '';
let server: FakeGrpc;
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-save-'));
  path = join(directory, 'backup.db');
  server = await startFakeGrpc({ 'Maintenance/Status': { message: encodeMessage([[1, encodeMessage([[2, 0xab]])]]) } });
});
afterEach(async () => {
  await server.close();
  rmSync(directory, { recursive: true, force: true });
});

const content = randomBytes(4 * 2 ** 20);
const listFiles = () => readdirSync(directory);

async function save(sent: Partial<SnapshotStream> = {}, options: SaveOptions = {}) {
  server.responses['Maintenance/Snapshot'] = { messages: streamSnapshot({ content, ...sent }) };
  const client = createTestClient(server.url);
  try {
    return await saveSnapshot(client, path, { silenceMs: 10_000, ...options });
  } finally {
    client.close();
  }
}

test('saves and reports the snapshot with its checksum', async () => {
  const revision = Buffer.alloc(17);
  revision.writeBigUInt64BE(8_412_771n);
  revision[8] = 0x5f;
  const database = encodeBolt({ key: [[revision, Buffer.from('value')]] });
  const progress: string[] = [];
  const onProgress = (done: number, total: number) => progress.push(`${done}/${total}`);
  const saved = await save({ content: database }, { onProgress });
  const file = readFileSync(path);
  const sha256 = (bytes: Buffer) => createHash('sha256').update(bytes);
  expect(file).toEqual(Buffer.concat([database, sha256(database).digest()]));
  expect(saved).toEqual({
    bytes: database.length + 32,
    sha256: sha256(file).digest('hex'),
    revision: 8_412_771,
    memberId: 'ab',
    seconds: expect.any(Number),
  });
  expect(progress.at(-1)).toBe(`${database.length}/${database.length}`);
  expect(listFiles()).toEqual(['backup.db']);
});

describe('leaves no file and prints a one-line error when', () => {
  const host = () => new URL(server.url).host;
  const failure = (sent: Partial<SnapshotStream>, options?: SaveOptions) =>
    save(sent, options).then(
      () => 'saved',
      (error) => {
        expect(listFiles()).toEqual([]);
        return error.message.replace(host(), 'HOST').replaceAll(directory, 'DIR');
      },
    );

  test('the checksum is wrong or missing', async () => {
    const again = 'try again, or use another member';
    expect(await failure({ checksum: randomBytes(32) })).toBe(
      `the snapshot of HOST does not match its checksum: ${again}`,
    );
    expect(await failure({ checksum: new Uint8Array() })).toBe(`HOST sent its snapshot without a checksum: ${again}`);
  });

  test('the member ends the stream early', async () => {
    const parts = streamSnapshot({ content });
    const first = async function* () {
      for (let at = 0; at < 32; at += 1) yield (await parts.next()).value as Uint8Array;
    };
    server.responses['Maintenance/Snapshot'] = { messages: first() };
    const client = createTestClient(server.url);
    const saving = saveSnapshot(client, path).finally(() => client.close());
    await expect(saving).rejects.toThrow(`${host()} stopped sending after 1.0M of its 4.0M snapshot`);
    expect(listFiles()).toEqual([]);
  });

  test('the stream stalls', async () => {
    const before = (sent: number) => (sent < 2 ** 20 ? undefined : new Promise(() => undefined));
    expect(await failure({ before }, { silenceMs: 2500 })).toBe(
      'HOST sent nothing for 2.5s after 1.0M of its 4.0M snapshot',
    );
  });

  test('it closes the connection', async () => {
    const before = (sent: number) => sent >= 2 ** 20 && server.close();
    expect(await failure({ before })).toMatch(/^HOST closed the connection after \S+ of its 4.0M snapshot$/);
  });

  test('it is stopped', async () => {
    const stopping = new AbortController();
    const onProgress = (done: number) => done > 2 ** 20 && stopping.abort();
    expect(await failure({}, { signal: stopping.signal, onProgress })).toBe('stopped');
  });

  test('the disk has too little space', async () => {
    expect(await failure({ claimed: 2 ** 50 })).toMatch(
      /^cannot write DIR\/backup\.db: the snapshot needs 1\.0P, but DIR has \S+ free: 1\.0P short$/,
    );
  });

  test('another file takes its name during the download', async () => {
    const before = (sent: number) => sent === content.length && writeFileSync(path, 'of another');
    await expect(save({ before })).rejects.toThrow(
      `cannot write ${path}: the file already exists and will not be overwritten`,
    );
    expect(readFileSync(path, 'utf8')).toBe('of another');
    expect(listFiles()).toEqual(['backup.db']);
  });
});

test('overwrites an existing file only on request, and otherwise contacts no member', async () => {
  writeFileSync(path, 'old');
  const refused = await save().catch((error) => error);
  expect(refused).toBeInstanceOf(UsageError);
  expect(refused.message).toBe(`cannot write ${path}: the file already exists and will not be overwritten`);
  expect(server.calls).toEqual([]);
  await expect(save({ checksum: randomBytes(32) }, { replace: true })).rejects.toThrow('checksum');
  expect(readFileSync(path, 'utf8')).toBe('old');
  await save({}, { replace: true });
  expect(readFileSync(path).subarray(0, -32).equals(content)).toBe(true);
  expect(listFiles()).toEqual(['backup.db']);
});

describe('in a separate process', () => {
  const script = new URL('run-save.ts', import.meta.url).pathname;

  /** Saves with `words` as a command prefix. Returns the output, which is empty if the process was killed. */
  async function run(words: readonly string[], options: SaveOptions = {}, sent: Partial<SnapshotStream> = {}) {
    server.responses['Maintenance/Snapshot'] = { messages: streamSnapshot({ content, ...sent }) };
    const [command = '', ...rest] = [...words, ...runtimeCommand, script, server.url, path, JSON.stringify(options)];
    const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
    // A killed process still exists until it is reaped, which can be after its output ends.
    const [output] = await Promise.all([allText(child.stdout), once(child, 'exit')]);
    return output === '' ? undefined : JSON.parse(output);
  }

  test('removes a file that exceeds the file size limit', async () => {
    const { error, left } = await run(['prlimit', `--fsize=${2 ** 21}`]);
    expect({ error, left }).toEqual({ error: `cannot write ${path}: the file would become too large`, left: [] });
  });

  test('leaves no partial file when other processes fill the disk', needsRoot, async () => {
    const onSmallDisk = 'mount -t tmpfs -o size=2m none "$0" && exec "$@"';
    const { error, left } = await run(['unshare', '-m', 'sh', '-c', onSmallDisk, directory], {}, { claimed: 2 ** 20 });
    expect({ error, left }).toEqual({ error: `cannot write ${path}: no space left on device`, left: [] });
  });

  test('aborts when disk writes stall', async () => {
    const slowly = ['-f', '-qq', '-o', '/dev/null', '-e', 'trace=fsync', '-e', 'inject=fsync:delay_enter=2000000'];
    const { error, left } = await run(['strace', ...slowly], { writeTimeoutMs: 400 });
    expect({ error, left }).toEqual({
      error: `cannot write ${path}: the disk has accepted no data for 0.4s`,
      left: [],
    });
  });

  test('the next run cleans up after a killed one', async () => {
    const killed = join(directory, 'pid');
    const before = (sent: number) => sent > 2 ** 21 && process.kill(Number(readFileSync(killed, 'utf8')), 'SIGKILL');
    expect(await run(['sh', '-c', 'echo $$ > "$0" && exec "$@"', killed], {}, { before })).toBeUndefined();
    rmSync(killed);
    expect(listFiles()).toEqual([expect.stringMatching(/^\.backup\.db\.etcdoc-/)]);
    const foreign = join(directory, '.backup.db.etcdoc-0123456789ab-1-1-0a1b2c');
    writeFileSync(foreign, '');
    const notices: string[] = [];
    await save({}, { onWarning: (text) => notices.push(text) });
    expect(notices).toEqual([expect.stringContaining(`${foreign} was possibly left by a killed`)]);
    expect(listFiles().sort()).toEqual(['.backup.db.etcdoc-0123456789ab-1-1-0a1b2c', 'backup.db']);
  });
});
