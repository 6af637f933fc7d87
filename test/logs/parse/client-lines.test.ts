import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createClientLineReader } from '../../../src/logs/parse/client-lines.ts';

const read = (text: string) => createClientLineReader('patroni.log', () => {})({ kind: 'other', text });
const format = fc.constantFrom<(message: string) => string>(
  (message) => `E0304 10:00:01.000000       9 status.go:71] ${message}`,
  (message) => `time="2026-03-04T10:00:01Z" level=error msg=${JSON.stringify(message)}`,
  (message) => `ERRO[0040] ${message}`,
  (message) => `ERROR: ${message}`,
  (message) => JSON.stringify({ level: 'error', msg: message }),
);

test('every format yields the level and the message', () =>
  fc.assert(
    fc.property(format, fc.string(), (wrap, text) => {
      const message = `etcdserver: ${text}.`;
      expect(read(wrap(message))).toMatchObject({ level: 'error', message, program: 'Patroni' });
    }),
  ));

test('a truncated line yields a prefix of its message, or nothing', () =>
  fc.assert(
    fc.property(format, fc.nat(90), (wrap, length) => {
      const message = 'etcdserver: request timed out';
      expect(message.startsWith(read(wrap(message).slice(0, length))?.message ?? '')).toBe(true);
    }),
  ));
