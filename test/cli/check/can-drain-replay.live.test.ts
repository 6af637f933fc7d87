// @module-tag safety

import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { runProgram } from '../../../lab/program/program.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { checkReportShape } from '../../report/check-shape.ts';

const root = join(import.meta.dirname, '../../..');
const demo = join(root, 'test/fixtures/recordings/basics/slow-disk-and-power-off.ndjson.gz');
const quorumLostRecording = join(root, 'test/fixtures/recordings/basics/quorum-lost-and-regained.ndjson.gz');

/** Offsets into the demo, in seconds: the cluster is healthy, and a member is down. */
const [healthySecond, memberDownSecond] = [150, 172];
let startMs = 0;

beforeAll(async () => {
  for await (const sample of readSamples(demo)) {
    startMs = sample.at;
    break;
  }
});

const runCanDrain = (name: string, seconds: number, ...more: readonly string[]) =>
  runProgram([
    'check',
    '--replay',
    demo,
    '--at',
    new Date(startMs + seconds * 1000).toISOString(),
    '--can-drain',
    name,
    ...more,
  ]);

describe('check --can-drain', () => {
  test('allows a follower, and allows "all" when the leader only needs to transfer leadership', async () => {
    expect(await runCanDrain('all', healthySecond)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^YES: any one member is safe to take down\./),
    });
    const { code, stdout } = await runCanDrain('all', healthySecond, '-v');
    expect(code).toBe(0);
    expect(stdout.match(/: YES, /g)).toHaveLength(2);
    expect(stdout).toMatch(/\(leader\): it is the leader/);
    expect(stdout).not.toContain('NOT YET');
    const follower = /^(\S+): YES/m.exec(stdout)?.[1] ?? '';
    expect(await runCanDrain(follower, healthySecond)).toMatchObject({
      code: 0,
      stdout: expect.not.stringContaining('any one member'),
    });
    const leader = /^(\S+) \(leader\)/m.exec(stdout)?.[1] ?? '';
    expect((await runCanDrain(leader, healthySecond)).code).toBe(1);
  });

  test('refuses while another member is unresponsive', async () => {
    const { code, stdout } = await runCanDrain('all', memberDownSecond);
    expect(code).toBe(1);
    expect(stdout).not.toContain('Safe to');
    expect(stdout).toMatch(/: NO, 1 healthy voter of 3 would remain, 2 needed: \S+ is unreachable/);
  });

  test('--ignore does not accept the loss of quorum', async () => {
    const { code, stdout } = await runCanDrain('all', memberDownSecond, '--ignore', 'latency,files', '--ignore=unit');
    expect([code, stdout.includes('--ignore')]).toEqual([1, false]);
    expect(await runCanDrain('all', memberDownSecond, '--ignore', 'voters')).toMatchObject({ code: 2 });
  });

  test('lists the member names for an unknown name', async () => {
    const { code, stdout, stderr } = await runCanDrain('cp-9', healthySecond);
    expect({ code, stdout, stderr }).toEqual({
      code: 2,
      stdout: '',
      stderr: 'etcdoc: --can-drain: unknown member cp-9; the members are cp-1, cp-2, cp-3\n',
    });
  });

  test('has machine-readable output', async () => {
    const { code, stdout } = await runCanDrain('cp-1', healthySecond, '-o', 'json');
    const report = JSON.parse(stdout);
    expect(checkReportShape(report)).toEqual([]);
    expect(report).toMatchObject({
      exitCode: code,
      maintenance: [{ name: 'cp-1' }],
      from: { recorded: true, asked: [demo], rules: 'etcdoc' },
    });
  });

  test('reports unknown with a reason and a next step when nothing responds', async () => {
    const { code, stdout } = await runProgram([
      'check',
      '--can-drain',
      'a',
      '--endpoints',
      'http://127.0.0.1:1',
      '-w',
      '0.5',
    ]);
    expect(code).toBe(3);
    expect(stdout.replaceAll(/\n +/g, ' ')).toMatch(
      /^UNKNOWN: no member was found\. The endpoint is unreachable, .*\n? *first: \S/,
    );
    expect(Math.max(...stdout.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(80);
  });
});

test('check prints the cause first', async () => {
  const { stdout } = await runProgram([
    'check',
    '-v',
    '--replay',
    quorumLostRecording,
    '--at',
    new Date((await readLostRecordingStart()) + 12_000).toISOString(),
  ]);
  expect(stdout.indexOf('[quorum-lost]')).toBeGreaterThan(0);
  expect(stdout.indexOf('CAUSES')).toBeLessThan(stdout.indexOf('FINDINGS'));
});

async function readLostRecordingStart(): Promise<number> {
  for await (const sample of readSamples(quorumLostRecording)) return sample.at;
  throw new Error('an empty recording');
}
