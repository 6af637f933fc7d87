import { expect, test } from 'vitest';
import { decideFilesVerdict } from '../../../../src/tools/inspect/model/verdict.ts';

test.each([
  { level: 'ok', unread: 0, expected: { level: 'ok', exitCode: 0 } },
  { level: 'ok', unread: 1, expected: { level: 'unknown', exitCode: 3 } },
  { level: 'warning', unread: 1, expected: { level: 'warning', exitCode: 3 } },
  { level: 'critical', unread: 1, expected: { level: 'critical', exitCode: 1 } },
] as const)('$level with $unread unread parts is $expected.level', ({ level, unread, expected }) =>
  expect(decideFilesVerdict([{ level, headline: 'What was read.' }], unread)).toMatchObject(expected),
);
