import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { at, entriesOf, etcdLines, gistOf, iso, older, olderMessage, panic, read, slow, trace } from './entries.ts';
import { cell, json, k8s, named, unnamed } from './wraps.ts';

const lines = [slow, older, panic, ...trace];
const gists = ['warning: slow fdatasync', `warning: ${olderMessage}`, `fatal: ${panic}`];

describe.each([...named, ...unnamed])('inside of %s', (_, wrap, source, hasTime) => {
  const text = wrap(lines, 'etcd');

  test('JSON, text and a panic are found', () => {
    const { entries } = read(text);
    expect(gistOf(entries)).toEqual(gists);
    const [first, second, third] = etcdLines(text);
    expect(first).toMatchObject({ at, fields: { took: '1.300960047s' } });
    expect(second?.at).toBe(at);
    if (hasTime) expect(third?.at).toBeCloseTo(at, -4);
    expect(entries.filter(({ kind }) => kind === 'etcd').map((entry) => entry.source)).toEqual([
      source,
      source,
      source,
    ]);
  });

  test('the result is independent of chunking', () => {
    const whole = read(text);
    const inPieces = (size: number) => read(text.match(new RegExp(`[^]{1,${size}}`, 'g')) ?? []);
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 300 }), (size) => void expect(inPieces(size)).toEqual(whole)),
      { numRuns: 5 },
    );
  });
});

const ofShop =
  '{"level":"error","ts":"2026-12-22T07:19:19Z","caller":"cart/cart.go:8","msg":"from etcd: no space left on device"}';

test.each(named)("inside %s, another program's lines are not attributed to etcd", (_, wrap) => {
  expect(gistOf(read(wrap([ofShop, panic, ...trace], 'shop-api')).entries)).toEqual([]);
  for (const name of ['etcd-backup', 'etcdoc']) expect(gistOf(read(wrap(lines, name)).entries)).toEqual([]);
});

test.each(named)('inside %s, etcd is detected under a generic name', (_, wrap) => {
  expect(gistOf(read(wrap(lines, 'db')).entries)).toEqual(gists);
  expect(gistOf(read(wrap([panic, slow], 'db')).entries)).toEqual([gists[2], gists[0]]);
});

// Written by journalctl 252.
const forms = join(import.meta.dirname, '../../../fixtures/journal-forms');

test.each(readdirSync(forms))('journalctl -o %s', (file) => {
  const { entries } = read(readFileSync(join(forms, file), 'utf8'));
  const all = file.includes('reverse') ? entries.toReversed() : entries;
  expect(gistOf(all)).toEqual([
    'warning: slow fdatasync',
    'warning: wal: sync duration of 1.5s, expected less than 1s',
    file === 'verbose.txt' ? 'unread: form' : 'warning: slow fdatasync',
    'fatal: panic: tocommit(11) is out of range',
  ]);
  expect(all.flatMap((one) => (one.kind === 'etcd' ? one.line.at : [])).slice(0, 2)).toEqual([at, at + 1000]);
  const isBare = file === 'cat.txt';
  expect(all.filter((one) => one.kind !== 'other' || one.text !== '').slice(-2)).toEqual(
    [
      ['systemd', "etcd.service: Failed with result 'exit-code'."],
      ['kernel', 'Out of memory: Killed process 812 (etcd) total-vm:1kB'],
    ].map(([program, text], index) => ({
      kind: 'other',
      text,
      program: isBare ? undefined : program,
      source: isBare ? undefined : 'cp-1',
      at: /cat|monotonic|delta/.test(file) ? undefined : expect.closeTo(at + 4000 + index * 1000, -3.2),
    })),
  );
});

const own = JSON.parse(slow);

test.each([
  ['jq .', json(own, null, 2)],
  ['a list', json([own])],
  ['a list with an object on each line', `[\n${slow}\n]`],
  ['keys that Fluent Bit has merged', json({ date: 1, stream: 'stderr', _p: 'F', ...own, kubernetes: k8s('etcd') })],
  ['keys that Fluent Bit has put below one', json({ log_processed: own, kubernetes: k8s('etcd') })],
  ['keys that Elasticsearch has parsed', json({ _source: { ...own, '@timestamp': iso } })],
  [
    'columns',
    `ts,level,caller,msg,took,expected-duration,error\n${iso},warn,wal/wal.go:808,slow fdatasync,1.300960047s,1s,-`,
  ],
  ['CSV without a heading', `1,${cell(slow)},x`],
  ['a key that is not known', json({ payload: slow })],
  ['words that are not known', `INFO [node 1] (etcd) => \`${slow}\``],
  [
    'zap for people',
    `${iso}\twarn\twal/wal.go:808\tslow fdatasync\t{"took": "1.300960047s", "expected-duration": "1s"}`,
  ],
  ['a time in seconds', json({ ...own, ts: at / 1000 })],
])("extracts etcd's fields with %s", (_, text) => {
  const fields = { caller: 'wal/wal.go:808', took: '1.300960047s', 'expected-duration': '1s' };
  expect(entriesOf(text)).toMatchObject([{ kind: 'etcd' }]);
  expect(etcdLines(text)).toEqual([{ at, level: 'warning', message: 'slow fdatasync', fields }]);
});

test('accepts keys in any order', () => {
  const orders = fc.shuffledSubarray(Object.entries(own), { minLength: 6 });
  fc.assert(
    fc.property(orders, fc.constantFrom(...named, ...unnamed), (entries, [, wrap]) => {
      expect(etcdLines(wrap([json(Object.fromEntries(entries))], 'etcd'))).toEqual(etcdLines(slow));
    }),
    { numRuns: 300 },
  );
});

test('parses all lines even if their newlines are missing', () =>
  expect(etcdLines(`${slow} ${slow}${slow}`)).toHaveLength(3));

test('never throws on a corrupt log', () => {
  const texts = [...named, ...unnamed].map(([, wrap]) => wrap(lines, 'etcd'));
  const piece = fc
    .tuple(fc.constantFrom(...texts), fc.nat(900), fc.nat(400))
    .map(([text, from, length]) => text.slice(from % 2 ? 0 : from, from + length));
  const pieces = fc.array(fc.oneof(piece, fc.constantFrom(...'\n{}[]"\\,'), fc.json({ maxDepth: 3 })), {
    maxLength: 12,
  });
  fc.assert(
    fc.property(pieces, (all) =>
      read(all).entries.every((one) => !Number.isNaN(one.kind === 'etcd' ? one.line.at : one.at)),
    ),
    { numRuns: 500 },
  );
});
