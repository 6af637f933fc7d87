import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { splitCommands, wrapShellLine } from '../../../../src/tools/recovery/report/shell-layout.ts';

const word = fc.constantFrom('a', '--flag', "'b; c'", '"d && e"', "'('", 'f\\;', '$(echo g; echo h)', 'x'.repeat(30));
const echo = fc.array(word, { maxLength: 6 }).map((words) => ['echo', ...words].join(' '));
const simple = fc.oneof(
  echo,
  fc.constant('false'),
  echo.map((command) => `false || ${command} | cat`),
);
const join = (command: fc.Arbitrary<string>) =>
  fc
    .tuple(command, fc.array(fc.tuple(fc.constantFrom(' && ', '; '), command), { maxLength: 3 }))
    .map(([first, rest]) => first + rest.flat().join(''));
const script = join(
  fc.oneof(
    simple,
    join(simple).map((body) => `{ ${body}; }`),
    join(simple).map((body) => `for i in 1 2; do ${body}; done`),
  ),
);

function run(input: string) {
  const { status, stdout, stderr } = spawnSync('sh', { input, encoding: 'utf8' });
  return { status, stdout, stderr };
}

test('a script does the same at any width', async () => {
  const property = fc.property(script, fc.integer({ min: 20, max: 100 }), (text, columns) => {
    const lines = splitCommands(text).flatMap((line) => wrapShellLine(line, columns));
    expect(run(lines.join('\n'))).toEqual({ ...run(text), stderr: '' });
  });
  await fc.assert(property, { numRuns: 60 });
});

test('each command has a line, and loops and groups are indented', () => {
  const text = `cd 'a; b' && for f in c d; do mv $f e; done && { [ -e f ] || g; } && { h; i; } && s=$(j; k)`;
  expect(splitCommands(text)).toEqual([
    "cd 'a; b' &&",
    'for f in c d; do',
    '  mv $f e;',
    'done &&',
    '{ [ -e f ] || g; } &&',
    '{',
    '  h;',
    '  i;',
    '} &&',
    's=$(j; k)',
  ]);
});
