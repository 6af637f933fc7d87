import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { recoveryStartMark } from '../../lab/faults/cause-tracker.ts';
import { runProgram } from '../../lab/program/program.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-rules-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Unpacks a recording and returns its path. The recording of an incident is cut where the recovery starts. */
const unpackRecording = (name: string): string => {
  const lines = gunzipSync(readFileSync(join(import.meta.dirname, `../fixtures/recordings/${name}.ndjson.gz`)))
    .toString()
    .split(/(?<=\n)/);
  const end = lines.findIndex((line) => line.includes(`"text":"${recoveryStartMark}"`));
  const file = join(directory, 'recording.ndjson');
  writeFileSync(file, lines.slice(0, end < 0 ? undefined : end).join(''));
  return file;
};
const checkRecording = async (rules: string, name: string) => {
  const { code, stdout } = await runProgram([
    'check',
    '-o',
    'json',
    '--rules',
    rules,
    '--replay',
    unpackRecording(name),
  ]);
  const report = JSON.parse(stdout) as {
    findings: { check: string; severity: string; source: string; text: string }[];
  };
  return { code, findings: report.findings };
};

describe('check --rules', () => {
  test('legacy reports a missing leader immediately', async () => {
    const { code, findings: reported } = await checkRecording('legacy', 'faults/lost-quorum');
    expect(code).toBe(1);
    expect(reported).toContainEqual(
      expect.objectContaining({ check: 'no-leader', severity: 'critical', source: 'Go etcdoc Leader Status' }),
    );
  });
  test('mixin waits as Prometheus would, and reports the duration', async () => {
    const { code, findings: reported } = await checkRecording('mixin', 'faults/lost-quorum');
    expect(code).toBe(0);
    const leader = reported.find(({ source }) => source === 'etcd mixin etcdNoLeader');
    expect(leader).toMatchObject({ severity: 'info', text: expect.stringContaining('of 1m00s') });
  });
  test('no rule set fires on a healthy cluster', async () => {
    for (const rules of ['mixin', 'platform9', 'legacy']) {
      expect(await checkRecording(rules, 'basics/healthy-3')).toEqual({ code: 0, findings: [] });
    }
    // The recorded release cannot safely upgrade to 3.6, which is reported as advice and not as a fault.
    expect(await checkRecording('etcdoc', 'basics/healthy-3')).toMatchObject({
      code: 0,
      findings: [
        { check: 'version-advisory', severity: 'info', text: expect.stringContaining('3.5.26') },
        { check: 'version-advisory', severity: 'info', text: expect.stringMatching(/^3\.5\.16 has \d+ known bugs\. /) },
      ],
    });
  });
  test('rejects an unknown rule set', async () => {
    const { code, stderr } = await runProgram(['check', '--rules', 'mixins']);
    expect([code, stderr]).toEqual([
      2,
      'etcdoc: --rules: unknown value mixins: did you mean mixin? (see etcdoc check --help)\n',
    ]);
  });
});
