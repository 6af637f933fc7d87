import { describe, expect, test } from 'vitest';
import { makeSample, makeWrites } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { WriterSample, WritesSample } from '../../../src/model/sample/writes-sample.ts';
import { initialState, type UiState } from '../../../src/ui/state.ts';
import { makeScreen } from '../make-screen.ts';
import { renderReplayScreen } from '../replay/replay.ts';

const makeRow = (resource: string, writer: string | undefined, puts: number, more: Partial<WriterSample> = {}) => ({
  ...{ resource, writer, puts, namespace: 'ci' },
  ...more,
});
const busy = makeWrites([
  makeRow('configmaps', 'label-sync', 100, {
    keys: [{ key: '/registry/configmaps/ci/labels-7', writes: 60, bytes: 6e5 }],
  }),
  makeRow('leases', 'kubelet', 4, { namespace: 'kube-node-lease' }),
  makeRow('pods', undefined, 0, { deletes: 6, namespace: 'web' }),
  makeRow('pods', undefined, 0, { deletes: 2, namespace: 'ci' }),
  makeRow('nodes', 'kubelet', 1, { namespace: undefined, bytes: 2e5 }),
]);

/** Renders the screen after six samples that all have these writes. */
function renderLines(
  writes: WritesSample | undefined,
  state: Partial<UiState> = {},
  columns = 120,
  rows = 40,
): string[] {
  const monitor = createMonitor({ windowSeconds: 30 });
  for (let seconds = 0; seconds <= 10; seconds += 2)
    monitor.push({ ...makeSample({ seconds, members: { a: {}, b: {}, c: {} } }), ...(writes && { writes }) });
  return renderReplayScreen(monitor, columns, rows, { focus: 'members', ...state }).split('\n');
}

const zoomedState = { focus: 'writers', zoomed: true } as const;
/** Returns the writer and resource of the first rows below the header, without the numbers. */
const listWriterOrder = (lines: readonly string[]) => {
  const from = lines.findIndex((line) => line.startsWith('WRITER')) + 1;
  return lines.slice(from, from + 4).map((line) => line.trim().split(/ {2,}/).slice(0, 2).join(': '));
};

test('next to the charts, each writer has one row with its whole name, sorted by rate', () => {
  const manager = makeRow('leases', 'kube-controller-manager', 1);
  const lines = renderLines(makeWrites([...busy.writers, manager, makeRow('masterleases', undefined, 1)]));
  const at = lines.findIndex((line) => line.includes('Top writers'));
  expect(lines.slice(at + 1, at + 6).map((line) => line.slice(80).replace(/ +/g, ' '))).toEqual([
    'label-sync ▇▇▇▇▇▇▇▇▇▇ 50/s',
    'unknown pods ▇ 4/s',
    'kubelet ▇ 2.5/s',
    'kube-apiserver ▇ 0.5/s',
    'kube-controller-manager ▇ 0.5/s',
  ]);
});

/** The rows of the pane next to the charts. */
function listPaneRows(writes: WritesSample): string[] {
  const lines = renderLines(writes);
  const at = lines.findIndex((line) => line.includes('Top writers'));
  return lines.slice(at + 1, at + 1 + writes.writers.length).map((line) => line.slice(80).replace(/[ ▇]+/g, ' '));
}

test('a writer of few but large values comes first, and the rows then show bytes', () => {
  const writes = makeWrites([makeRow('leases', 'kubelet', 20), makeRow('configmaps', 'backup', 2, { bytes: 2 ** 21 })]);
  expect(listPaneRows(writes)).toEqual(['backup 60M/min', 'kubelet 352K/min']);
});

test('without any named writer, the rows have only the prefix', () => {
  const writes = makeWrites([2, 8].map((puts) => makeRow(`/app/${puts}/`, undefined, puts, { namespace: undefined })));
  expect(listPaneRows(writes)).toEqual(['/app/8/ 4/s', '/app/2/ 1/s']);
  expect(renderLines(writes, zoomedState, 100)[4]).toMatch(/^RESOURCE /);
});

test('the heading refers to the past once all frequent writers have stopped', () => {
  const after = (last: WritesSample) => {
    const monitor = createMonitor({ windowSeconds: 30 });
    for (let seconds = 0; seconds <= 10; seconds += 2)
      monitor.push({
        ...makeSample({ seconds, members: { a: {}, b: {}, c: {} } }),
        writes: seconds === 10 ? last : busy,
      });
    return renderReplayScreen(monitor, 120, 40, { focus: 'members' });
  };
  expect(after(busy)).toMatch(/Top writers +\d+\/s, /);
  expect(after(makeWrites([]))).toMatch(/Recent writers +\d+\/s, /);
});

describe('alone on the screen', () => {
  test('it says who writes what, where, how often and how much', () => {
    expect(renderLines(busy, zoomedState, 100)[3]).toMatch(/^Top writers +57\/s, 7.6M\/min$/);
    expect(listWriterOrder(renderLines(busy, zoomedState, 100))).toEqual([
      'label-sync: configmaps in ci',
      'unknown: pods, deleted, in web and ci',
      'kubelet: leases in kube-node-lease',
      'kubelet: nodes',
    ]);
  });

  test("follows the user's sort and filter", () => {
    const first = (state: Partial<UiState>) => listWriterOrder(renderLines(busy, { ...zoomedState, ...state }, 100))[0];
    expect(first({ writers: { sort: 'writes', inverted: false } })).toBe('label-sync: configmaps in ci');
    expect(first({ writers: { sort: 'writes', inverted: true } })).toBe('kubelet: nodes');
    expect(first({ writers: { sort: 'deletes', inverted: false } })).toBe('unknown: pods, deleted, in web and ci');
    expect(first({ filter: 'LEASES' })).toBe('kubelet: leases in kube-node-lease');
  });

  test('aggregates the remaining writers in one line', () => {
    const others = { puts: 40, deletes: 0, bytes: 9_000 };
    expect(renderLines({ ...busy, others }, zoomedState, 100).join('\n')).toMatch(/^and others, 20\/s *$/m);
  });

  test.each([
    [undefined, /available here\. Run etcdoc as root on a control-plane node, or pass --data-dir/],
    [makeWrites([], { seconds: 0, problem: 'only root can read the WAL in /x' }), /only root can read/],
    [makeWrites([], { seconds: 0 }), /waiting for the next sample/],
    [makeWrites([]), /no writes/],
  ])('explains an empty list', (writes, expected) =>
    expect(renderLines(writes, zoomedState).join(' ')).toMatch(expected),
  );
});

test('Enter opens the selected writer even when light writers are hidden', () => {
  const monitor = createMonitor({ windowSeconds: 300 });
  const rare = makeRow('leases', 'rare', 1, { bytes: 1 });
  for (let seconds = 0; seconds <= 60; seconds += 2) {
    const writes = makeWrites([makeRow('pods', 'often', 100), ...(seconds === 44 ? [rare] : [])]);
    monitor.push({ ...makeSample({ seconds, members: { a: {} } }), writes });
  }
  const view = monitor.latest;
  if (view === undefined) throw new Error('there is a view');
  expect(view.writes?.writers.map(({ writer }) => writer)).toEqual(['often', 'rare']);
  const state: UiState = { ...initialState, focus: 'writers', writers: { sort: 'writes', inverted: true } };
  const opened = makeScreen({ monitor, state }).press('enter');
  expect(opened.overlay).toEqual({ kind: 'writer', resource: 'pods', writer: 'often' });
});

test('one writer shows its keys', () => {
  const overlay = { kind: 'writer', resource: 'configmaps', writer: 'label-sync' } as const;
  const text = renderLines(busy, { overlay }, 80, 24).join('\n');
  expect(text).toMatch(/label-sync, configmaps/);
  expect(text).toMatch(/^\/registry\/configmaps\/ci\/labels-7 +>30\/s +>17M$/m);
});

test('shows a past writer when the screen is paused at that time', () => {
  const monitor = createMonitor({ windowSeconds: 4 });
  for (let seconds = 0; seconds <= 40; seconds += 2)
    monitor.push({
      ...makeSample({ seconds, members: { a: {}, b: {}, c: {} } }),
      writes: makeWrites([makeRow(seconds < 20 ? 'old' : 'new', 'x', 9)]),
    });
  const at = (paused: number | undefined) =>
    renderReplayScreen(monitor, 100, 24, { ...initialState, ...zoomedState, paused });
  expect(at(undefined)).toMatch(/^x +new in ci/m);
  expect(at(6)).toMatch(/^x +old in ci/m);
});
