import { describe, expect, test } from 'vitest';
import { makeTroubledView } from '../../lab/samples/views.ts';
import { getBadge } from '../../src/model/summary/states.ts';
import { assessCluster } from '../../src/model/summary/verdict.ts';
import { blankView, type ClusterView } from '../../src/model/view/view.ts';
import {
  formatBriefReport,
  formatCheckReport,
  formatPipeReport,
  formatTerminalReport,
} from '../../src/report/check-text.ts';
import { colorizeReport } from '../../src/report/colorize.ts';
import { batchFormatters } from '../../src/report/formats.ts';
import { replayUntil } from '../ui/replay/replay.ts';

const options = { failOn: 'critical' } as const;
const replayTo = async (name: string, seconds: number) => (await replayUntil(name, seconds)).latest ?? blankView;

const views: Readonly<Record<string, ClusterView>> = {
  healthy: await replayTo('healthy-3', 19),
  killed: await replayTo('member-killed', 16),
  'quorum lost': await replayTo('quorum-lost-and-regained', 18),
  nospace: await replayTo('nospace', 14),
  'slow follower': await replayTo('slow-disk', 34),
  'two faults': makeTroubledView(),
};

describe.each(Object.entries(views))('%s', (_, view) => {
  const brief = formatBriefReport(view, options);
  const full = formatCheckReport(view, options);
  const piped = formatPipeReport(view, options);

  test('every form has the same first line, and only the short ones end with a hint', () => {
    const verbose = formatCheckReport(view, { ...options, verbose: true });
    for (const text of [full, verbose, piped]) expect(text.split('\n')[0]).toBe(brief.split('\n')[0]);
    expect(formatTerminalReport(view, options)).toBe(`${brief}Run etcdoc check -v for details.\n`);
    expect(full).not.toMatch(/for details\.\n./s);
  });

  test('fits 24 lines in a pipe, with the id of every problem', () => {
    expect(piped.trimEnd().split('\n').length).toBeLessThanOrEqual(24);
    for (const id of [...view.causes.map(({ cause }) => cause), ...view.findings.map(({ check }) => check)])
      expect(piped).toContain(`[${id}]`);
  });

  test('starts with the verdict and the state, names the cluster, and has the id of every problem', () => {
    const verdict = assessCluster(view).verdict.toUpperCase();
    expect(full.match(/\b(?:UNHEALTHY|HEALTHY|DEGRADED|AT RISK|NO WRITES)\b/g)).toEqual([
      ...new Set([verdict, getBadge(view).label]),
    ]);
    expect(full.split(':')[0]).toBe(verdict);
    expect(brief).toMatch(/^Checked cluster \w+ \(etcd [\d.]+\) at \S+Z\.$/m);
    for (const { cause } of view.causes) expect(full).toContain(`[${cause},`);
    for (const { check, severity } of view.findings) if (severity !== 'info') expect(full).toContain(`[${check}]`);
  });

  test('the details repeat no line of the brief text', () => {
    const details = full.slice(full.search(/^(?:Checked|Replayed) .*\n/m)).replace(/.*\n/, '');
    const sentences = brief
      .split('\n')
      .map((line) => line.replace(/^(?:[A-Z]+: |(?:why|do|don't|also)? {2,})(?:\d\. )?/, ''));
    expect(sentences.filter((line) => line.length > 30 && details.includes(line))).toEqual([]);
  });

  test('is red only if the state is', () => {
    const { color } = getBadge(view);
    expect(colorizeReport(full, color).includes('31m')).toBe(color === 'red');
  });
});

test('the details continue the step numbers of the brief text', () => {
  const report = formatCheckReport(views['quorum lost'] ?? blankView, options);
  const numbers = [...report.matchAll(/^ *(?:do)? +(\d)\. /gm)].map(([, number]) => Number(number));
  expect(numbers.length).toBeGreaterThan(3);
  expect(numbers).toEqual(numbers.map((_, index) => index + 1));
});

test.each([
  ['healthy', /^HEALTHY 3\/3 up, fsync [\d.]+ms, db \S+%\n$/],
  ['killed', /^AT RISK 2\/3 up, cp-1 down, fsync /],
  ['quorum lost', /^NO WRITES 1\/3 up, cp-1 and cp-2 down, no quorum, /],
  ['nospace', /^NO WRITES 3\/3 up, database full, /],
  ['slow follower', /^DEGRADED 3\/3 up, slow disk cp-2, /],
])('-o status: %s', (name, expected) => {
  expect(batchFormatters.status(views[name] ?? blankView, options)).toMatch(expected);
});

test('-o status claims no member count without a member list', () => {
  expect(batchFormatters.status(blankView, options)).toBe('NO ANSWER\n');
});
