import { readFileSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compressWith, createArchive } from '../../../lab/files/file-formats.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { asSince } from '../../../src/cli/options/parsers.ts';
import { createTailWindow } from '../../../src/logs/tail-window.ts';
import { clientsDiagnostic } from '../../../src/tools/diagnostics/clients.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';
import { diagnoseLogs, makeRoutineLine, makeSlowFsyncLine, makeTempDirectory, toLogTime } from './log-files.ts';

const snapshot = readFileSync(new URL('../../fixtures/files/07-snapshot.db.gz', import.meta.url));
const picture = Buffer.from('\x89PNG\r\n\x1a\n\0\0', 'latin1');
const run = async (...files: readonly string[]) =>
  (await runToCompletion(logsDiagnostic, { ...makeFakeContext(makeHealthyView()), log: { files } })).result;

describe('a bundle', () => {
  const files = {
    'pods/kube-system_etcd-cp-1_0a/etcd/0.log': makeSlowFsyncLine(9),
    'pods/kube-system_etcd-cp-1_0a/etcd/0.log.20250304-100000.gz': compressWith('gzip', makeSlowFsyncLine(1)),
    'pods/shop_api-1_0b/api/0.log': `{"level":"error","ts":"${toLogTime(3)}","caller":"shop/a.go:1","msg":"no"}\npanic: no\n`,
    'snapshot.db.gz': snapshot,
    'screen.png': picture,
  };

  test.each([
    ['a directory', files],
    ['a tar', { 'etcd.tgz': compressWith('gzip', createArchive('tar', files)) }],
    ['a zip', { 'etcd.zip': createArchive('zip', files) }],
  ])('as %s yields the etcd lines and skips the rest', async (_, bundle) => {
    const { summary, notes } = await diagnoseLogs(bundle);
    expect(summary).toBe('slow fdatasync 2 times, longest 2 s');
    expect(notes.slice(-3)).toEqual([
      expect.stringMatching(/^Read: pods\/kube-system_etcd.*0\.log\.20250304-100000\.gz.*: 2 lines from etcd/),
      'Skipped: 3 files without etcd log lines.',
      expect.stringMatching(/^Nothing shows that etcd wrote pods\/shop_api-1_0b\/api\/0\.log/),
    ]);
  });

  test('with an unreadable file is not reported as problem-free', async () => {
    const { verdict, notes } = await diagnoseLogs({ 'etcd.log': makeRoutineLine(0), 'system.journal': 'LPKSHHRH\0\0' });
    expect(verdict).toBe('unknown');
    expect(notes[0]).toMatch(/^system\.journal: it is a systemd journal file: .*journalctl --file /);
  });

  test("includes etcd's final output, regardless of file name", async () => {
    const files = {
      'm1.log': makeRoutineLine(0),
      'm2.log': 'flag provided but not defined: -x\nUsage:\n\n  etcd [flags]\n',
    };
    expect((await diagnoseLogs(files)).summary).toMatch(/^unknown flag --x: etcd exited once on m2\.log; /);
  });

  test('reads each file once, even through multiple links', async () => {
    const directory = makeTempDirectory({ 'a.log': makeSlowFsyncLine(0) });
    symlinkSync('a.log', join(directory, 'b.log'));
    symlinkSync('.', join(directory, 'again'));
    expect((await run(directory, join(directory, 'a.log')))?.summary).toMatch(/^slow fdatasync once/);
  });
});

test.each([
  [snapshot, 'a is not a log: it is a database or a snapshot: etcdoc inspect a'],
  [
    readFileSync(new URL('../../fixtures/recordings/basics/slow-disk-and-power-off.ndjson.gz', import.meta.url)),
    'a is not a log: it is a recording: etcdoc top --replay a',
  ],
  [picture, 'a is not a log: it is an image'],
  [Buffer.from([1, 0, 2, 3, 0, 0]), 'a is not a log: it is not a text file'],
])('identifies a file that is not a log: %#', async (a, summary) => {
  expect(await diagnoseLogs({ a })).toMatchObject({ verdict: 'unknown', summary, notes: [] });
});

describe.each([logsDiagnostic, clientsDiagnostic])('$id does not treat a lack of findings as healthy', (diagnostic) => {
  const cut = `${makeSlowFsyncLine(1).slice(0, 50)}\n`;

  test('if some lines could not be parsed', async () => {
    const { verdict, notes, data } = await diagnoseLogs(
      makeRoutineLine(0) + cut + makeRoutineLine(2) + cut + makeRoutineLine(3),
      {},
      diagnostic,
    );
    expect(verdict).toBe('unknown');
    expect(notes[0]).toMatch(/^Not counted: 2 lines from etcd, starting at line 2 of a\.log, truncated: /);
    expect(data).toMatchObject({
      isComplete: false,
      unreadLines: [{ why: 'cut', count: 2, file: 'a.log', firstLine: 2 }],
    });
  });

  test('if a file is truncated', async () => {
    const files = { 'a.gz': compressWith('gzip', makeRoutineLine(0).repeat(9)).subarray(0, -4) };
    expect(await diagnoseLogs(files, {}, diagnostic)).toMatchObject({
      verdict: 'unknown',
      data: { notRead: [expect.stringMatching(/^a\.gz: its gzip data is truncated, or/)] },
    });
  });

  test('and makes no claim about a cluster that the file may not belong to', async () => {
    const { verdict, notes } = await diagnoseLogs(makeRoutineLine(0), {}, diagnostic);
    expect({ verdict, now: notes.filter((note) => note.startsWith('Now')) }).toEqual({ verdict: 'ok', now: [] });
  });
});

test('a partial last line is harmless only while the file is being written', async () => {
  const file = join(makeTempDirectory({ 'a.log': makeRoutineLine(0) + makeSlowFsyncLine(1).slice(0, 50) }), 'a.log');
  expect((await run(file))?.verdict).toBe('ok');
  utimesSync(file, 1e9, 1e9);
  expect((await run(file))?.verdict).toBe('unknown');
});

describe('--since', () => {
  const log = makeSlowFsyncLine(0) + makeSlowFsyncLine(7000) + makeRoutineLine(9000);

  test('counts back from the end of all named files', async () => {
    const { data, notes } = await diagnoseLogs(
      { 'a.log': makeSlowFsyncLine(0), 'b.log': log },
      { since: { seconds: 3600 } },
    );
    expect(data).toMatchObject({ lines: 2, since: toLogTime(5400) });
    expect(notes).toContain(
      '--since counts back from the end of the log, 2025-03-04 12:30: 2 older lines are ignored.',
    );
  });

  test('reports when all lines are older than the cutoff', async () => {
    expect(await diagnoseLogs(log, { since: { at: Date.parse(toLogTime(9001)) } })).toMatchObject({
      verdict: 'unknown',
      notes: expect.arrayContaining([expect.stringContaining('All 3 lines from etcd are older than that (')]),
    });
  });

  test('is exact even if the range has more lines than fit in memory', async () => {
    const long = Array.from({ length: 100_000 }, (_, index) => makeSlowFsyncLine(index)).join('');
    expect((await diagnoseLogs(long, { since: { seconds: 95_000 } })).data).toMatchObject({ lines: 95_001 });
  });

  test('loses no piped lines in any order, and reports where counting began', async () => {
    const large = 'x'.repeat(3_000_000);
    const isWindowCorrect = (times: readonly number[], span: number) => {
      const taken: number[] = [];
      let dropped = 0;
      const part = createTailWindow<[number, string]>(
        span,
        false,
        ([one]) => taken.push(one),
        () => (dropped += 1),
      );
      for (const one of times) part.add([one, large], one);
      const { since: from } = part.finish();
      const isWanted = (one: number) => one >= Math.max(...times) - span;
      expect(taken.filter(isWanted).toSorted()).toEqual(times.filter(isWanted).toSorted());
      expect([taken.length + dropped, taken.filter((one) => one < from)]).toEqual([times.length, []]);
    };
    await fc.assert(fc.property(fc.array(fc.nat(99), { minLength: 7 }), fc.nat(99), isWindowCorrect), { numRuns: 10 });
  });

  test.each([
    ['90', { seconds: 90 }],
    ['7d', { seconds: 604_800 }],
    ['-1d12h', { seconds: 129_600 }],
    ['30d', { seconds: 2_592_000 }],
    ['2026-12-01', { at: Date.UTC(2026, 11, 1) }],
    ['2026-12-01 10:05', { at: Date.UTC(2026, 11, 1, 10, 5) }],
    ['2026-12-01T10:05:07.5+0530', { at: Date.UTC(2026, 11, 1, 4, 35, 7, 500) }],
    ['@1795234404', { at: 1_795_234_404_000 }],
  ])('accepts %s', (text, meant) => expect(asSince('--since')(text)).toEqual(meant));

  test.each(['', '0', '-5', 'yesterday', '2026-02-30', '2026-13-01', '2026-12-01T25:00'])('rejects "%s"', (text) =>
    expect(() => asSince('--since')(text)).toThrow(/^--since: /),
  );

  test('accepts any timestamp as printed', async () => {
    const date = fc.date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true });
    await fc.assert(
      fc.property(date, (one) => void expect(asSince('')(one.toISOString())).toEqual({ at: one.getTime() })),
    );
  });
});
