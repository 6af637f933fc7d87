import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runProgram } from '../../../lab/program/program.ts';
import { runAsNobody } from '../../cli/as-nobody.ts';
import { setUpTwoEtcds } from './two-etcds.ts';

const etcds = setUpTwoEtcds();
const folder = mkdtempSync(join(tmpdir(), 'etcdoc-nobody-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const all = ['disk', 'fsync', 'logs', 'clients', 'backup', 'writers'];
const buildArgs = (endpoint: string, ...ids: readonly string[]) => [
  ...['diagnose', ...ids, '--yes', '-o', 'json'],
  ...['--host-root', '/', '--endpoints', endpoint],
];
type Result = { readonly id: string; readonly summary: string; readonly notes: readonly string[] };
const parseResultTexts = (stdout: string): ReadonlyMap<string, string> =>
  new Map(
    (JSON.parse(stdout) as { results: Result[] }).results.map(({ id, summary, notes }) => [
      id,
      [summary, ...notes].join('\n'),
    ]),
  );

test.each(['plain', 'apart'] as const)('every host diagnostic inspects the queried etcd: %s', async (which) => {
  const { [which]: asked, walDir, plain, apart } = etcds();
  const other = which === 'plain' ? apart : plain;
  const { stdout } = await runProgram(buildArgs(asked.member.clientUrl, ...all));
  const texts = parseResultTexts(stdout);
  const log = which === 'apart' ? walDir : asked.member.dataDir;
  expect(texts.get('disk')).toContain(log);
  // Both directories are on one disk here.
  expect(texts.get('fsync')).toContain(`fdatasync under ${asked.cluster.directory} takes`);
  expect(texts.get('writers')).toContain(`the WAL in ${log}`);
  for (const id of ['logs', 'clients']) expect(texts.get(id)).toContain(`Read: ${asked.member.logFile}: `);
  expect(texts.get('backup')).toContain(asked.member.dataDir);
  expect(stdout).not.toContain(other.cluster.directory);
});

test('reports missing permissions without falling back to the other etcd', async () => {
  const { plain, apart } = etcds();
  for (const { member, cluster } of [plain, apart]) {
    const other = member === plain.member ? apart : plain;
    const before = readdirSync(cluster.directory);
    const { stdout } = await runAsNobody(folder, buildArgs(member.clientUrl, ...all.slice(0, 5)));
    const texts = parseResultTexts(stdout);
    expect(texts.get('disk')).toMatch(/permission denied, run as root/);
    expect(texts.get('fsync')).toMatch(/run as root/);
    expect(texts.get('logs')).toMatch(/only root/);
    expect(stdout).not.toContain(other.cluster.directory);
    expect(readdirSync(cluster.directory)).toEqual(before);
  }
});

test('an exited etcd is not confused with the one still running', async () => {
  const { plain, apart } = etcds();
  await plain.cluster.stop();
  const { stdout } = await runProgram(buildArgs(plain.member.clientUrl, 'disk', 'fsync', 'logs'));
  for (const text of parseResultTexts(stdout).values())
    expect(text).toMatch(/^no local etcd is known to listen at .*: pass its directory with --data-dir$/);
  expect(stdout).not.toContain(apart.cluster.directory);
});
