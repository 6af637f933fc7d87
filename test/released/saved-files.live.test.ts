import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { locateOwnFiles } from '../../lab/contract/own-files.ts';
import { locateRecord, recordNames } from '../../lab/contract/records.ts';
import { runProgram } from '../../lab/program/program.ts';
import { readKeyspaceBaseline } from '../../src/cli/run/diagnose/read-baseline.ts';

const releases = recordNames.filter((name) => existsSync(locateOwnFiles(locateRecord(name)).bundle));

test('0.19.0 has a bundle and a baseline', () => expect(releases).toContain('0.19.0'));

test.each(releases)('the bundle of %s opens with every part and every sample', async (release) => {
  const { bundle } = locateOwnFiles(locateRecord(release));
  const { judgement, files } = JSON.parse((await runProgram(['inspect', bundle, '-o', 'json'])).stdout);
  expect(judgement).toMatchObject({ unread: [], skipped: [] });
  expect(files.map(({ kind }: { kind: string }) => kind).sort()).toEqual(['recording', 'report', 'server-log']);

  const unpack = (name: string) =>
    execFileSync('tar', ['-xzOf', bundle, '--wildcards', `*/${name}`], { encoding: 'utf8' });
  const replayed = JSON.parse((await runProgram(['check', '--replay', bundle, '-o', 'json'])).stdout);
  expect(replayed.from.samples).toBe(unpack('recording.ndjson').match(/^\{"sample"/gm)?.length);
  expect(replayed.cluster).toEqual(JSON.parse(unpack('etcdoc-check.json')).cluster);
});

test.each(releases)('the baseline of %s has every resource', async (release) => {
  const file = locateOwnFiles(locateRecord(release)).baseline;
  const { keys, resources } = JSON.parse(readFileSync(file, 'utf8')).results[0].data;
  const baseline = await readKeyspaceBaseline(file);
  if (baseline.kind !== 'counted') return expect.fail('it was read as a recording');
  expect(baseline.keys).toBe(keys);
  expect(
    [...baseline.resources].map(([resource, { count, size }]) => ({ resource, count, size: { bytes: size?.bytes } })),
  ).toEqual(
    resources.map(({ resource, count, size }: never) => ({ resource, count, size: { bytes: Object(size).bytes } })),
  );
});
