import { readFileSync } from 'node:fs';
import { slug } from 'github-slugger';
import { load } from 'js-yaml';
import { expect, test } from 'vitest';
import { formatCheckHelp } from '../../src/cli/commands/check-help.ts';
import { commands } from '../../src/cli/commands/commands.ts';
import { findCommandHint } from '../../src/cli/options/etcdctl-hints.ts';
import { checkIds } from '../../src/model/core/check-id.ts';

test('every check has a meaning and a runbook', () => {
  for (const id of checkIds) {
    expect(formatCheckHelp(id)).toMatch(new RegExp(`^${id}: .+\n\nRunbook: `, 's'));
    expect(Object.keys(commands)).not.toContain(id);
  }
  expect(formatCheckHelp('toString')).toBeUndefined();
});

test('a runbook has the words and the exact commands of its section', () => {
  const [, ...sections] = readFileSync('docs/runbooks.md', 'utf8').split(/^## /m);
  for (const section of sections) {
    const text = formatCheckHelp(slug(section.slice(0, section.indexOf('\n'))));
    const prose = section.replace(/```\w+|\]\(.*?\)|<!--.*?-->|^.*\n\|---.*/gm, ' ');
    expect(prose.match(/\w+/g)?.filter((word) => !text?.includes(word))).toEqual([]);
    for (const [, block = ''] of section.matchAll(/```sh\n(.*?)\n *```/gs))
      for (const command of block.split('\n')) expect(text).toContain(`    ${command.trim()}\n`);
  }
});

test('the help of every check ends with a config file that silences it', () => {
  for (const id of checkIds) {
    const snippet = formatCheckHelp(id)?.split('\n\n').at(-1) ?? '';
    const { thresholds } = load(snippet) as { thresholds: object };
    const isDisk = ['wal-fsync-p99', 'backend-commit-p99'].includes(id);
    expect(thresholds).toEqual(isDisk ? { accept_modest_disks: true } : { checks: { [id]: false } });
  }
});

test.each([
  ['silence', 'help CHECK-ID'],
  ['prometheus', 'help serve'],
  ['du', 'diagnose keyspace'],
])('the word %s leads to etcdoc %s', (word, command) => {
  expect(findCommandHint([word])?.text).toContain(`use etcdoc ${command}`);
});
