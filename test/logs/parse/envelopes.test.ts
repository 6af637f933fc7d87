import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  capnslogLine,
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
import { makePodMetadata, namedEnvelopes, quoteCsvCell, toJson, unnamedEnvelopes } from './envelopes.ts';

const lines = [slowFsyncLine, capnslogLine, panicLine, ...stackTrace];
const gists = ['warning: slow fdatasync', `warning: ${capnslogMessage}`, `fatal: ${panicLine}`];

describe.each([...namedEnvelopes, ...unnamedEnvelopes])('inside of %s', (_, wrap, source, hasTime) => {
  const text = wrap(lines, 'etcd');

  test('JSON, text and a panic are found', () => {
    const { entries } = parseLogText(text);
    expect(summarizeEntries(entries)).toEqual(gists);
    const [first, second, third] = parseEtcdLines(text);
    expect(first).toMatchObject({ at: lineTimeMs, fields: { took: '1.300960047s' } });
    expect(second?.at).toBe(lineTimeMs);
    if (hasTime) expect(third?.at).toBeCloseTo(lineTimeMs, -4);
    expect(entries.filter(({ kind }) => kind === 'etcd').map((entry) => entry.source)).toEqual([
      source,
      source,
      source,
    ]);
  });

  test('the result is independent of chunking', async () => {
    const whole = parseLogText(text);
    const inPieces = (size: number) => parseLogText(text.match(new RegExp(`[^]{1,${size}}`, 'g')) ?? []);
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 300 }), (size) => void expect(inPieces(size)).toEqual(whole)),
      { numRuns: 5 },
    );
  });
});

const shopLine =
  '{"level":"error","ts":"2026-12-22T07:19:19Z","caller":"cart/cart.go:8","msg":"from etcd: no space left on device"}';

test.each(namedEnvelopes)("inside %s, another program's lines are not attributed to etcd", (_, wrap) => {
  expect(summarizeEntries(parseLogText(wrap([shopLine, panicLine, ...stackTrace], 'shop-api')).entries)).toEqual([]);
  for (const name of ['etcd-backup', 'etcdoc'])
    expect(summarizeEntries(parseLogText(wrap(lines, name)).entries)).toEqual([]);
});

test.each(namedEnvelopes)('inside %s, etcd is detected under a generic name', (_, wrap) => {
  expect(summarizeEntries(parseLogText(wrap(lines, 'db')).entries)).toEqual(gists);
  expect(summarizeEntries(parseLogText(wrap([panicLine, slowFsyncLine], 'db')).entries)).toEqual([gists[2], gists[0]]);
});

// Written by journalctl 252.
const forms = join(import.meta.dirname, '../../fixtures/journal-forms');

test.each(readdirSync(forms))('journalctl -o %s', (file) => {
  const { entries } = parseLogText(readFileSync(join(forms, file), 'utf8'));
  const all = file.includes('reverse') ? entries.toReversed() : entries;
  expect(summarizeEntries(all)).toEqual([
    'warning: slow fdatasync',
    'warning: wal: sync duration of 1.5s, expected less than 1s',
    file === 'verbose.txt' ? 'unread: form' : 'warning: slow fdatasync',
    'fatal: panic: tocommit(11) is out of range',
  ]);
  expect(all.flatMap((one) => (one.kind === 'etcd' ? one.line.at : [])).slice(0, 2)).toEqual([
    lineTimeMs,
    lineTimeMs + 1000,
  ]);
  const isBare = file === 'cat.txt';
  expect(all.filter((one) => one.kind !== 'other' || one.text !== '').slice(-2)).toEqual(
    [
      ['systemd', "etcd.service: Failed with result 'exit-code'."],
      ['kernel', 'Out of memory: Killed process 812 (etcd) total-vm:1kB'],
    ].map(([program, text], index) => ({
      kind: 'other',
      text,
      program: isBare ? undefined : program,
      pid: isBare || program === 'kernel' ? undefined : '1',
      source: isBare ? undefined : 'cp-1',
      at: /cat|monotonic|delta/.test(file) ? undefined : expect.closeTo(lineTimeMs + 4000 + index * 1000, -3.2),
    })),
  );
});

const own = JSON.parse(slowFsyncLine);

test.each([
  ['jq .', toJson(own, null, 2)],
  ['a list', toJson([own])],
  ['a list with an object on each line', `[\n${slowFsyncLine}\n]`],
  [
    'keys that Fluent Bit has merged',
    toJson({ date: 1, stream: 'stderr', _p: 'F', ...own, kubernetes: makePodMetadata('etcd') }),
  ],
  ['keys that Fluent Bit has put below one', toJson({ log_processed: own, kubernetes: makePodMetadata('etcd') })],
  ['keys that Elasticsearch has parsed', toJson({ _source: { ...own, '@timestamp': lineTimeIso } })],
  [
    'columns',
    `ts,level,caller,msg,took,expected-duration,error\n${lineTimeIso},warn,wal/wal.go:808,slow fdatasync,1.300960047s,1s,-`,
  ],
  ['CSV without a heading', `1,${quoteCsvCell(slowFsyncLine)},x`],
  ['a key that is not known', toJson({ payload: slowFsyncLine })],
  ['words that are not known', `INFO [node 1] (etcd) => \`${slowFsyncLine}\``],
  [
    'zap for people',
    `${lineTimeIso}\twarn\twal/wal.go:808\tslow fdatasync\t{"took": "1.300960047s", "expected-duration": "1s"}`,
  ],
  ['a time in seconds', toJson({ ...own, ts: lineTimeMs / 1000 })],
])("extracts etcd's fields with %s", (_, text) => {
  const fields = { caller: 'wal/wal.go:808', took: '1.300960047s', 'expected-duration': '1s' };
  expect(parseEntries(text)).toMatchObject([{ kind: 'etcd' }]);
  expect(parseEtcdLines(text)).toEqual([{ at: lineTimeMs, level: 'warning', message: 'slow fdatasync', fields }]);
});

test('accepts keys in any order', async () => {
  const orders = fc.shuffledSubarray(Object.entries(own), { minLength: 6 });
  await fc.assert(
    fc.property(orders, fc.constantFrom(...namedEnvelopes, ...unnamedEnvelopes), (entries, [, wrap]) => {
      expect(parseEtcdLines(wrap([toJson(Object.fromEntries(entries))], 'etcd'))).toEqual(
        parseEtcdLines(slowFsyncLine),
      );
    }),
    { numRuns: 300 },
  );
});

test('parses all lines even if their newlines are missing', () =>
  expect(parseEtcdLines(`${slowFsyncLine} ${slowFsyncLine}${slowFsyncLine}`)).toHaveLength(3));

test('never throws on a corrupt log', async () => {
  const texts = [...namedEnvelopes, ...unnamedEnvelopes].map(([, wrap]) => wrap(lines, 'etcd'));
  const piece = fc
    .tuple(fc.constantFrom(...texts), fc.nat(900), fc.nat(400))
    .map(([text, from, length]) => text.slice(from % 2 ? 0 : from, from + length));
  const pieces = fc.array(fc.oneof(piece, fc.constantFrom(...'\n{}[]"\\,'), fc.json({ maxDepth: 3 })), {
    maxLength: 12,
  });
  await fc.assert(
    fc.property(pieces, (all) =>
      parseLogText(all).entries.every((one) => !Number.isNaN(one.kind === 'etcd' ? one.line.at : one.at)),
    ),
    { numRuns: 500 },
  );
});
