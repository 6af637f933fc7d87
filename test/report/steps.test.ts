import { expect, test } from 'vitest';
import { insertExportsStep } from '../../src/model/commands/etcdctl.ts';
import { addManualSteps, formatComment, onHost } from '../../src/model/core/step.ts';
import { wrapStep, wrapSteps } from '../../src/report/text-layout.ts';
import { formatErrorLine, toUsageError } from '../../src/text/errors.ts';

const m1 = { label: 'm1' };

test('a number covers the commands for one host, their exports and their manual equivalent', () => {
  const defrag = { command: 'etcdoc defrag', needsExports: true, byHand: [{ command: 'etcdctl defrag' }] };
  const steps = addManualSteps(['Start m1.', onHost(m1, 'ps'), onHost(m1, 'df', 'free space'), defrag]);
  expect(wrapSteps(insertExportsStep(steps, 'eval "$(etcdoc env)"').steps, 'do  ').split('\n')).toEqual([
    'do  1. Start m1.',
    '    2. On m1:',
    '         ps',
    '         df  # free space',
    '    3. Run:',
    '         eval "$(etcdoc env)"  # once per shell',
    '         etcdoc defrag',
    '       Or by hand:',
    '         etcdctl defrag',
    '',
  ]);
});

test('every line of a long remark is a comment', () => {
  const [heading, command, ...rest] = wrapStep(onHost(m1, 'df', 'word '.repeat(40)), 'do  ')
    .trimEnd()
    .split('\n');
  expect([heading, command]).toEqual(['do  On m1:', '      df']);
  expect(rest.map((line) => line.slice(0, 8))).toEqual(['      # ', '      # ', '      # ']);
});

test.each([
  ['frees 1.2G; takes 5s (at most)', 'frees 1.2G, takes 5s, at most'],
  ["moves off `id` or $(id) > it's", 'moves off id or , id  its'],
  ['"no space left" means %util', '"no space left" means %util'],
])('the remark %s is harmless where # starts no comment', (remark, comment) => {
  expect(formatComment(remark)).toBe(comment);
});

test('the command of an error gets its own line', () => {
  const error = Object.assign(new Error('unpack it first: unzip a'), { command: 'unzip a' });
  expect(formatErrorLine(toUsageError(error, '--file'))).toBe('etcdoc: --file: unpack it first:\n  unzip a\n');
});
