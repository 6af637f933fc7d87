import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { extractLoggedSeconds, matchLogPattern } from '../../src/logs/patterns/match-pattern.ts';
import { logPatterns } from '../../src/logs/patterns/server.ts';
import { parseOneLine } from './parse/entries.ts';

// Log lines from real servers, grouped under the id of their pattern. The group "none" has harmless warnings.
const fixtures = join(import.meta.dirname, '../fixtures/server-logs');
const releases = readdirSync(fixtures).map((name) => name.replace('.txt', ''));

function readFixtureLines(release: string): { readonly id: string; readonly text: string }[] {
  let id = '';
  return readFileSync(join(fixtures, `${release}.txt`), 'utf8')
    .trim()
    .split('\n')
    .flatMap((text) => {
      if (!text.startsWith('# ')) return { id, text };
      id = text.slice(2);
      return [];
    });
}

describe.each(releases)('the log of etcd %s', (release) => {
  const lines = readFixtureLines(release);

  test('has every line classified correctly', () => {
    const found = lines.map(({ text }) => {
      const line = parseOneLine(text) ?? expect.fail(`no line of etcd: ${text}`);
      return { id: matchLogPattern(line)?.id ?? 'none', text };
    });
    expect(found).toEqual(lines);
  });

  test('has a line for each pattern', () => {
    // 3.4 logs slow requests only at debug level, and does not log which port rejected a connection.
    const others = release.startsWith('3.4') ? ['slow-request', 'peer-scheme', 'peer-certificate-expired'] : [];
    // Its text format does not log how long a defragmentation took.
    if (release === '3.4-text') others.push('defrag');
    const expected = logPatterns.map(({ id }) => id).filter((id) => !others.includes(id));
    expect(expected.filter((wanted) => !lines.some(({ id }) => id === wanted))).toEqual([]);
  });

  test('yields the size of a clock skew', () => {
    const seconds = lines.flatMap(({ id, text }) => {
      const line = parseOneLine(text);
      const pattern = line && matchLogPattern(line);
      return id === 'clock' && pattern ? extractLoggedSeconds(pattern, line) : [];
    });
    const { text = '' } = lines.find(({ id }) => id === 'clock') ?? {};
    expect(seconds[0]).toBeCloseTo(Number(/(?:clock-drift":"|high \[)([\d.]+)s/.exec(text)?.[1]), 3);
  });
});

describe('at debug level', () => {
  const served = (spent: string) =>
    `{"level":"debug","ts":"2026-12-22T07:19:52.265Z","msg":"request stats","time spent":"${spent}","remote":"[::1]:55514"}`;

  test.each([
    ['a quick request is none that is slow', served('1.2ms'), undefined],
    ['a slow request is one', served('450ms'), 'slow-request'],
    [
      'a connection that was closed at once is harmless',
      '{"level":"debug","ts":"2026-12-22T07:19:52.265Z","msg":"rejected connection on client endpoint","error":"tls: bad"}',
      undefined,
    ],
  ])('%s', (_, text, id) => {
    const line = parseOneLine(text);
    expect(line && matchLogPattern(line)?.id).toBe(id);
  });
});
