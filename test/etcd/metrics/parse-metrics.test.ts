import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import { listSeries, type MetricSet, type PageShape } from '../../../src/model/sample/metric-set.ts';
import { sumSeries } from '../../../src/model/sample/series-index.ts';
import { measureCpuSeconds } from '../../cpu-time.ts';
import { readRawHistogram } from '../../model/raw-histogram.ts';

const wanted = new Set(['etcd_a', 'etcd_h', 'grpc_server_handled_total', 'process_x']);
const parse = (page: string, previous?: PageShape) => parseMetrics(Buffer.from(page), wanted, previous);
const listEntries = (set: MetricSet) => set.shape.keys.map((key, index) => [key, set.values[index]] as const);

describe('valid pages', () => {
  const cases: [name: string, page: string, expected: (readonly [string, number])[]][] = [
    ['plain', '# TYPE etcd_a gauge\netcd_a 1\n', [['etcd_a', 1]]],
    [
      'a family whose name begins with that of the one before',
      '# TYPE etcd_ gauge\netcd_ 1\n# TYPE etcd_a gauge\netcd_a 2\n# TYPE etcd_ab gauge\netcd_ab 3\n',
      [['etcd_a', 2]],
    ],
    ['no comments at all', 'go_x 1\netcd_a 2\nother 3\n', [['etcd_a', 2]]],
    ['CRLF', '# TYPE etcd_a gauge\r\netcd_a{b="c"} 1.5\r\n', [['etcd_a{b="c"}', 1.5]]],
    [
      'unwanted families between',
      '# HELP go_x y\ngo_x 1\n# TYPE etcd_a gauge\netcd_a 2\n# TYPE zz gauge\nzz 3\n',
      [['etcd_a', 2]],
    ],
    [
      'a wanted family last but for an unwanted one',
      '# TYPE etcd_a gauge\netcd_a 2\n# TYPE zz gauge\nzz 3',
      [['etcd_a', 2]],
    ],
    [
      'HELP and TYPE twice',
      '# HELP etcd_a x\n# HELP etcd_a x\n# TYPE etcd_a gauge\n# TYPE etcd_a gauge\netcd_a 2\n',
      [['etcd_a', 2]],
    ],
    ['other comments and blank lines', '# a word\n\n# TYPE etcd_a gauge\n#\n\netcd_a 2\n', [['etcd_a', 2]]],
    ['a timestamp', 'etcd_a 2 1700000000000\n', [['etcd_a', 2]]],
    ['an exemplar', 'etcd_a{b="c"} 2 # {trace="x"} 0.5 1700000000.1\n', [['etcd_a{b="c"}', 2]]],
    ['tabs and trailing blanks', 'etcd_a\t 2 \t\n', [['etcd_a', 2]]],
    [
      'signs and exponents',
      'etcd_a{b="1"} +1e-3\netcd_a{b="2"} -2.5E+2\n',
      [
        ['etcd_a{b="1"}', 0.001],
        ['etcd_a{b="2"}', -250],
      ],
    ],
    [
      'what is not finite',
      'etcd_a{b="1"} NaN\netcd_a{b="2"} +Inf\netcd_a{b="3"} -Inf\netcd_a{b="4"} 1e309\netcd_a{b="5"} 0\n',
      [
        ['etcd_a{b="1"}', Number.NaN],
        ['etcd_a{b="2"}', Number.NaN],
        ['etcd_a{b="3"}', Number.NaN],
        ['etcd_a{b="4"}', Number.NaN],
        ['etcd_a{b="5"}', 0],
      ],
    ],
    [
      'braces, quotes and spaces in labels',
      'etcd_a{b="} 7 \\" {",c="\\\\"} 2\n',
      [['etcd_a{b="} 7 \\" {",c="\\\\"}', 2]],
    ],
    ['quoted names of OpenMetrics', '{"a.b","x"="y"} 1\n{"etcd_a"} 3\netcd_a 2\n', [['etcd_a', 2]]],
    [
      'a name that only begins like a wanted one',
      '# TYPE etcd_a gauge\netcd_a 1\netcd_ab 2\netcd_a_total 3\n',
      [['etcd_a', 1]],
    ],
    [
      'a last line without its end',
      '# TYPE process_x gauge\nprocess_x 1\n# TYPE etcd_a gauge\netcd_a 1\n# TYPE etcd_b gauge\netcd_b 4',
      [
        ['process_x', 1],
        ['etcd_a', 1],
      ],
    ],
    ['lines that are no series', 'etcd_a 1\n<p>\n???\n', [['etcd_a', 1]]],
  ];
  test.each(cases)('%s', (_, page, expected) => {
    expect(listEntries(parse(page))).toEqual(expected);
  });

  test('parses a histogram from its buckets, sum and count', () => {
    const set = parse(
      '# TYPE etcd_h histogram\netcd_h_bucket{le="0.1"} 3\netcd_h_bucket{le="+Inf"} 4\netcd_h_sum 0.5\netcd_h_count 4\n',
    );
    expect(readRawHistogram(set, 'etcd_h')).toEqual({
      bounds: [0.1, Number.POSITIVE_INFINITY],
      counts: [3, 4],
      sum: 0.5,
      count: 4,
    });
  });

  test('a truncated family counts as absent, and earlier ones are kept', () => {
    const set = parse(
      '# TYPE etcd_a gauge\netcd_a 1\n# TYPE etcd_h histogram\netcd_h_bucket{le="0.1"} 3\netcd_h_bucket{le="+In',
    );
    expect(listEntries(set)).toEqual([['etcd_a', 1]]);
  });
});

describe('invalid pages', () => {
  const cases: [name: string, page: string, kind: string, words: RegExp][] = [
    ['nothing', '', 'parse', /empty/],
    ['only blanks', '\n \n', 'parse', /empty/],
    ['an HTML page', '<!DOCTYPE html><html><body>Sign in</body></html>', 'parse', /not a metrics page \(HTML/],
    ['JSON', '{"health":"true"}', 'parse', /JSON/],
    ['metrics of something else', '# TYPE go_x gauge\ngo_x 1\n', 'parse', /none from etcd/],
    ['garbage', 'lorem ipsum\n\u0000\u0001\u0002\n', 'parse', /none from etcd/],
    ['a series said twice', 'etcd_a{b="c"} 1\netcd_a{b="c"} 2\n', 'parse', /duplicate series: etcd_a\{b="c"\}/],
    ['a value that is not a number', 'etcd_a banana\n', 'parse', /not a metrics line: etcd_a banana/],
    ['a value that only JavaScript reads', 'etcd_a 0x10\n', 'parse', /not a metrics line/],
    ['no number at all', 'etcd_a NaN\nprocess_x +Inf\n', 'parse', /page has no values/],
    ['no value', 'etcd_a\n', 'parse', /not a metrics line/],
    ['labels that do not close', 'etcd_a{b="c 1\n', 'parse', /not a metrics line/],
    ['labels that are none', 'etcd_a{b=c} 1\n', 'parse', /not a metrics line/],
    ['a line without end', `etcd_a{b="${'x'.repeat(70_000)}"} 1\n`, 'too-large', /64 KiB/],
    ['a million labels', `etcd_a{${'a="b",'.repeat(1_000_000)}} 1\n`, 'too-large', /64 KiB/],
    [
      'too many series',
      Array.from({ length: 200_002 }, (_, n) => `etcd_a{n="${n}"} 1\n`).join(''),
      'too-large',
      /200000 series/,
    ],
  ];
  test.each(cases)('%s', (_, page, kind, words) => {
    expect(() => parse(page)).toThrow(expect.objectContaining({ kind, message: expect.stringMatching(words) }));
  });

  test('any input is parsed or rejected with an EtcdError (property)', async () => {
    const piece = fc.constantFrom(
      'etcd_a',
      'etcd_h_bucket',
      '{',
      '}',
      '"',
      '\\',
      'le="1"',
      ' ',
      '\n',
      '\r\n',
      '1',
      'NaN',
      '# TYPE etcd_h histogram',
      '# HELP zz',
      '\u0000',
      '9e999',
      '\u{1f4a9}',
    );
    await fc.assert(
      fc.property(fc.array(fc.oneof(piece, fc.string()), { maxLength: 60 }), (pieces) => {
        const page = `etcd_a{first="1"} 1\n${pieces.join('')}`;
        try {
          const set = parse(page);
          expect(set.values).toHaveLength(set.shape.keys.length);
        } catch (error) {
          expect(error).toBeInstanceOf(EtcdError);
        }
      }),
      { numRuns: 500 },
    );
  });
});

describe('successive pages from a member', () => {
  test('share one shape while the series are the same', () => {
    const first = parse('etcd_a{b="1"} 1\netcd_a{b="2"} 2\n');
    const second = parse('etcd_a{b="1"} 10\netcd_a{b="2"} 20\n', first.shape);
    expect(second.shape).toBe(first.shape);
    expect([...second.values]).toEqual([10, 20]);
  });

  test('are rejected if they have no values', () => {
    const first = parse('etcd_a 1\n');
    expect(() => parse('etcd_a NaN\n', first.shape)).toThrow('page has no values');
  });

  test('share one shape regardless of the characters in their labels', () => {
    const first = parse('etcd_a{b="é"} 1\netcd_a{b="木"} 2\n');
    const second = parse('etcd_a{b="é"} 10\netcd_a{b="木"} 20\n', first.shape);
    expect(second.shape).toBe(first.shape);
    expect(listEntries(second)).toEqual([
      ['etcd_a{b="é"}', 10],
      ['etcd_a{b="木"}', 20],
    ]);
  });

  test.each([
    ['one more', 'etcd_a{b="1"} 1\netcd_a{b="2"} 2\netcd_a{b="3"} 3\n'],
    ['one less', 'etcd_a{b="1"} 1\n'],
    ['another label', 'etcd_a{b="1"} 1\netcd_a{b="x"} 2\n'],
    ['another order', 'etcd_a{b="2"} 2\netcd_a{b="1"} 1\n'],
    ['a longer key with the same beginning', 'etcd_a{b="1"} 1\netcd_a{b="2"}x 2\n'.replace('}x', ',c="d"}')],
  ])('get a new shape for %s', (_, page) => {
    const first = parse('etcd_a{b="1"} 1\netcd_a{b="2"} 2\n');
    const second = parse(page, first.shape);
    expect(second.shape).not.toBe(first.shape);
    expect(listEntries(second)).toEqual(listEntries(parse(page)));
  });

  test('give the same result as a first read after any edit of the page (property)', async () => {
    const page = [
      '# HELP etcd_a A.',
      'etcd_a{b="1 2"} 1',
      'etcd_a{b="3"} 2.5e+06 1700000000',
      '# TYPE other gauge',
      'other{b="x y"} 3',
      '# TYPE grpc_server_handled_total counter',
      'grpc_server_handled_total{grpc_code="A",grpc_method="1"} 0',
      'grpc_server_handled_total{grpc_code="A",grpc_method="2"} 0',
      '',
    ].join('\n');
    const outcome = (text: string, previous?: PageShape) => {
      try {
        return listEntries(parse(text, previous));
      } catch (error) {
        return String(error);
      }
    };
    const inserted = fc.constantFrom('', '7', ' ', '\n', '\r', 'x', '#', '\netcd_a 9\n');
    await fc.assert(
      fc.property(fc.nat(page.length), fc.nat(2), inserted, (at, removed, text) => {
        const edited = page.slice(0, at) + text + page.slice(at + removed);
        expect(outcome(edited, parse(page).shape)).toEqual(outcome(edited));
      }),
      { numRuns: 1000 },
    );
  });

  test('match a fresh parse while values change and change back (property)', async () => {
    const value = fc.constantFrom('0', '0', '0', '7', '70', '1.5e+06');
    const page = fc
      .tuple(value, value, value)
      .map(([a, other, b]) => `etcd_a{n="a"} ${a}\nother ${other}\netcd_a{n="b"} ${b}\n`);
    await fc.assert(
      fc.property(page, fc.array(page), (first, pages) => {
        const { shape } = parse(first);
        for (const next of pages) expect(listEntries(parse(next, shape))).toEqual(listEntries(parse(next)));
      }),
    );
  });

  test('match a fresh parse for any pages (property)', async () => {
    const page = fc
      .uniqueArray(fc.tuple(fc.integer({ min: 0, max: 12 }), fc.integer({ min: 0, max: 3 })), {
        selector: ([n]) => n,
        minLength: 1,
      })
      .map((series) => series.map(([n, value]) => `etcd_a{n="${n}"} ${value}\n`).join(''));
    await fc.assert(
      fc.property(page, page, (before, after) => {
        expect(listEntries(parse(after, parse(before).shape))).toEqual(listEntries(parse(after)));
      }),
    );
  });
});

describe('the gRPC counters that stay 0', () => {
  const handled = (codes: Record<string, number>) =>
    `etcd_a 1\n${Object.entries(codes)
      .map(([key, value]) => `grpc_server_handled_total{grpc_code="${key[0]}",grpc_method="${key[1]}"} ${value}\n`)
      .join('')}`;
  const where = { grpc_code: 'B' };

  test('are dropped except the first per code, so that an empty sum is 0, not unknown', () => {
    const set = parse(handled({ A1: 0, A2: 5, A3: 0, B1: 0, B2: 0 }));
    expect(listSeries(set, 'grpc_server_handled_total').map(({ value }) => value)).toEqual([0, 5, 0]);
    expect(sumSeries(set, 'grpc_server_handled_total', where)).toBe(0);
  });

  test('appear when they are no longer 0, and their increase is the whole value', () => {
    const before = parse(handled({ A1: 0, A2: 5, B1: 0, B2: 0 }));
    const same = parse(handled({ A1: 0, A2: 6, B1: 0, B2: 0 }), before.shape);
    expect(same.shape).toBe(before.shape);
    const after = parse(handled({ A1: 0, A2: 6, B1: 0, B2: 3 }), same.shape);
    expect(sumSeries(after, 'grpc_server_handled_total', where)).toBe(3);
  });
});

describe('a page of long lines', () => {
  test('is rejected as quickly as a short one', () => {
    const page = `etcd_a ${'1'.repeat(60_000)}x\n`;
    expect(measureCpuSeconds(() => expect(() => parse(page)).toThrow('not a metrics line'))).toBeLessThan(0.5);
  });

  test('yields no series with oversized labels or impossible values', () => {
    expect(() => parse(`etcd_a{b="${'x'.repeat(60_000)}"} 1\n`)).toThrow('labels are longer than 2000 bytes');
    expect(listEntries(parse('etcd_a 1e300\nprocess_x 1\n'))).toEqual([
      ['etcd_a', Number.NaN],
      ['process_x', 1],
    ]);
  });
});

test('parses numbers with any digit count correctly (property)', async () => {
  const property = fc.property(fc.stringMatching(/^[0-9]{1,25}$/, { size: 'max' }), (digits) => {
    expect(listEntries(parse(`etcd_a ${digits}\n`))).toEqual([['etcd_a', Number(digits)]]);
  });
  await fc.assert(property, { numRuns: 500 });
});
