import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { decodeText } from '../../../src/system/input/text.ts';
import {
  capnslogMessage,
  lineTimeIso,
  lineTimeMs,
  panicLine,
  parseEntries,
  parseEtcdLines,
  parseLogText,
  slowFsyncLine,
  stackTrace,
  summarizeEntries,
} from './entries.ts';

const makeJournalLines = (tag: string, ...lines: readonly string[]) =>
  lines.map((line) => `${lineTimeMs / 1000} cp-1 ${tag}: ${line}`);
const usage = ['Usage:', '', '  etcd [flags]', '    Start an etcd server.', 'Member:', "  --name 'default'"];
const flag = 'flag provided but not defined: -enable-v2';

describe('a crash yields one entry', () => {
  const loggedPanic = `{"level":"panic","ts":"${lineTimeIso}","caller":"backend/backend.go:1","msg":"failed to open database"}`;

  test.each([
    [
      [loggedPanic, 'panic: failed to open database', '\tpanic: runtime error: nil', ...stackTrace],
      'failed to open database',
    ],
    [
      ['2026-12-22 07:19:19.631000 C | raft: tocommit(9) is out', 'panic: tocommit(9) is out'],
      'raft: tocommit(9) is out',
    ],
    [['panic: a b [recovered]', 'panic: a b', '[signal SIGSEGV: segmentation violation]'], 'panic: a b [recovered]'],
    [
      ['unexpected fault address 0x7f', 'fatal error: fault', '[signal SIGBUS: bus error code=0x2]'],
      'fatal error: fault',
    ],
    [
      ['runtime: out of memory: cannot allocate 8-byte block', 'fatal error: out of memory'],
      'fatal error: out of memory',
    ],
    [
      ['SIGILL: illegal instruction', 'PC=0x4 m=0 sigcode=2', ...stackTrace, 'rax    0x0'],
      'SIGILL: illegal instruction',
    ],
    [[flag, ...usage], flag],
    [
      ['invalid value "x" for flag -snapshot-count: parse error', ...usage],
      'invalid value "x" for flag -snapshot-count: parse error',
    ],
  ])('%j', (lines, message) => {
    for (const all of [
      lines,
      makeJournalLines('etcd[8]', ...lines),
      makeJournalLines('etcd[8]', ...lines).toReversed(),
      makeJournalLines('k3s[8]', ...lines),
    ])
      expect(summarizeEntries(parseEntries(...all))).toEqual([`fatal: ${message}`]);
  });

  test('and the next crash yields another', () => {
    expect(
      parseEtcdLines(flag, ...usage, flag, ...usage, panicLine, ...stackTrace, panicLine, ...stackTrace),
    ).toHaveLength(4);
    expect(parseEtcdLines(...[1, 2].flatMap(() => [loggedPanic, 'panic: failed to open database']))).toHaveLength(2);
  });
});

test('recognizes a generically named etcd by its usage text or stack trace', () => {
  expect(parseEtcdLines(...makeJournalLines('bash[8]', flag, ...usage))).toHaveLength(1);
  expect(
    parseEtcdLines(...makeJournalLines('bash[8]', panicLine, 'go.etcd.io/etcd/server/v3/etcdmain.Main()')),
  ).toHaveLength(1);
  expect(parseEtcdLines(...makeJournalLines('bash[8]', panicLine, 'go.etcd.io/etcd/client/v3.New()'))).toEqual([]);
  expect(
    parseEtcdLines(...makeJournalLines('bash[8]', slowFsyncLine), ...makeJournalLines('bash[9]', panicLine)),
  ).toHaveLength(1);
});

test("keeps only etcd's lines from dockerd's container logs", () => {
  const shop = `{"level":"error","ts":"${lineTimeIso}","caller":"cart/cart.go:8","msg":"no"}`;
  expect(summarizeEntries(parseEntries(...makeJournalLines('dockerd[8]', slowFsyncLine, shop)))).toEqual([
    'warning: slow fdatasync',
  ]);
});

test.each(['etcd[8]', 'etcd2[8]', 'etcd'])('parses bare messages from old releases in the journal of %s', (tag) =>
  expect(parseEtcdLines(...makeJournalLines(tag, capnslogMessage))).toEqual([
    { at: lineTimeMs, level: 'unknown', message: capnslogMessage, fields: {} },
  ]),
);

test.each([
  ['k3s[8]', `{"level":"warn","ts":"${lineTimeIso}","logger":"etcd-client","msg":"retrying of unary invoker failed"}`],
  ['k3s[8]', `time="${lineTimeIso}" level=info msg="Starting k3s v1.31.1"`],
  ['k3s[8]', 'I1222 07:19:19.631000 8 trace.go:236] Trace[1]: "List" url:/api (total time: 1s):'],
  ['k3s[8]', 'E1222 07:19:19.631000 8 runtime.go:79] Observed a panic: etcd: no space left on device'],
  ['k3s[8]', '{"ts":1797923959.631,"caller":"a/b.go:1","msg":"a line of klog","v":0}'],
  ['systemd-journald[8]', 'Suppressed 43120 messages from etcd.service'],
  ['backup[8]', 'fetching snapshot from etcd: panic: no space left on device'],
])('keeps a line from %s intact: %s', (tag, text) =>
  expect(parseEntries(...makeJournalLines(tag, text))).toEqual([
    { kind: 'other', text, program: tag.slice(0, -3), pid: '8', source: 'cp-1', at: lineTimeMs },
  ]),
);

test.each([
  '{"time":"2026-12-01T10:00:04Z","message":"fetching snapshot from etcd: no space left on device"}',
  '{"time":"2026-12-01T10:00:04Z","level":"ERROR","msg":"no space left on device"}',
  '{"level":"error","ts":1797923959.7,"caller":"cart/cart.go:8","msg":"no space left on device"}',
  'we have recovered from a panic: nothing is lost',
])('does not attribute an unlabeled line to etcd: %s', (text) =>
  expect(parseEntries(text)).toMatchObject([{ kind: 'other' }]),
);

test('drops the stored values that old releases logged', () => {
  const request = 'put:<key:\\"a\\" value:\\"secret \\\\\\" took too long\\" > ';
  const line = `2026-12-22 07:19:19.631000 W | etcdserver: request "${request}" with result "size:4" took too long (1s) to execute`;
  const lines = parseEtcdLines(line, JSON.stringify({ level: 'warn', msg: 'a', request }));
  expect(JSON.stringify(lines)).not.toContain('secret');
  expect(lines.map(({ message }) => message)).toEqual([expect.stringContaining('took too long (1s)'), 'a']);
});

describe('previously misparsed files', () => {
  const readGists = (name: string) =>
    summarizeEntries(
      parseLogText(decodeText(readFileSync(join(import.meta.dirname, `../../fixtures/files/${name}.log`)))).entries,
    );

  test.each([
    ['01-crash-plain', 'info info fatal', ['01-crash-kubectl-prefix', '01-crash-kubectl-timestamps']],
    ['01-oom-killed-journal', 'info info', []],
    ['01-removed-flag-journal', 'fatal', []],
    ['01-restart-loop', 'info '.repeat(16).trim(), []],
    ['02-journal-lines-cut-by-pager', `${'cut warning '.repeat(40)}info`, []],
    ['03-text-log-lf', 'info warning warning warning info', ['03-text-log-crlf', '09-journal-prefix-of-other-year']],
    [
      '04-json',
      'info warning warning info',
      [
        '02-terminal-wrapped',
        '04-json-utf16',
        '05-fluent-bit',
        '05-journalctl-o-json',
        '05-keys-in-other-order',
        '05-loki-export',
      ],
    ],
    ['06-syslog-with-other-program', 'info info', []],
  ])('%s', (name, levels, alike) => {
    const gists = readGists(name);
    expect(gists.map((gist) => gist.split(':')[0]).join(' ')).toBe(levels);
    for (const other of alike) expect(readGists(other)).toEqual(gists);
  });
});
