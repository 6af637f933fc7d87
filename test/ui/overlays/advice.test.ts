import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import type { UnknownValue } from '../../../src/model/core/reading.ts';
import type { Cause } from '../../../src/model/view/cause.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';
import { quoteShellArg } from '../../../src/util/strings.ts';
import { makeCause } from '../../model/make-cause.ts';
import { makePaneMember, makePaneView, makeSlowDiskView, toScreenText } from '../panes/fixtures.ts';
import { drawOverlay } from './fixtures.ts';

const renderPage = (shown: ClusterView, columns = 80) =>
  toScreenText(drawOverlay({ kind: 'advice' }, { view: shown, columns, rows: 80 }));
const renderCausePage = (cause: Partial<Cause>, columns?: number) =>
  renderPage(makeSlowDiskView({ causes: [makeCause(cause)] }), columns);

/** Returns the environment and arguments that `etcdctl` receives when a user pastes the command under "do". */
function runPastedCommand(page: string, last: string): string[] {
  const [, pasted = ''] = new RegExp(`^  do {4}Run: *\\n(.*?${last})$`, 'ms').exec(page) ?? [];
  const script = `etcdctl() { printf '%s\\n' "$ETCDCTL_CACERT" "$ETCDCTL_ENDPOINTS" "$@"; }; ${pasted}`;
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\n').slice(0, -1);
}

describe('a command is valid shell as displayed', () => {
  const endpoints = [1, 2, 3, 4].map((number) => `https://10.0.0.${number}:2379`).join(',');
  const short = '/x/my own pki/ca.crt';
  const long = `/x/my pki/it's here/${'d'.repeat(150)}.crt`;

  test.each([
    ['with quoted words', short, 'https://10.0.0.1:2379'],
    ['with a word longer than a line', '/x/ca.crt', `${endpoints},${endpoints}`],
    ['with a quoted word longer than a line', long, endpoints],
  ])('%s', (_, certificate, asked) => {
    const command = `ETCDCTL_CACERT=${quoteShellArg(certificate)} ETCDCTL_ENDPOINTS=${asked} etcdctl alarm disarm`;
    for (let columns = 48; columns < 130; columns += 9) {
      const page = renderCausePage({ next: [{ command }] }, columns);
      expect(runPastedCommand(page, 'disarm')).toEqual([certificate, asked, 'alarm', 'disarm']);
    }
  });
});

test('a cause has all its evidence and all its steps, however long', () => {
  const numbers = ['one', 'two', 'three', 'four', 'five'];
  const evidence = numbers.map((word) => `the evidence number ${word}`);
  const next = numbers.map((word) => `do the step number ${word}`);
  const text = renderCausePage({
    evidence,
    next,
    against: 'not only the network',
    dont: 'restart cp-1',
    confidence: 'low',
  });
  for (const expected of [...evidence, ...next, 'not only the network', 'low confidence'])
    expect(text).toContain(expected);
  expect(text).toMatch(/^ {2}why {3}the evidence number one$/m);
  expect(text).toMatch(/^ {2}do {4}1\. do the step number one$/m);
  expect(text).toMatch(/^ {2}don't {1}restart cp-1$/m);
  expect(text).not.toContain('~');
});

test('explained findings are not repeated, and unexplained ones have their own remedy', () => {
  const { findings } = makeSlowDiskView();
  const [fsync, commit] = findings;
  if (fsync === undefined || commit === undefined) throw new Error('the slow disk has two findings');
  const text = renderPage(makeSlowDiskView({ causes: [makeCause({ because: [fsync.check], explains: [fsync] })] }));
  expect(text).not.toContain(fsync.text);
  expect(text).toContain(`cp-3: ${commit.text}`);
  expect(text).toContain('Look at its disk (iostat -x 1)');
  expect(text).toContain('etcd FAQ');
});

test('shows the exports for short commands once', () => {
  const text = renderCausePage({ exports: 'eval "$(etcdoc env)"', next: [{ command: 'etcdctl defrag' }] });
  expect(text.replace(/\s+/g, ' ').split('on the main screen: eval "$(etcdoc env)"')).toHaveLength(2);
});

describe('an unmeasured check', () => {
  const blind = (id: string, fsync: UnknownValue, commit = fsync): MemberView => {
    const base = makePaneMember(id, id);
    const without = (unknown: UnknownValue) => ({ level: 'unknown', unknown }) as const;
    return { ...base, readings: { ...base.readings, walFsyncP99: without(fsync), backendCommitP99: without(commit) } };
  };
  const renderText = (...members: readonly MemberView[]) => renderPage(makePaneView(members)).replace(/\s+/g, ' ');

  test('is listed with its subject and reason', () => {
    const without = { reason: 'no-metrics' } as const;
    expect(renderText(blind('x', without), blind('y', without))).toContain(
      'not measured on x, y: WAL fsync p99, backend commit p99 (no metrics)',
    );
  });

  test('shows one shared remaining time', () => {
    const young = (secondsLeft: number) => ({ reason: 'collecting', secondsLeft }) as const;
    expect(renderText(blind('x', young(39.2)))).toContain('backend commit p99 (needs 40s more)');
    expect(renderText(blind('x', young(2), young(39.2)))).toContain('(needs up to 40s more)');
  });
});

test('is empty for a healthy cluster', () => {
  expect(renderPage(makePaneView([makePaneMember('a', 'cp-1')]))).toContain(
    'no problem was found in what could be measured',
  );
});
