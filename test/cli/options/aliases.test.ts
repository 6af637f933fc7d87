import { expect, test } from 'vitest';
import { chooseCommand } from '../../../src/cli/command-line.ts';
import { commands } from '../../../src/cli/commands/commands.ts';
import { expandFlagAliases } from '../../../src/cli/options/aliases.ts';

function expand(line: string): string {
  const [name = '', ...args] = chooseCommand(line.split(' '), true);
  return [name, ...expandFlagAliases(args, commands[name]?.().options ?? [])].join(' ');
}

test.each([
  ['status', 'check'],
  ['health --json', 'check --output=json'],
  ['members', 'check'],
  ['--endpoints a:2379 endpoint status --cluster -w table', 'check --endpoints a:2379'],
  ['member list -w json', 'check -o json'],
  ['endpoint health --write-out json', 'check -o json'],
  ['--bucket members keys', 'keys --bucket members'],
  ['compact -y', 'compact --yes'],
  ['drain-ready cp-1 --wait 10m', 'drain-ready cp-1 --wait --timeout 10m'],
  ['drain-ready --wait 600 cp-1', 'drain-ready --wait --timeout 600 cp-1'],
  ['drain-ready --wait=10m cp-1', 'drain-ready --wait --timeout=10m cp-1'],
  ['check --can-drain all --timeout 1m', 'check --can-drain all --wait 1m'],
  ['entries --since=10m', 'entries --from=10m'],
  ['diagnose logs --from 2h', 'diagnose logs --since 2h'],
])('%s means %s', (typed, expanded) => expect(expand(typed)).toBe(expanded));

test.each([
  'drain-ready --wait 1',
  'compact --password -y',
  'snapshot -- -y',
  'rescue quorum --since 1h',
  'check --timeout 1m',
  'report night --json',
  'top --context status',
  'keys members',
])('%s stays as it is', (typed) => expect(expand(typed)).toBe(typed));
