import { describe, expect, test } from 'vitest';
import { makeClusterView, makeMemberView } from '../../lab/samples/views.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { buildBrief } from '../../src/report/check/brief.ts';
import { formatTerminalReport } from '../../src/report/check-text.ts';
import { measureWidth } from '../../src/text/width.ts';
import { makeView, simulateSamples } from '../model/causes/views.ts';
import { replayUntil } from '../ui/replay/replay.ts';
import { scenarios } from '../ui/scenarios.ts';

const formatLines = (view: ClusterView) => formatTerminalReport(view, { failOn: 'critical' }).split('\n').slice(0, -1);

/** The report of a real fault must show the headline, its steps and `don't`. Only long steps displace the members. */
describe('a real fault fits on a terminal of 24 lines with the prompt', () => {
  test.each([
    ['slow-disk', 34, /^DEGRADED: cp-2 has a slow disk\.$/, 'etcdoc diagnose disk'],
    ['member-killed', 16, /^UNHEALTHY: AT RISK\. cp-1 is unreachable/, 'do    1. Start etcd on cp-1'],
    ['quorum-lost-and-regained', 18, /^UNHEALTHY: NO WRITES\. Quorum is lost/, 'do    1. Start etcd on cp-1 or cp-2'],
    ['nospace', 14, /^UNHEALTHY: NO WRITES\. The database is full/, 'do    1. Raise the quota'],
  ])('%s', async (recording, seconds, sentence, step) => {
    const lines = formatLines((await replayUntil(recording, seconds)).latest ?? makeClusterView([]));
    expect(lines[0]).toMatch(sentence);
    expect(lines.some((line) => line.trimStart().startsWith(step))).toBe(true);
    expect(lines.some((line) => line.startsWith("don't "))).toBe(true);
    expect(lines.filter((line) => /^cp-\d /.test(line))).toHaveLength(recording === 'nospace' ? 0 : 3);
    expect(lines.at(-1)).toBe('Run etcdoc check -v for details.');
    expect(lines.length).toBeLessThanOrEqual(23);
    expect(lines.filter((line) => measureWidth(line) > 80)).toEqual([]);
  });
});

test('shell setup precedes the first command that needs it', async () => {
  const reach = { envFlags: '--cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/client.crt' };
  const text = formatLines((await replayUntil('nospace', 14, 30, {}, reach)).latest ?? makeClusterView([])).join('\n');
  expect(text).toMatch(/^ +2\. .*\n +eval [\s\S]*\n +etcdoc disarm /m);
});

test.each(Object.entries(scenarios))('%s starts with the headline and fits on the screen', (_, view) => {
  const lines = formatLines(view);
  expect(lines[0]).toMatch(/^[A-Z]+: \S/);
  expect(lines.length).toBeLessThanOrEqual(23);
});

test('with many members, lists the unhealthy ones and counts the rest', () => {
  const members = Array.from({ length: 30 }, (_, index) =>
    makeMemberView(`m${index}`, index === 20 ? { level: 'critical', health: 'DOWN' } : {}),
  );
  const lines = formatLines(makeClusterView(members));
  expect(lines.filter((line) => /^m\d/.test(line))).toEqual([expect.stringMatching(/^m20 .* DOWN/)]);
  expect(lines).toContain('and 29 more');
});

test('a finished restart is not shown as a state', () =>
  expect(formatLines(makeClusterView([makeMemberView('b', { health: 'RESTARTED' })]))).toContainEqual(
    expect.stringMatching(/^b +\w+ +ok /),
  ));

test('a check with only one metrics page says that it measured no rates', () => {
  const report = (seconds: number) =>
    buildBrief(makeView(simulateSamples(seconds, () => ({}))), { failOn: 'critical' }).text;
  expect(report(0)).toMatch(/^HEALTHY: .* no latency or rate could be measured/);
  expect(report(2)).toMatch(/^HEALTHY: 3\/3 members up/);
});
