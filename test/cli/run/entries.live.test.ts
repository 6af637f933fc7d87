import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeProtobufObject } from '../../../lab/clients/kubernetes-object.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { resolveProgramCommand, runProgram } from '../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';

let cluster: LabCluster;
let member: LabMember;

/** Runs etcdctl as the etcd user root, and returns its output. */
async function etcdctl(args: readonly string[], input = ''): Promise<string> {
  const words = ['--endpoints', member.clientUrl, '--user', 'root:root-password', '--command-timeout', '30s', ...args];
  const running = promisify(execFile)((await resolveEtcdBinary('3.4')).etcdctl, words);
  running.child.stdin?.end(input);
  return (await running).stdout;
}

const runEntries = (...args: string[]) => runProgram(['entries', member.dataDir, ...args]);
/** Returns each line from the KIND column on, with whitespace collapsed. */
const extractEntryColumns = (text: string) =>
  text
    .split('\n')
    .slice(1, -1)
    .map((line) =>
      line
        .slice(38)
        .replace(/ +\d+B +/, ' ')
        .replace(/ +/g, ' '),
    );
const grant = async () => (await member.api.leaseGrant(600)).toString(16).padStart(16, '0');

const encodeChangedObject = (time: string, writer = 'kubelet') =>
  encodeProtobufObject({
    kind: 'Pod',
    name: 'web',
    managers: [{ name: writer, seconds: Date.parse(`2025-03-04T${time}Z`) / 1000 }],
  });

beforeAll(async () => {
  cluster = await startCluster({ auth: { password: 'root-password' }, snapshotCount: 10 });
  member = cluster.members[0] as LabMember;
  const { api } = member;
  await api.put('/registry/pods/shop/web-1', encodeChangedObject('14:00:00', 'kubectl-edit'));
  await api.delete('/registry/pods/shop/web-0');
  await api.put('/registry/pods/shop/web-2', encodeChangedObject('14:00:30'));
  await api.put('/registry/pods/shop/web-2', encodeChangedObject('14:02:10'));
  await api.delete('/registry/pods/shop/web-1');
  await api.put('/registry/pods/shop/web-2', encodeChangedObject('14:02:12'));
  await api.put('/registry/secrets/shop/token', 'hidden');
});
afterAll(() => cluster?.stop());

test('finds who deleted a key at a given time', async () => {
  const { stdout, stderr, code } = await runEntries(
    '--prefix',
    'pods/shop',
    '--kind',
    'delete',
    '--from',
    '14:02',
    '--to',
    '14:03',
  );
  expect(code).toBe(0);
  expect(stdout).toMatch(/^TIME.*\n2025-03-04 14:02:10 +3s +\d+ delete +\d+B root +\/registry\/pods\/shop\/web-1\n$/);
  const notes = stderr.replace(/\s+/g, ' ');
  expect(notes).toContain('from about 2025-03-04 14:00:00 to 2025-03-04 14:02:12 UTC');
  expect(notes).toContain('The WAL has no timestamps');
  expect(notes).toContain('A delete has no field manager');
});

test('filters entries by writer and index, and omits values and passwords', async () => {
  expect(extractEntryColumns((await runEntries('--writer', 'kubectl-edit')).stdout)).toEqual([
    'put kubectl-edit /registry/pods/shop/web-1',
  ]);
  const { stdout } = await runEntries('-o', 'json');
  expect(stdout).not.toMatch(/hidden|root-password/);
  const indexes = (text: string) =>
    text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).index as number);
  expect(indexes(stdout)).toEqual(indexes(stdout).map((_, at) => at + 1));
  expect(indexes((await runEntries('--from-index', '3', '--to-index', '4', '-o', 'json')).stdout)).toEqual([3, 4]);
  expect(indexes((await runEntries('--from-snapshot', '--limit', '1', '-o', 'json')).stdout)).toEqual([12]);
});

test('finds a key in a range, a failed transaction and a lease expiry', async () => {
  const [left, ended] = [await grant(), await grant()];
  await member.api.deleteRange('/locks/');
  await member.api.deleteRange('/locks/b');
  await etcdctl(['txn'], 'value("/other") = "x"\n\n\ndel /locks/a\n\n');
  await etcdctl(['put', '/locks/a', 'x', '--lease', left]);
  await etcdctl(['put', '/locks/a', 'x', '--lease', ended]);
  await etcdctl(['put', '/locks/a', 'y', '--ignore-lease']);
  for (const lease of [left, ended]) await etcdctl(['lease', 'revoke', lease]);
  await member.api.put('/commits', 'the entry before');
  const { stdout } = await runEntries('--key', '/locks/a', '--kind', 'delete');
  expect(extractEntryColumns(stdout.replace(' (not yet known to be committed)', ''))).toEqual([
    'delete root all keys with the prefix /locks/',
    'delete? root /locks/a (if the comparison failed)',
    `delete root /locks/a (lease ${ended} expired or was revoked)`,
  ]);
});

test('--follow reports the end of a lease granted before it started', async () => {
  const lease = await grant();
  await etcdctl(['put', '/followed/a', 'x', '--lease', lease]);
  let printed = '';
  const stop = new AbortController();
  const onStdout = (text: string) => {
    printed = text;
  };
  const args = ['entries', member.dataDir, '--follow', '--prefix', '/followed/'];
  const followed = runProgram(args, { onStdout, signal: stop.signal });
  try {
    await eventually(async () => (await member.api.put('/followed/b', 'x')) && printed.includes('/followed/b'));
    await member.api.put('/elsewhere', 'x');
    await etcdctl(['lease', 'revoke', lease]);
    await eventually(() => printed.includes(`/followed/a (lease ${lease} expired or was revoked)`));
  } finally {
    stop.abort();
    await followed;
  }
  expect(printed).not.toMatch(/elsewhere|put .*\/a\n/);
});

test('--follow with a start point prints past and new entries once each', async () => {
  const last = Number((await member.api.status()).raftIndex);
  const span = ['--from-index', `${last - 5}`, '--to-index', `${last + 40}`];
  const followed = runEntries('--follow', ...span, '-o', 'json');
  for (let at = 0; at < 40; at += 1) await member.api.put('/counted', `${at}`);
  const indexes = (await followed).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).index);
  expect(indexes).toEqual(Array.from({ length: 46 }, (_, at) => last - 5 + at));
});

test('--show-value prints the exact bytes, but nothing that could be a Secret', async () => {
  const secret = { kind: 'Secret', data: { password: 'hidden' } };
  const binary = Buffer.from([0, 255, 10, 27]);
  const from = `${(await member.api.status()).raftIndex + 1n}`;
  await member.api.putAll([
    ['/v/binary', binary],
    ['/v/empty', ''],
    ['/v/secrets/a', 'hidden'],
    ['/v/protobuf', encodeProtobufObject({ kind: 'Secret', name: 'a' })],
    ['/v/embedded', JSON.stringify({ kind: 'ConfigMap', data: { manifest: JSON.stringify(secret) } })],
    ['/v/yaml', 'kind: Secret\ndata: {password: hidden}'],
    ['/v/encrypted', 'k8s:enc:aescbc:v1:key1:hidden'],
    ['/registry/configmaps/a/damaged', binary],
  ]);
  const { stdout } = await runEntries('--from-index', from, '--kind', 'transaction', '-o', 'json', '--show-value');
  const writes: { value?: string; valueNotShown?: string }[] = JSON.parse(stdout).writes;
  expect(writes.flatMap(({ value }) => value ?? [])).toEqual([binary.toString('base64'), '']);
  expect(writes.filter(({ valueNotShown }) => valueNotShown)).toHaveLength(6);
  expect(stdout).not.toContain('rawValue');
  expect((await runEntries('-o', 'json')).stdout).not.toMatch(/"(value|rawValue)"/);
  expect(await runEntries('--show-value')).toMatchObject({ code: 2, stderr: expect.stringContaining('add -o json') });
});

test('the documented examples of --show-value work', async () => {
  await member.api.put('/app/a', 'xyz');
  const examples =
    readFileSync('docs/reference/data.md', 'utf8').match(/^etcdoc entries .* --show-value \|\n.*/gm) ?? [];
  const program = `etcdoc() { ${(await resolveProgramCommand()).join(' ')} "$@"; }`;
  const script = [program, ...examples].join('\n').replaceAll('/var/lib/etcd', member.dataDir);
  const { stdout } = await runShellLine(script, { PATH: process.env.PATH ?? '' });
  expect(stdout).toMatch(/x +y +z.*kind: Pod.*manager: kubectl-edit/s);
});
