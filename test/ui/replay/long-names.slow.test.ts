import { describe, expect, test } from 'vitest';
import { toDaemonLogEntry } from '../../../src/daemon/log/daemon-log.ts';
import type { Monitor } from '../../../src/model/monitor.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { formatCheckReport } from '../../../src/report/check-text.ts';
import type { FormatId } from '../../../src/report/format-id.ts';
import { batchFormatters } from '../../../src/report/formats.ts';
import { renderReplayScreen, replayUntil } from './replay.ts';

const clusters: readonly (readonly [whole: readonly string[], short: readonly string[]])[] = [
  [
    ['k8s-control-plane-1', 'k8s-control-plane-2', 'k8s-control-plane-3'],
    ['plane-1', 'plane-2', 'plane-3'],
  ],
  [
    [
      'ip-10-0-11-23.eu-central-1.compute.internal',
      'ip-10-0-12-7.eu-central-1.compute.internal',
      'ip-10-0-13-101.eu-central-1.compute.internal',
    ],
    ['11-23', '12-7', '13-101'],
  ],
  [
    ['東京データセンター制御平面一号', '東京データセンター制御平面二号', '東京データセンター制御平面三号'],
    ['~平面一号', '~平面二号', '~平面三号'],
  ],
  [
    ['rke2-prod-a-server-1-3b9e0f77', 'rke2-prod-a-server-2-c04d55e1', 'rke2-prod-a-server-3-8f2c1d9a'],
    ['server-1', 'server-2', 'server-3'],
  ],
];

const sizes = [
  [60, 12],
  [80, 24],
  [120, 40],
  [200, 50],
] as const;

/** Replays up to just after a member is killed, with these member names. */
const replayWithNames = (names: readonly string[]) =>
  replayUntil('member-killed', 16, 30, { 'cp-1': names[0] ?? '', 'cp-2': names[1] ?? '', 'cp-3': names[2] ?? '' });

const getLatestView = (monitor: Monitor): ClusterView => {
  if (!monitor.latest) throw new Error('the recording is empty');
  return monitor.latest;
};

const print = (id: FormatId | 'text', view: ClusterView) =>
  (id === 'text' ? formatCheckReport : batchFormatters[id])(view, { failOn: 'critical' });

test.each([
  ['upper case', ['NODE-A', 'NODE-B', 'NODE-C'], ['NODE-A', 'NODE-B', 'NODE-C']],
  ['no names, told apart by their ids', ['', '', ''], ['3779f08e', 'b854a81e', 'c4dded6a']],
  ['one name of three', ['', 'etcd-1', ''], ['3779f08e', 'etcd-1', 'c4dded6a']],
])('members with %s have a line each at every size', async (_, whole, short) => {
  const monitor = await replayWithNames(whole);
  for (const [columns, rows] of sizes) {
    const lines = renderReplayScreen(monitor, columns, rows).split('\n');
    for (const name of short) expect(lines.filter((line) => line.slice(2).startsWith(`${name} `))).toHaveLength(1);
    expect(lines[0]).toContain(`${short[0]} is unreach`);
  }
});

describe.each(clusters)('%j', (whole, short) => {
  test.each(sizes)('are distinguishable everywhere at %ix%i', async (columns, rows) => {
    const screen = renderReplayScreen(await replayWithNames(whole), columns, rows);
    const lines = screen.split('\n');
    // The table has one row per member, labeled with the unique part of its name.
    for (const name of short) expect(lines.filter((line) => line.slice(2).startsWith(`${name} `))).toHaveLength(1);
    expect(screen).toMatch(new RegExp(`^ AT RISK {2}(${short.join('|')})( is unreachable|: member down)`));
    if (rows > 12) expect(screen).toMatch(new RegExp(`■ (${short.join('|')}) down`));
    for (const name of whole) expect(screen).not.toContain(name.slice(0, 7));
  });

  test('are shortened in report tables and the status line', async () => {
    const view = getLatestView(await replayWithNames(whole));
    for (const name of short)
      expect(print('text', view)).toMatch(new RegExp(`^${name} +(leader|follower|unknown) `, 'm'));
    expect(print('line', view)).toMatch(new RegExp(` L=(${short.join('|')}) `));
  });

  test('appear in full in the detail view, JSON and alert lines', async () => {
    const monitor = await replayWithNames(whole);
    const view = getLatestView(monitor);
    const [first = ''] = whole;
    expect(renderReplayScreen(monitor, 80, 24, { overlay: { kind: 'detail' } })).toContain(first);
    for (const name of whole) expect(print('ndjson', view)).toContain(`"${name}"`);
    const alert = view.alerts.find(({ check }) => check === 'member-down');
    if (!alert) throw new Error('no alert of the member that is down');
    const { severity } = alert;
    const outputs = {
      kind: 'alert',
      at: view.at,
      state: 'firing',
      occasion: 'raised',
      alert,
      severity,
      forSeconds: 0,
    } as const;
    expect(whole).toContain(toDaemonLogEntry(outputs, 'host').fields.member);
  });
});
