import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { addAlertLines, regenerateRunbooks, renderRunbooksHtml } from '../../scripts/generate/runbooks.ts';
import { getCheckRunbook } from '../../src/model/checks/custom-thresholds.ts';
import { checkIds, toThresholdId } from '../../src/model/core/check-id.ts';
import { ruleSets } from '../../src/model/rules/rule-sets.ts';

const root = new URL('../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const page = read('docs/runbooks.md');
const html = renderRunbooksHtml(page);
const listMatches = (pattern: RegExp): string[] => [...html.matchAll(pattern)].map(([, value = '']) => value);
const anchors = listMatches(/<h2 id="([^"]+)"/g);

test('the page and its HTML match the output of npm run generate', () => {
  for (const { path, generated } of regenerateRunbooks()) expect(read(path), path).toBe(generated);
});

test('every check and rule has a section, and only the one about etcdoc itself has neither', () => {
  const used = [
    ...[...checkIds, toThresholdId('watchers')].map(getCheckRunbook),
    ...ruleSets.flatMap(({ rules }) => rules.map(({ runbook, check }) => runbook ?? getCheckRunbook(check))),
  ];
  expect([...new Set(used), 'etcdoc-itself'].sort()).toEqual(anchors.toSorted());
});

describe('the alert lines', () => {
  const small = '# Title\n\n## Slow disk\n\nText.\n\nAlerts: `Old`,\n`Older`\n';
  const link = { alert: 'New', section: 'slow-disk' };

  test('replace the previous ones', () => {
    expect(addAlertLines(small, [link, link])).toBe('# Title\n\n## Slow disk\n\nText.\n\nAlerts: `New`\n');
  });

  test('need a section for every alert, and an alert for every section', () => {
    expect(() => addAlertLines(small, [link, { alert: 'Lost', section: 'gone' }])).toThrow('no section #gone');
    expect(() => addAlertLines(small, [])).toThrow('no alert links to docs/runbooks.md#slow-disk');
  });
});

test('the HTML links only to its own sections, and names other pages by their path', () => {
  const targets = listMatches(/\b(?:href|src)="([^"]*)"/g);
  expect(targets).toContain('#peer-network');
  expect(targets.filter((target) => !anchors.some((anchor) => target === `#${anchor}`))).toEqual([]);
  expect(html).toContain('recovery steps (<code>docs/recovery.md</code>)');
  expect(() => renderRunbooksHtml('<script>x</script>')).toThrow('contains HTML');
});

test('the page has at most 3,000 words', () => {
  expect(page.split(/\s+/).length).toBeLessThanOrEqual(3000);
});

test.each([
  ['Slow disk', 'basics/slow-disk', '2026-11-21T04:18:15Z'],
  ['Member down', 'faults/disk-full', '2027-01-08T16:32:34Z'],
  ['No quorum', 'basics/quorum-lost-and-regained', '2026-11-21T04:19:32Z'],
  ['Database full', 'basics/nospace', '2026-11-21T04:20:03Z'],
  ['Runaway writer', 'faults/runaway', '2026-12-27T06:26:21Z'],
  ['TLS errors', 'faults/expired-certificate', '2027-01-08T16:54:18Z'],
])('"%s" shows the first lines of check for %s', async (heading, recording, at) => {
  const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const shown = /```text\n(.+?)\n```/s.exec(section)?.[1] ?? 'no output in this section';
  const file = fileURLToPath(new URL(`test/fixtures/recordings/${recording}.ndjson.gz`, root));
  const { stdout } = await runProgram(['check', '--brief', '--replay', file, '--at', at]);
  expect(shown).toBe(stdout.split('\n', shown.split('\n').length).join('\n'));
});
