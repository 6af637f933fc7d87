import type { TrendRequest } from '../model/metrics/trends.ts';
import { type Diagnosis, diagnosisOf } from '../model/summary/diagnosis.ts';
import { blankView } from '../model/view/blank-view.ts';
import { withShortNames } from '../model/view/short-view.ts';
import type { ClusterView } from '../model/view/view.ts';
import { chartsFor } from './charts/charts.ts';
import { adviceRows } from './header/advice.ts';
import { type FrameFacts, isStale } from './header/freshness.ts';
import type { Host } from './host.ts';
import { layoutOf } from './layout/layout.ts';
import { type Needs, sideColumns } from './layout/stacks.ts';
import type { Look, PaneProps } from './pane.ts';
import { mayRows } from './panes/may.ts';
import { writersNeed } from './panes/writers.ts';
import type { UiState } from './state.ts';

/** All that one frame is drawn from; the same frame always looks the same. */
export type Frame = ReturnType<typeof frameOf> & Pick<PaneProps, 'scrolledTo'>;

/** The frame that host and state amount to in a terminal of this size. */
export function frameOf(host: Host, state: UiState, look: Look, columns: number, rows: number) {
  const { monitor } = host;
  const number = state.paused;
  const whole = number === undefined ? monitor.latest : monitor.viewAt(number);
  const view = whole && withShortNames(whole);
  const facts: FrameFacts = {
    mode: host.mode,
    paused: number !== undefined,
    newestAt: monitor.latest?.at ?? 0,
    now: host.now(),
    intervalSeconds: host.intervalSeconds,
    recordingBytes: host.recording?.bytes,
    replay: host.replay,
  };
  const diagnosis = diagnosisNow(view ?? blankView, facts);
  const needs: Needs = {
    members: view?.members.length ?? 0,
    goOn: diagnosis.goOn !== undefined,
    ...adviceRows(diagnosis, look, columns),
    may: view ? mayRows(view, diagnosis, state, sideColumns(columns)) : 0,
    writers: writersNeed(view ?? blankView, diagnosis),
  };
  return {
    view,
    diagnosis,
    charts: chartsFor(view ?? blankView, diagnosis, state),
    trend: (request: TrendRequest) => monitor.trend(request, number),
    state,
    facts,
    columns,
    rows,
    look,
    needs,
    layout: layoutOf(columns, rows, needs, state),
    host,
  };
}

/** That all was well says nothing of now when no samples come any more. */
function diagnosisNow(view: ClusterView, facts: FrameFacts): Diagnosis {
  const diagnosis = diagnosisOf(view);
  if (!isStale(view, facts)) return diagnosis;
  const goOn = diagnosis.goOn && ({ word: 'WAIT', text: 'The last sample is stale.' } as const);
  if (diagnosis.badge.level !== 'ok' && diagnosis.badge.word !== 'NOTICE') return { ...diagnosis, goOn };
  const headline = 'The last sample was healthy. The current state is unknown.';
  return {
    ...diagnosis,
    badge: { word: 'UNKNOWN', level: 'unknown' },
    headline,
    brief: 'The current state is unknown',
    short: undefined,
    effect: 'No new samples are arriving.',
    notes: [],
    goOn,
  };
}

/** What a pane of this frame is given, for its room. */
export function paneProps(frame: Frame, view: ClusterView, columns: number, rows: number): PaneProps {
  const { trend, state, look, facts, diagnosis, charts, scrolledTo } = frame;
  const now = facts.paused ? view.at : Math.max(facts.now, view.at);
  const acts = frame.host.whyNoActions === undefined;
  return { view, diagnosis, charts, trend, state, look, columns, rows, now, acts, scrolledTo };
}
