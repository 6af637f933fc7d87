// @module-tag safety

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pickRefusedUrl } from '../../lab/fakes/hostile-tcp.ts';
import { type ProcessResult, runProgram } from '../../lab/program/program.ts';

// What users of etcdctl, kubectl and other command-line tools expect to work.

const buildReplayFlags = (name: string) => [
  '--replay',
  join(import.meta.dirname, `../fixtures/recordings/basics/${name}.ndjson.gz`),
];
const splitLines = ({ stdout }: ProcessResult) => stdout.trimEnd().split('\n');

test.each(['version', '-v'])('%s prints the version', async (word) => {
  expect(await runProgram([word])).toEqual(await runProgram(['--version']));
});

test.each([['-w', 'json'], ['--write-out', 'json'], ['--write-out=json']])('check %s prints JSON', async (...flag) => {
  const { code, stdout } = await runProgram(['check', ...buildReplayFlags('healthy-3'), ...flag]);
  expect([code, JSON.parse(stdout).verdict]).toEqual([0, 'healthy']);
});

describe('the check report', () => {
  const quorumLost = [...buildReplayFlags('quorum-lost-and-regained'), '--at', '2026-11-21T04:19:35Z'];

  test('has at most 12 lines for a healthy cluster, and more with -v', async () => {
    const lines = splitLines(await runProgram(['check', ...buildReplayFlags('healthy-3')]));
    expect(lines[0]).toMatch(/^HEALTHY/);
    expect(lines.length).toBeLessThanOrEqual(12);
    expect(splitLines(await runProgram(['check', '-v', ...buildReplayFlags('healthy-3')])).length).toBeGreaterThan(24);
  });

  test('fits one screen with --brief, also in a pipe', async () => {
    const brief = await runProgram(['check', '--brief', ...quorumLost]);
    const full = await runProgram(['check', '-v', ...quorumLost]);
    expect([brief.code, full.code]).toEqual([1, 1]);
    expect(splitLines(brief).length).toBeLessThanOrEqual(24);
    expect(splitLines(full).length).toBeGreaterThan(24);
    expect(brief.stdout).toMatch(/^MEMBER /m);
    expect(brief.stdout).toMatch(/^do +1\. Start etcd on cp-1 or cp-2 to restore quorum$/m);
    expect(splitLines(full)[0]).toBe(splitLines(brief)[0]);
  });
});

describe('help', () => {
  test.each([40, 80])('wraps at %i columns, except for commands to copy', async (columns) => {
    for (const args of [['--help'], ['top', '--help'], ['help', 'connection']]) {
      const lines = splitLines(await runProgram(args, { env: { COLUMNS: `${columns}` } }));
      expect(lines.length).toBeGreaterThan(20);
      expect(lines.filter((line) => line.length > columns && !/^ +(sudo )?etcdoc |^ +--cert /.test(line))).toEqual([]);
    }
  });

  test('starts with examples, and lists rare connection flags only under help connection', async () => {
    const { stdout } = await runProgram(['top', '--help']);
    expect(stdout).toMatch(/Examples:.*Options:.*--endpoints/s);
    expect(stdout).not.toContain('--discovery-srv');
    expect((await runProgram(['help', 'connection'])).stdout).toContain('--discovery-srv');
  });
});

// With this window, a run that does not stop early hits the test timeout.
const hourLong = ['--window', '1h'];

test('check stops early when every endpoint refuses', async () => {
  const { code, stdout } = await runProgram(['check', ...hourLong, '--endpoints', await pickRefusedUrl()]);
  expect(code).toBe(3);
  expect(stdout).toContain('refused');
});

describe('on a running member', () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-habits-'));
  let cluster: LabCluster;
  const run = (...args: string[]) => runProgram([...args, '--endpoints', cluster.endpoints.join()]);
  beforeAll(async () => {
    cluster = await startCluster({ members: 1 });
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(directory, { recursive: true });
  });

  test('--can-drain rejects an unknown member early', async () => {
    const { code, stderr } = await run('check', ...hourLong, '--can-drain', 'foo');
    expect(code).toBe(2);
    expect(stderr).toContain('unknown member foo');
  });

  test('--can-drain without a name asks about the member on this host', async () => {
    const { code, stdout } = await run('check', '--can-drain', '--window', '0.5');
    expect(code).toBe(1);
    expect(stdout).toMatch(new RegExp(`^${cluster.members[0]?.name} \\(leader\\): NO`));
  });

  test('--can-drain without a name does not guess on another host', async () => {
    const replay = ['--replay', 'test/fixtures/recordings/maintenance/patch-upgrade-laptop.ndjson.gz'];
    const { code, stderr } = await runProgram(['check', '--can-drain', ...replay]);
    expect(code).toBe(2);
    expect(stderr).toContain('no single member on this host');
  });

  test('snapshot save FILE saves, and so does snapshot FILE', async () => {
    for (const [name, ...words] of [['saved.db', 'save'], ['status']]) {
      const file = join(directory, name ?? '');
      expect((await run('snapshot', ...words, file)).code).toBe(0);
      expect((await runProgram(['inspect', file])).code).toBe(0);
    }
  });

  test('compact in a pipe asks for --yes', async () => {
    await cluster.members[0]?.api.put('a', 'x');
    expect(await run('compact')).toMatchObject({ code: 2, stderr: 'etcdoc: compact needs confirmation: add --yes\n' });
  });

  test('entries without a path reads the WAL of the local member', async () => {
    await cluster.members[0]?.api.put('/found/without/a/path', 'x');
    const env = { ETCDOC_ENDPOINTS: cluster.endpoints.join(), ETCDOC_HOST_ROOT: '/' };
    const { code, stdout } = await runProgram(['entries', '--prefix', '/found/'], { env });
    expect([code, stdout]).toEqual([0, expect.stringContaining('/found/without/a/path')]);
  });

  test('record compresses a file named .gz', async () => {
    const file = join(directory, 'short.ndjson.gz');
    expect((await run('record', file, '--duration', '2', '--interval', '0.5')).code).toBe(0);
    const lines = gunzipSync(readFileSync(file)).toString().trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line)).length).toBeGreaterThan(1);
    expect((await runProgram(['top', '-b', '--replay', file])).stdout).toContain('m1');
  });

  test('keys accepts the short resource names of kubectl', async () => {
    await cluster.members[0]?.api.put('/registry/configmaps/default/settings', 'x');
    await cluster.members[0]?.api.put('/registry/pods/default/web', 'x');
    expect((await run('keys', 'cm')).stdout).toBe('/registry/configmaps/default/settings\n');
  });
});
