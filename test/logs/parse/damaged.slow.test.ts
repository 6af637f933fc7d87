import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { maxLogLineChars } from '../../../src/logs/parse/line-meta.ts';
import { createEntryReader, readLogEntries } from '../../../src/logs/parse/read-entries.ts';
import { measureCpuSeconds } from '../../cpu-time.ts';
import {
  capnslogLine,
  capnslogMessage,
  lineTimeIso,
  parseEntries,
  parseEtcdLines,
  parseLogText,
  slowFsyncLine,
  summarizeEntries,
} from './entries.ts';

const apply = `{"level":"warn","ts":"${lineTimeIso}","caller":"txn/util.go:93","msg":"apply request took too long","took":"150ms","request":"put:<key:\\"/a b\\" > {x} ","detail":{"read_only":true},"size":12345}`;
const prefixes = fc.constantFrom(
  '',
  'Dec 22 07:19:19 cp-1 etcd[8]: ',
  `${lineTimeIso} stderr F `,
  '[pod/etcd-cp-1/etcd] ',
);
const runs = { numRuns: 600 };

describe('lines that a terminal has wrapped', () => {
  const wrap = (line: string, width: number) => line.match(new RegExp(`.{1,${width}}`, 'g')) ?? [];

  test('are joined at any width', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 40, max: 220 }), prefixes, (width, prefix) => {
        const lines = [apply, capnslogLine, slowFsyncLine, capnslogLine, apply].map((line) => prefix + line);
        expect(parseEntries(...lines.flatMap((line) => wrap(line, width)))).toEqual(parseEntries(...lines));
      }),
      runs,
    );
  });

  test('regain a space lost in copying', () => {
    const rows = [apply, apply].flatMap((line) => wrap(line, apply.indexOf(' request') + 1));
    expect(parseEtcdLines(...rows.map((row) => row.trimEnd()))).toEqual(parseEtcdLines(apply, apply));
  });

  test("are not joined with another program's line", () =>
    expect(summarizeEntries(parseEntries(capnslogLine, 'backup: no space left on device'))).toEqual([
      `warning: ${capnslogMessage}`,
    ]));
});

describe('a truncated line', () => {
  const marks = fc.constantFrom('>', '...', '…', '$');

  test('is kept, without partial values', async () => {
    const [whole] = parseEtcdLines(apply);
    await fc.assert(
      fc.property(
        fc.integer({ min: 9, max: apply.length - 1 }),
        fc.oneof(marks, fc.constant('')),
        prefixes,
        (length, mark, prefix) => {
          const cut = prefix + apply.slice(0, length) + mark;
          const entries = parseEntries(cut, cut, prefix + slowFsyncLine);
          expect(entries).toHaveLength(3);
          const [first] = entries;
          if (length < apply.indexOf(',"took"')) expect(first).toMatchObject({ kind: 'unparsed', lineNumber: 1 });
          else expect(first).toMatchObject({ kind: 'etcd', isTruncated: true, line: { message: whole?.message } });
          if (first?.kind === 'etcd') expect(whole?.fields).toMatchObject(first.line.fields);
        },
      ),
      runs,
    );
  });

  test('is kept in the legacy format, without partial durations', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 28, max: capnslogLine.length - 1 }), marks, prefixes, (length, mark, prefix) => {
        const [gist, ...more] = summarizeEntries(parseEntries(prefix + capnslogLine.slice(0, length) + mark));
        expect(more).toEqual([]);
        expect(gist).toMatch(/^unread|^cut .*(?:[a-z]|\(150ms\))$/);
        expect(gist).not.toMatch(/\(\d*m?s?$/);
      }),
      runs,
    );
  });

  test.each([
    [capnslogLine.slice(0, capnslogLine.indexOf('s) to')), `cut warning: ${capnslogMessage.replace(/ \(.*/, '')}`],
    [capnslogLine.slice(0, 90), 'unread: cut'],
    [`${slowFsyncLine.slice(0, 70)}>`, 'unread: pager'],
    [`${slowFsyncLine.slice(0, 108)}…s"}`, 'cut warning: slow fdatasync'],
    [JSON.stringify({ log: slowFsyncLine }).slice(0, 135), 'cut warning: slow fdatasync'],
    [JSON.stringify(JSON.parse(slowFsyncLine), null, 2).slice(0, 130), 'cut warning: slow fdatasync'],
    ['2026-12-22 07:19:19.631000 I | rafthttp: stopping peer aa4f...', 'info: rafthttp: stopping peer aa4f...'],
    [slowFsyncLine.replaceAll('"', '&quot;'), 'unread: form'],
    [slowFsyncLine.replaceAll('"', '“'), 'unread: form'],
    [`level=warn ts=${lineTimeIso} caller=wal/wal.go:808 msg="slow fdatasync"`, 'unread: form'],
    [`${lineTimeIso} cp-1 etcd[8]: {"ts":"${lineTimeIso}","severity":"warn"}`, 'unread: form'],
    [`${lineTimeIso} cp-1 etcd[8]: ${slowFsyncLine.slice(80)}`, 'unread: form'],
    [`${lineTimeIso} cp-1 etcd[8]: Get "http://a": refused`, 'unknown: Get "http://a": refused'],
    [`${lineTimeIso} cp-1 etcd[8]: starting as etcd member...`, 'unknown: starting as etcd member...'],
    ['{"SYSLOG_IDENTIFIER":"etcd","MESSAGE":null}', 'unread: too-long'],
  ])('%s', (text, gist) =>
    expect(summarizeEntries(parseEntries(text, slowFsyncLine))).toEqual([gist, 'warning: slow fdatasync']),
  );

  test('is not joined with the next line when its last fragment is missing', () =>
    expect(
      summarizeEntries(
        parseEntries(
          `${lineTimeIso} stderr P ${slowFsyncLine.slice(0, 110)}`,
          `${lineTimeIso} stderr F ${slowFsyncLine}`,
        ),
      ),
    ).toEqual(['cut warning: slow fdatasync', 'warning: slow fdatasync']));

  test('is harmless if it is the first line and lacks its start', () => {
    for (let from = slowFsyncLine.indexOf('":'); from < slowFsyncLine.length; from++)
      expect(summarizeEntries(parseEntries(slowFsyncLine.slice(from), slowFsyncLine))).toEqual([
        'warning: slow fdatasync',
      ]);
  });

  test('is not reported if another program wrote it', () =>
    expect(summarizeEntries(parseEntries('Dec 22 07:19:19 cp-1 shop[1]: {"level":"warn","ts":"2026>'))).toEqual([]));
});

describe('a long line', () => {
  const long = (length: number) => slowFsyncLine.replace('"took"', `"stacktrace":"${'a'.repeat(length)}","took"`);
  const inParts = (line: string) =>
    (line.match(/.{1,16384}/g) ?? [])
      .map((part, at, all) => `${lineTimeIso} stderr ${at < all.length - 1 ? 'P' : 'F'} ${part}`)
      .join('\n');

  test.each([
    ['whole', (line: string) => line],
    ['behind a prefix', (line: string) => `${lineTimeIso} ${line}`],
    ['in parts', inParts],
  ])('is read up to a limit, %s', (_, wrap) => {
    expect(
      summarizeEntries(parseEntries(wrap(long(2_000_000)), wrap(long(maxLogLineChars)), wrap(slowFsyncLine))),
    ).toEqual(['warning: slow fdatasync', 'unread: too-long', 'warning: slow fdatasync']);
  });

  test('is parsed incrementally if it is an array', () => {
    let count = 0;
    const reader = createEntryReader({ isLocal: false }, ({ kind }) => (count += kind === 'etcd' ? 1 : 0));
    reader.write('{"hits":{"hits":[');
    for (let piece = 0; piece < 400; piece++) reader.write(`{"_source":${slowFsyncLine}},`.repeat(100));
    expect(count).toBeGreaterThan(37_000);
    reader.end();
    expect(count).toBe(40_000);
  });
});

test('keeps lines parsed before a read error', async () => {
  async function* failing() {
    yield `${slowFsyncLine}\n`;
    throw new Error('cut off');
  }
  const kinds: string[] = [];
  await expect(readLogEntries(failing(), { isLocal: false }, ({ kind }) => kinds.push(kind))).rejects.toThrow(
    'cut off',
  );
  expect(kinds).toEqual(['etcd']);
});

test.each([
  ...[
    '{',
    '[',
    '{"a":',
    '{"a":1}',
    '"',
    '\\',
    ' ',
    'a ',
    '1:',
    '{"level":',
    '{"level":"}',
    'msg="',
    '\tinfo\t',
    ' etcd: ',
  ],
  ...['value:\\', '\x1b[', '> ', `${lineTimeIso} `, '"hits":[{', '{\n', 'a\n', '"a"=>'],
])('parses repeated %j quickly', (part) => {
  const text = part.repeat((part.includes('\n') ? 5000 : 100_000) / part.length);
  const prefixes = [
    '',
    '{"',
    '[',
    capnslogLine,
    `${lineTimeIso}\twarn\t`,
    'Dec 22 07:19:19 cp-1 etcd[8]: ',
    'log,a\n"',
    'panic: ',
  ];
  expect(measureCpuSeconds(() => prefixes.map((prefix) => parseLogText(prefix + text)))).toBeLessThan(3);
});
