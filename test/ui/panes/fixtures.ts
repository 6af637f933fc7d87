import { makeMember } from '../../../lab/samples/samples.ts';
import { makeClusterView, makeMemberView, viewTimeMs } from '../../../lab/samples/views.ts';
import type { Reading } from '../../../src/model/core/reading.ts';
import type { Level } from '../../../src/model/core/severity.ts';
import { type MetricId, metricIds } from '../../../src/model/metrics/registry.ts';
import type { Trend, TrendRequest } from '../../../src/model/metrics/trends.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { Alert, EventEntry, Finding } from '../../../src/model/view/finding.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';
import { measureWidth } from '../../../src/text/width.ts';
import type { Line, PaneContext } from '../../../src/ui/pane.ts';
import { initialState } from '../../../src/ui/state.ts';
import { toHistogram } from '../fake-monitor.ts';

export const defaultUiState = initialState;

export function makePaneReading(value: number | undefined, level: Level = 'ok'): Reading {
  return { value, level };
}

const healthyValues: Partial<Record<MetricId, number>> = {
  walFsyncP99: 0.0041,
  backendCommitP99: 0.0098,
  applyBacklog: 0,
  quotaUsedRatio: 0.26,
  quotaBytes: 8 * 2 ** 30,
  dbSizeBytes: 2.1 * 2 ** 30,
  dbInUseBytes: 1.3 * 2 ** 30,
  dbInUseRatio: 0.61,
  dbGrowthBytesPerSecond: 320,
  cpuCores: 0.031,
  residentBytes: 412 * 2 ** 20,
  openFdsRatio: 0.01,
  uptimeSeconds: 271,
};

export function makePaneMember(id: string, label: string, changes: Partial<MemberView> = {}): MemberView {
  const readings = Object.fromEntries(
    metricIds.map((metric) => [
      metric,
      {
        value: healthyValues[metric],
        level: healthyValues[metric] === undefined ? 'unknown' : 'ok',
        windowSeconds: metric === 'dbGrowthBytesPerSecond' ? 1800 : 60,
      },
    ]),
  ) as Record<MetricId, Reading>;
  // The sample has no status or metrics, because the panes show only the readings.
  const { name, endpoint, peerUrls, clientUrls, learner } = makeMember(label, { id }, 0);
  const sample = { id, name, endpoint, peerUrls, clientUrls, learner };
  return makeMemberView(label, { id, readings, startedAt: undefined, sample, ...changes });
}

/** Builds a view of these members, with the second one as the leader. */
export function makePaneView(members: readonly MemberView[], changes: Partial<ClusterView> = {}): ClusterView {
  const { id, label: name } = members[1] ?? {};
  const since = viewTimeMs - 240_000;
  return makeClusterView(members, {
    freshness: { state: 'complete', completeAt: viewTimeMs },
    watchedSeconds: 240,
    quorum: { state: 'ok', voters: members.length, healthy: members.length, needed: 2, canLose: 1 },
    leader: {
      ...{ id, name, since, changes: 0, coveredSeconds: 240 },
      spans: [{ fromAt: since, toAt: viewTimeMs, id, name, term: 42n }],
    },
    ...{ revisionPerSecond: undefined, compactRevision: undefined, clusterVersion: undefined },
    ...{ storageVersion: undefined, versions: ['3.6.4'], totals: {}, alarms: [], rtt: {}, events: [] },
    ...changes,
  });
}

/**
 * Builds a trend that ends now, with `values` in the rightmost columns and gaps before them. `failed` holds negative
 * column indexes, counted from the right.
 */
export function makeTrend(values: readonly (number | undefined)[], failed: readonly number[] = []) {
  return (request: TrendRequest): Trend => {
    const pad = Math.max(0, request.columns - values.length);
    const padded = [
      ...Array.from({ length: pad }, () => undefined),
      ...values.slice(-request.columns || values.length),
    ];
    const visible = request.columns === 0 ? [] : padded;
    return {
      startAt: viewTimeMs - request.columns * request.secondsPerColumn * 1000,
      values: visible,
      means: visible,
      histograms: visible.map(toHistogram),
      failed: visible.map((_, index) => failed.includes(index - visible.length)),
    };
  };
}

export function makePaneContext(changes: Partial<PaneContext> & { readonly view: ClusterView }): PaneContext {
  const diagnosis = getDiagnosis(changes.view);
  const state = changes.state ?? defaultUiState;
  return {
    trend: makeTrend([]),
    diagnosis,
    state,
    columns: 80,
    rows: 4,
    display: { glyphs: 'ascii', colors: 'none' },
    now: viewTimeMs,
    ...changes,
  };
}

/** Builds a view of three members, the third of which has a slow disk. */
export function makeSlowDiskView(changes: Partial<ClusterView> = {}): ClusterView {
  const cp3 = makePaneMember('d2034aa1', 'cp-3', { health: 'SLOW', level: 'warning' });
  const slow = {
    ...cp3,
    readings: {
      ...cp3.readings,
      walFsyncP99: makePaneReading(0.0382, 'warning'),
      backendCommitP99: makePaneReading(0.061, 'warning'),
      applyBacklog: makePaneReading(198),
    },
  };
  const members = [makePaneMember('8e9e05c5', 'cp-1'), makePaneMember('b71f2c10', 'cp-2', { role: 'leader' }), slow];
  return makePaneView(members, {
    findings: [fsyncFinding, commitFinding],
    alerts: [
      makeAlert(fsyncFinding, viewTimeMs - 23_000, [0.004, 0.0714]),
      makeAlert(commitFinding, viewTimeMs - 21_000, [0.0091, 0.118]),
    ],
    events: [
      makeEvent('WARN', viewTimeMs - 21_000, 'cp-3', commitFinding.text, 'backend-commit-p99 d2034aa1'),
      makeEvent('WARN', viewTimeMs - 23_000, 'cp-3', fsyncFinding.text, 'wal-fsync-p99 d2034aa1'),
      makeEvent('MARK', viewTimeMs - 249_000, undefined, 'start drain cp-3'),
      makeEvent('OK', viewTimeMs - 271_000, 'cp-1', 'reachable again after 4.2 s (restart, 3.6.3 -> 3.6.4)'),
      makeEvent('CRIT', viewTimeMs - 275_000, 'cp-1', 'unreachable: ECONNREFUSED 10.0.0.11:2379 (quorum 2/3)'),
    ],
    ...changes,
  });
}

const fsyncFinding: Finding = {
  check: 'wal-fsync-p99',
  severity: 'warning',
  subjectType: 'member',
  subject: 'd2034aa1',
  subjectName: 'cp-3',
  value: 0.0382,
  threshold: 0.01,
  unit: 'seconds',
  text: 'WAL fsync p99 38.2 ms > 10 ms',
  shorter: ['fsync p99 38.2 ms > 10 ms', 'fsync p99 38.2 ms'],
  remedy: 'Look at its disk (iostat -x 1) and at other writers on the device.',
  source: 'etcd FAQ (10 ms)',
};
const commitFinding: Finding = {
  ...fsyncFinding,
  check: 'backend-commit-p99',
  value: 0.061,
  threshold: 0.025,
  text: 'backend commit p99 61.0 ms > 25 ms',
  shorter: ['commit p99 61.0 ms > 25 ms', 'commit p99 61.0 ms'],
};

function makeAlert(finding: Finding, raisedAt: number, [min, max]: readonly number[]): Alert {
  const { check, subject, subjectName, severity } = finding;
  return {
    key: `${check} ${subject}`,
    check,
    subject,
    subjectName,
    severity,
    raisedAt,
    flaps: 0,
    min,
    max,
    finding,
  };
}

export function makeEvent(
  kind: EventEntry['kind'],
  timeMs: number,
  subjectName: string | undefined,
  text: string,
  alertKey?: string,
): EventEntry {
  return { at: timeMs, kind, subject: subjectName, subjectName, text, alertKey };
}

export const toLineTexts = (lines: readonly Line[]) => lines.map((line) => line.map(({ text }) => text).join(''));
export const toScreenText = (lines: readonly Line[]) =>
  toLineTexts(lines)
    .map((line) => line.trimEnd())
    .join('\n');

/** Lists the differences between the size of a rendered pane and the rows and columns of its context. */
export function checkPaneSize(lines: readonly Line[], { rows, columns }: PaneContext): string[] {
  const errors = lines.flatMap((line, index) => {
    const width = line.reduce((sum, { text }) => sum + measureWidth(text), 0);
    return width === columns ? [] : [`line ${index} has ${width} of ${columns}`];
  });
  return lines.length === rows ? errors : [`${lines.length} of ${rows} lines`, ...errors];
}

export const listTones = (line: Line | undefined) => (line ?? []).map(({ text, tone }) => `${tone}:${text.trim()}`);
