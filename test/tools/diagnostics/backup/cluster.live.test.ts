import { execFile } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { compressors, compressWith, createArchive } from '../../../../lab/files/file-formats.ts';
import { installPrograms } from '../../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../../lab/hosts/run-shell-line.ts';
import { runProgram } from '../../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../../lab/servers/binaries.ts';

describe.each(['3.4', '3.5'] as const)('snapshots of etcd %s', (version) => {
  let clusters: readonly LabCluster[] = [];
  /** A snapshot of each of the two clusters. */
  let snapshots: readonly string[];
  let backups: string;

  beforeAll(async () => {
    clusters = await Promise.all([startCluster({ version }), startCluster({ version })]);
    snapshots = await Promise.all(clusters.map((cluster) => saveSnapshot(cluster)));
    backups = join(clusters[0]?.directory ?? '', 'backups');
  });
  beforeEach(() => {
    rmSync(backups, { recursive: true, force: true });
    mkdirSync(backups);
  });
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

  async function saveSnapshot({ members: [member], directory }: LabCluster): Promise<string> {
    if (member === undefined) throw new Error('a cluster of one');
    for (let at = 0; at < 120; at += 1) await member.api.put(`/registry/pods/shop/web-${at}`, 'spec'.repeat(50));
    const path = join(directory, 'snapshot.db');
    const env = { ...process.env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: member.clientUrl };
    await promisify(execFile)((await resolveEtcdBinary(version)).etcdctl, ['snapshot', 'save', path], { env });
    return path;
  }

  /** Copies a cluster's snapshot to the backup directory and sets its age. */
  function put(name: string, { of = 0, ageHours = 1, damage = (_: string): void => undefined } = {}): void {
    const path = join(backups, name);
    copyFileSync(snapshots[of] ?? '', path);
    damage(path);
    const at = Date.now() / 1000 - ageHours * 3600;
    utimesSync(path, at, at);
  }

  const diagnose = async () => {
    const endpoint = clusters[0]?.endpoints[0] ?? '';
    const args = ['diagnose', 'backup', '--backups', backups, '--endpoints', endpoint, '--window', '0.5', '-o', 'json'];
    const { stdout, stderr, code } = await runProgram(args);
    expect(stderr).toBe('');
    return { code, ...JSON.parse(stdout).results[0] };
  };

  test('reports an intact snapshot and its contents', async () => {
    put('snapshot.db');
    const { code, verdict, data } = await diagnose();
    expect({ code, verdict }).toEqual({ code: 0, verdict: 'ok' });
    const [{ state, checksum, database }] = data.snapshots;
    expect({ state, checksum, keys: database.keys }).toEqual({ state: 'whole', checksum: 'right', keys: 120 });
    expect(database.members).toEqual([expect.objectContaining({ id: clusters[0]?.members[0]?.id })]);
  });

  test('rejects a truncated snapshot and one with a flipped bit', async () => {
    put('cut.db', { damage: (path) => truncateSync(path, 12_000) });
    put('changed.db', {
      damage: (path) => {
        const bytes = readFileSync(path);
        const at = bytes.indexOf('specspec');
        bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
        writeFileSync(path, bytes);
      },
    });
    expect(await diagnose()).toMatchObject({ code: 1, verdict: 'critical', summary: 'no snapshot is intact' });
    put('older.db', { ageHours: 5 });
    expect(await diagnose()).toMatchObject({
      code: 0,
      verdict: 'warning',
      summary: expect.stringMatching(/^the newest snapshot is damaged/),
    });
  });

  test('reads compressed snapshots', async () => {
    const bytes = readFileSync(snapshots[0] ?? '');
    writeFileSync(join(backups, 'etcd-snapshot-cp-1.zip'), createArchive('zip', { 'etcd-snapshot-cp-1': bytes }));
    writeFileSync(
      join(backups, 'k0s_backup.tar.gz'),
      gzipSync(createArchive('tar', { 'k0s.yaml': Buffer.from('a'), 'etcd.db': bytes })),
    );
    writeFileSync(join(backups, 'snapshot.db.gz'), gzipSync(bytes));
    writeFileSync(join(backups, 'cut.db.gz'), gzipSync(bytes).subarray(0, 400));
    const { data } = await diagnose();
    const states = data.snapshots.map(({ path, state }: { path: string; state: string }) => [basename(path), state]);
    expect(Object.fromEntries(states)).toEqual({
      'etcd-snapshot-cp-1.zip': 'whole',
      'k0s_backup.tar.gz': 'whole',
      'snapshot.db.gz': 'whole',
      'cut.db.gz': 'damaged',
    });
  });

  test('a compressed snapshot gives the same result as the plain file', async () => {
    const bytes = readFileSync(snapshots[0] ?? '');
    const file = join(backups, 'monday');
    const read = async (content: Buffer) => {
      writeFileSync(file, content);
      const endpoint = clusters[0]?.endpoints[0] ?? '';
      const [inspected, keys, object] = await Promise.all([
        runProgram(['inspect', file]),
        runProgram(['keys', '--long', '--file', file]),
        runProgram(['diagnose', 'object', '/registry/pods/shop/web-7', '--file', file, '--endpoints', endpoint]),
      ]);
      expect([inspected.code, keys.code, object.code]).toEqual([0, 0, 0]);
      return [inspected.stdout.replace(/^(?:packed|read) .*\n/gm, ''), keys.stdout, object.stdout];
    };
    const plain = await read(bytes);
    for (const program of compressors) expect(await read(compressWith(program, bytes))).toEqual(plain);
    expect(await read(createArchive('zip', { 'backup/monday': bytes, 'etc/monday.rkestate': '{}' }))).toEqual(plain);
    expect(await read(gzipSync(createArchive('tar', { monday: bytes })))).toEqual(plain);
  });

  test('reports an old snapshot and one from another cluster', async () => {
    put('old.db', { ageHours: 50 });
    expect(await diagnose()).toMatchObject({ verdict: 'warning', summary: 'the newest intact snapshot is 2d02h old' });
    put('other.db', { of: 1 });
    expect((await diagnose()).summary).toMatch(/ is from another cluster$/);
  });

  test('the suggested snapshot command works as printed', async () => {
    const { code, notes } = await diagnose();
    expect(code).toBe(1);
    const step = notes.find((note: string) => note.startsWith(`Take one now, and move it to ${backups} `)) ?? '';
    const PATH = await installPrograms(clusters[0]?.directory ?? '', version);
    const line = `cd ${backups}; ${step.replace(/^.*?: /, '')}`;
    expect(await runShellLine(line, { PATH })).toMatchObject({ code: 0 });
    expect(existsSync(join(backups, 'backup.db'))).toBe(true);
    const after = await diagnose();
    expect([after.verdict, after.notes.join().includes('Take one now')]).toEqual(['ok', false]);
  });
});
