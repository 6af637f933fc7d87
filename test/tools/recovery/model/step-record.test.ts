import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { createStage } from '../../../../src/tools/recovery/model/guide.ts';
import { requireFreeSpace, requireOwner } from '../../../../src/tools/recovery/model/steps/preconditions.ts';
import { putBackMember, toShellPaths } from '../../../../src/tools/recovery/model/steps/shell.ts';
import { renderStep, type StepRecord } from '../../../../src/tools/recovery/model/steps/step-record.ts';
import { formatGuideText } from '../../../../src/tools/recovery/report/rescue-guide.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdoc-steps-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Runs the block as it is displayed. */
function paste(record: Omit<StepRecord, 'effect' | 'undo'>) {
  const stages = [createStage('copy', '', [renderStep({ ...record, effect: '', undo: '' })])];
  const text = formatGuideText({ result: 'planned', headline: '', stages });
  const { status, stdout } = spawnSync('sh', { input: `${text.slice(text.indexOf('  ('))}echo $?`, encoding: 'utf8' });
  expect(status, 'the shell must survive').toBe(0);
  return stdout;
}

function encodeVarint(value: bigint): number[] {
  const low = Number(value & 127n);
  return value > 127n ? [low | 128, ...encodeVarint(value >> 7n)] : [low];
}

/** The start of a WAL file: a checksum record, then the metadata. */
function writeWal(directory: string, memberId: bigint, clusterId: bigint): void {
  mkdirSync(directory, { recursive: true });
  const metadata = [8, ...encodeVarint(memberId), 16, ...encodeVarint(clusterId)];
  writeFileSync(join(directory, '0-0.wal'), Buffer.from([...Array(34).fill(0), ...metadata, ...Array(64).fill(0)]));
}

test('a guard recognizes the data of a member or a cluster, under any path', async () => {
  const id = fc.bigInt({ min: 1n << 48n, max: (1n << 64n) - 1n }).map((value) => value ^ 0x5a3c96e1b7d2n);
  const ids = fc.uniqueArray(id, { minLength: 3, maxLength: 3, selector: (value) => value % (1n << 42n) });
  const property = fc.property(
    ids,
    fc.constantFrom('etcd', "it's $HOME"),
    ([member = 0n, cluster = 0n, other = 0n], name) => {
      const paths = { dataDir: join(root, name) };
      writeWal(join(paths.dataDir, 'member/wal'), member, cluster);
      const run = (value: bigint) =>
        paste({ paths, requires: [requireOwner(paths, [value.toString(16)], 'other data')], commands: ['echo ran'] });
      expect([member, cluster, other].map(run)).toEqual(['ran\n0\n', 'ran\n0\n', 'Not run: other data\n1\n']);
    },
  );
  await fc.assert(property, { numRuns: 8 });
});

test('no command runs if any guard fails', () => {
  const paths = { dataDir: root };
  const { data } = toShellPaths(paths);
  const requires = [requireFreeSpace(data, 1), requireFreeSpace(data, 2 ** 52)];
  expect(paste({ paths, requires, commands: [`touch ${data}/ran`] })).toMatch(/^Not run: it needs .* free\n1\n$/);
  expect(existsSync(join(root, 'ran'))).toBe(false);
});

test.each([undefined, 'separate wal'])('the old data returns with its own WAL (%s)', (walName) => {
  const base = mkdtempSync(join(root, 'back-'));
  const paths = { dataDir: join(base, 'data dir'), walDir: walName && join(base, walName) };
  const create = (suffix: string, clusterId: bigint) => {
    const member = join(paths.dataDir, `member${suffix}`);
    writeWal(paths.walDir ? paths.walDir + suffix : join(member, 'wal'), 1n, clusterId);
    mkdirSync(member, { recursive: true });
    writeFileSync(join(member, 'suffix'), suffix);
  };
  const [old, rebuilt] = [0x1111222233334444n, 0x5555666677778888n];
  for (const [suffix, id] of [
    ['.old-1', old],
    ['.old-2', old],
    ['.old-3', rebuilt],
    ['', rebuilt],
  ] as const)
    create(suffix, id);
  expect(paste({ paths, commands: putBackMember(paths, rebuilt.toString(16)) })).toBe('0\n');
  expect(readFileSync(join(paths.dataDir, 'member/suffix'), 'utf8')).toBe('.old-2');
  const requires = [requireOwner(paths, [old.toString(16)], 'other data')];
  expect(paste({ paths, requires, commands: ['true'] })).toBe('0\n');
  expect(readdirSync(paths.dataDir)).toHaveLength(4);
});
