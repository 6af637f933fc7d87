import { signals } from '../model/maintenance/signal.ts';
import { type Diagnosis, getDiagnosis } from '../model/summary/diagnosis.ts';
import { shortenViewNames } from '../model/view/short-names.ts';
import { blankView, type ClusterView } from '../model/view/view.ts';
import { placeCharts } from './charts/charts.ts';
import { type FrameFacts, isStale } from './header/freshness.ts';
import type { Host } from './host.ts';
import type { KeyContext } from './keys/key.ts';
import { computeLayout, type Layout, type LayoutNeeds } from './layout.ts';
import type { Display, PaneContext } from './pane.ts';
import { countAlertRows } from './panes/alerts.tsx';
import { countEndpointRows } from './panes/endpoints.tsx';
import { getOpenOverlay, stackedPanes } from './registry.ts';
import type { UiState } from './state.ts';

/** Everything that one frame is drawn from. The same frame always looks the same. */
export type Frame = KeyContext & {
  readonly facts: FrameFacts;
  /** The context of a pane that has the whole screen. */
  readonly context: PaneContext;
  readonly needs: LayoutNeeds;
  /** Undefined if only a status line fits. */
  readonly layout: Layout | undefined;
  readonly onScrolled?: PaneContext['onScrolled'];
};

export function buildFrame(
  host: Host,
  state: UiState,
  terminal: Display,
  columns: number,
  terminalRows: number,
): Frame {
  const { monitor } = host;
  // The banner of the demo takes the first row.
  const rows = host.getDemoCaption ? terminalRows - 1 : terminalRows;
  const pausedSample = state.paused;
  const fullView = pausedSample === undefined ? monitor.latest : monitor.viewAt(pausedSample);
  const view = fullView && host.replay?.seek?.hasPreview !== false ? shortenViewNames(fullView) : undefined;
  const facts: FrameFacts = {
    mode: host.mode,
    paused: pausedSample !== undefined,
    newestAt: (monitor.momentAt(monitor.newest) ?? monitor.latest)?.at ?? 0,
    now: host.now(),
    intervalSeconds: host.intervalSeconds,
    recordingBytes: host.recording?.bytes,
    replay: host.replay,
  };
  const shown = view ?? blankView;
  const diagnosis = diagnoseFrame(shown, facts);
  const display: Display = { ...terminal, showsRed: diagnosis.badge.color === 'red' };
  const context: PaneContext = {
    view: shown,
    diagnosis,
    trend: (request) => monitor.trend(request, pausedSample),
    state,
    display,
    columns,
    rows,
    now: facts.paused ? shown.at : Math.max(facts.now, shown.at),
    canAct: host.actionsDisabledReason === undefined,
  };
  const hasMembers = shown.members.length > 0;
  const needs: LayoutNeeds = {
    members: hasMembers ? Math.min(shown.members.length, maxMemberRows) : countEndpointRows(context, host),
    hasProceedLine: diagnosis.goOn !== undefined,
    alerts: countAlertRows(context),
    charts: hasMembers ? placeCharts(shown, diagnosis, state) : [],
    overlay: measureOverlay(state),
    requestRows: (stack) =>
      stackedPanes.flatMap(({ id, requestRows }) =>
        requestRows(context, stack).map((request) => ({ ...request, pane: id })),
      ),
  };
  const layout = computeLayout(columns, rows, needs, state);
  return { view, diagnosis, state, facts, columns, rows, display, context, needs, layout, host };
}

function measureOverlay(state: UiState): LayoutNeeds['overlay'] {
  const open = getOpenOverlay(state);
  if (open === undefined) return 'none';
  return open.record.showsMembers?.(open.overlay) ? 'belowTable' : 'full';
}

/** With more members, the table scrolls. */
const maxMemberRows = 7;

/** Without new samples, a healthy diagnosis becomes unknown. */
function diagnoseFrame(view: ClusterView, facts: FrameFacts): Diagnosis {
  const diagnosis = getDiagnosis(view);
  if (!isStale(view, facts)) return diagnosis;
  const goOn = diagnosis.goOn && signals.unknown('The last sample is stale.');
  if (diagnosis.badge.level !== 'ok' && diagnosis.badge.label !== 'NOTICE') return { ...diagnosis, goOn };
  const headline = 'The last sample was healthy. The current state is unknown.';
  return {
    ...diagnosis,
    badge: { label: 'UNKNOWN', level: 'unknown', color: 'gray' },
    headline,
    brief: 'The current state is unknown',
    short: undefined,
    effect: 'No new samples are arriving.',
    notes: [],
    goOn,
  };
}

export const createPaneContext = ({ context, onScrolled }: Frame, columns: number, rows: number): PaneContext => ({
  ...context,
  columns,
  rows,
  onScrolled,
});
