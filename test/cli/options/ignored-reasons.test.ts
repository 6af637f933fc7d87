import { Command } from 'commander';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readIgnoredReasons } from '../../../src/cli/options/read-settings.ts';
import { createIgnoreOption } from '../../../src/cli/options/shared-flags.ts';
import { normalizeFlags } from '../../../src/cli/options/user-input.ts';
import { formatErrorLine } from '../../../src/text/errors.ts';

type Input = { args?: string[]; variable?: string; yaml?: string };

function read({ args = [], variable, yaml = '' }: Input) {
  const command = normalizeFlags(new Command().addOption(createIgnoreOption())).parse(args, { from: 'user' });
  return readIgnoredReasons(command.opts(), { ETCDOC_IGNORE: variable }, parseConfig(yaml, 'c.yaml'));
}

test.each<Input>([
  { args: ['--ignore', 'volatile-storage', '--ignore=unit,unit'] },
  { variable: ' Volatile-Storage , UNIT,' },
  { variable: 'volatile-storage unit' },
  { yaml: 'drain: { ignore: [volatile-storage, Unit] }' },
  { yaml: 'drain.ignore: volatile-storage, unit' },
  { yaml: 'ignore:\n  - volatile-storage\n  - unit' },
  { args: ['--ignore', 'volatile-storage'], variable: 'unit', yaml: 'ignore: latency' },
  { args: ['--ignore', 'volatile-storage,unit'], yaml: 'ignore: unit' },
  { args: ['--ignore', ''], variable: 'volatile-storage,unit', yaml: 'ignore: latency' },
  { variable: ' , ', yaml: 'ignore: volatile-storage,unit' },
])('%j accepts two reasons', (input) => {
  expect(read(input)).toEqual(['volatile-storage', 'unit']);
});

test.each<Input>([{}, { variable: '' }, { yaml: 'ignore: []' }, { yaml: 'drain:' }])('%j accepts none', (input) => {
  expect(read(input)).toBeUndefined();
});

test.each<[string, Input]>([
  ['--ignore', { args: ['--ignore', 'volatile_storage'] }],
  ['ETCDOC_IGNORE', { variable: 'unit,volatile_storage' }],
  ['c.yaml line 1 (drain.ignore)', { yaml: 'ignore: [volatile_storage]' }],
])('the error for an unknown reason names %s', async (source, input) => {
  const message = await Promise.try(read, input).catch(formatErrorLine);
  expect(message).toContain(`${source}: unknown value volatile_storage: did you mean volatile-storage?`);
});
