import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { encodeProtobufObject } from '../../../lab/clients/kubernetes-object.ts';
import { encodeMessage, type Field } from '../../../lab/clients/protobuf.ts';
import { encodeBytesField } from '../../../lab/files/protobuf-fields.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { makeDataDirectory, makePutEntries } from '../../tools/inspect/data-directory.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-lists-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = (...args: string[]) => runProgram(args, { cwd: folder });
makeDataDirectory(join(folder, 'cp-1'), { applied: 200 });

/** The entries that are found in a log of these requests, all of them committed. */
async function findEntries(name: string, requests: readonly Uint8Array[], ...args: string[]) {
  const records = requests.map((data, at) => ({ entry: at + 1, data: Buffer.from(data) }));
  makeDataDirectory(join(folder, name), { files: [[...records, { committed: records.length }]] });
  const { stdout, stderr } = await run('entries', name, '-o', 'json', ...args);
  return {
    entries: stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line)),
    notes: stderr.replace(/\s+/g, ' '),
  };
}

const encodeFields = (...fields: Field[]) => encodeMessage(fields);
const encodeDelete = (key: string) => encodeFields([5, encodeFields([1, key])]);

test('hides entries that a new leader overwrote and marks those it still could', async () => {
  const replaced = { entry: 3, data: encodeBytesField(5, encodeBytesField(1, Buffer.from('/never'))) };
  const files = [
    [...makePutEntries(1, 2), replaced, { committed: 2 }, ...makePutEntries(3, 4, 2), { committed: 3, term: 2 }],
  ];
  makeDataDirectory(join(folder, 'elected'), { files });
  const { stdout } = await run('entries', 'elected', '--from-index', '3');
  expect(stdout).toMatch(/^TIME.*\n- +- +3 put .*web-0\n- +- +4 put .*web-1 \(not yet known to be committed\)\n$/);
});

test('a lock that another client failed to acquire can still expire with its original lease', async () => {
  const take = (lease: number) =>
    encodeFields([
      6,
      encodeFields([1, encodeFields([3, '/lock'])], [2, encodeFields([2, encodeFields([1, '/lock'], [3, lease])])]),
    ]);
  const revoke = (lease: number) => encodeFields([9, encodeFields([1, lease])]);
  const { entries: ends, notes } = await findEntries(
    'lock',
    [take(1), take(2), revoke(1)],
    '--key',
    '/lock',
    '--kind',
    'delete',
  );
  expect(ends).toMatchObject([{ index: 3, writes: [{ key: '/lock', lease: '0000000000000001', branch: 'then' }] }]);
  expect(notes).toContain('Revoked leases that are older than the WAL: 1.');
});

test("takes the time from the scheduler's lease, not from a future-dated object", async () => {
  const put = (key: string, value: Uint8Array) => encodeFields([4, encodeFields([1, key], [2, value])]);
  const renewed = (seconds: number) =>
    put(
      '/registry/leases/kube-system/kube-scheduler',
      encodeProtobufObject({ kind: 'Lease', name: 'a', spec: encodeFields([4, encodeFields([1, seconds])]) }),
    );
  const future = encodeProtobufObject({ kind: 'Pod', name: 'a', managers: [{ name: 'b', seconds: 4_000_000_000 }] });
  const requests = [
    renewed(1_700_000_000),
    put('/registry/pods/a/a', future),
    encodeDelete('/a'),
    renewed(1_700_000_002),
  ];
  expect((await findEntries('times', requests, '--key', '/a')).entries).toMatchObject([
    { earliest: '2023-11-14T22:13:20.000Z', latest: '2023-11-14T22:13:23.000Z' },
  ]);
});

test('lists what is readable in damaged files and marks it incomplete', async () => {
  const path = makeDataDirectory(join(folder, 'damaged'), { applied: 200 });
  const change = (file: string, how: (bytes: Buffer) => Buffer) =>
    writeFileSync(join(path, file), how(readFileSync(join(path, file))));
  change('member/wal/0000000000000000-0000000000000000.wal', (bytes) =>
    bytes.fill('#', bytes.indexOf('web-3'), bytes.indexOf('web-3') + 1),
  );
  change('member/snap/db', (bytes) => {
    const page = Math.floor(bytes.indexOf('web-100') / 4096) * 4096;
    return bytes.fill(0, page, page + 4096);
  });
  const [keys, log] = [await run('keys', '--file', 'damaged', '-o', 'json'), await run('entries', 'damaged')];
  expect([keys.code, log.code]).toEqual([3, 3]);
  expect(JSON.parse(keys.stdout)).toMatchObject({ count: 192, problem: expect.stringContaining('is damaged') });
  expect(log.stdout.match(/ put /g)).toHaveLength(19);
  expect(log.stderr).toContain('etcdoc: entries can be missing, because damaged is damaged');
});

test.each([
  ['get /registry --prefix --keys-only', 'unknown command get: use etcdoc keys PREFIX to list'],
  ['put a b', 'unknown command put: etcdoc does not change data or permissions, use etcdctl put'],
  ['keys /registry --keys-only', 'remove it, etcdoc keys PREFIX prints only names'],
  ['keys --sort total', '--sort total: a running etcd does not report that: take a snapshot'],
  ['keys --file nothing', '--file: cannot read nothing: no such file'],
  ['keys --file .', '--file: there is no database in .'],
  ['keys --file cp-1 --bucket membrs -o json', '--bucket: bucket membrs does not exist: did you mean members?'],
  ['keys --file cp-1 --sort size --after /a', '--after: /a is not in this list'],
  ['entries nothing', 'entries: there is no WAL in nothing'],
  ['entries cp-1 --kind delte', '--kind: unknown value delte: did you mean delete?'],
  ['entries cp-1 --from 14:02', '--from: this WAL has no times'],
])('rejects %s with a one-line error', async (line, text) => {
  const { code, stdout, stderr } = await run(...line.split(' '));
  expect([code, stdout, stderr.split('\n').length]).toEqual([2, '', 2]);
  expect(stderr).toContain(text);
});
