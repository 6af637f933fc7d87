import type { PaneId } from '../model/view/view-options.ts';
import { measureWidth } from '../text/width.ts';
import { clamp } from '../util/math.ts';
import { layOutStacks, type Stack, type StackNeeds } from './stacks.ts';
import type { UiState } from './state.ts';

/** The rows of each part of the screen, from the top. The footer takes the rest. */
export type Layout = {
  /** The header includes the blank line below it. */
  readonly header: number;
  /** The member table, including its header row. */
  readonly table: number;
  /** The blank line below the table. */
  readonly tableGap: number;
  readonly alerts: number;
  /** The blank line below the alerts. */
  readonly alertsGap: number;
  readonly overlay: number;
  readonly stacks: readonly Stack[];
};

/** The rows that each pane needs for its content. */
export type LayoutNeeds = StackNeeds & {
  /** Whether the header has the line that says whether a maintenance can proceed. */
  readonly hasProceedLine: boolean;
  /** How much of the screen the open overlay takes. */
  readonly overlay: 'none' | 'belowTable' | 'full';
  /** `min` holds the first step, `compact` all advice, and `full` also one line per breach. */
  readonly alerts: { readonly min: number; readonly compact: number; readonly full: number };
};

/** Below this size, the table, the leader-change counter and the alerts do not all fit. */
const minSize = { columns: 56, rows: 9 };

/** From this size on, a terminal has a footer and can show overlays, even if it has no room for the table. */
export const hasFooter = (columns: number, rows: number): boolean => columns >= 40 && rows >= 6;

/** The first two keys of every footer fit into this. */
export const minKeyColumns = 'Esc back   q quit'.length;

/** A message that leaves no room for keys gets its own row. */
export const countFooterRows = (state: UiState, columns: number): number =>
  state.message && !state.prompt && measureWidth(state.message.text) + 2 + minKeyColumns > columns ? 2 : 1;

const minOverlayRows = 4;

/**
 * Allocates rows to the header, the table and the first advice step, then to the other advice, the events and the
 * charts. The table starts on the same line in every state. Returns undefined if only a status line fits.
 */
export function computeLayout(columns: number, rows: number, needs: LayoutNeeds, state: UiState): Layout | undefined {
  const hasOverlay = needs.overlay !== 'none';
  const isSmall = columns < minSize.columns || rows < minSize.rows;
  if (isSmall && !(hasFooter(columns, rows) && (hasOverlay || state.zoomed))) return undefined;
  const header = isSmall ? 1 : (state.hasFullHeader ? 2 : 1) + Number(needs.hasProceedLine) + Number(rows >= 12);
  const body = rows - header - countFooterRows(state, columns);
  const empty: Layout = { header, table: 0, tableGap: 0, alerts: 0, alertsGap: 0, overlay: 0, stacks: [] };

  if (needs.overlay === 'belowTable' && !isSmall) {
    const table = fitTable(needs, body - minOverlayRows);
    const tableGap = Number(body - table > 2 * minOverlayRows);
    return { ...empty, table, tableGap, overlay: body - table - tableGap };
  }
  if (hasOverlay) return { ...empty, overlay: body };
  if (state.zoomed && state.focus === 'members') return { ...empty, table: body };
  if (state.zoomed && state.focus === 'advice') return { ...empty, alerts: body };
  if (state.zoomed) return { ...empty, stacks: [layOutZoomed(columns, body, needs, state.focus)] };
  return { ...empty, ...layOutPanes(columns, rows, body, needs, state) };
}

const fitTable = ({ members }: LayoutNeeds, maxRows: number): number => 1 + clamp(members, 1, maxRows - 1);

function layOutPanes(columns: number, rows: number, body: number, needs: LayoutNeeds, state: UiState) {
  const isHidden = (pane: PaneId) => state.hidden.includes(pane);
  const requested = isHidden('advice') ? { min: 0, compact: 0, full: 0 } : needs.alerts;
  const table = isHidden('members') ? 1 : fitTable(needs, body - requested.min);
  // In a low pane, a line of advice is worth more than the blank line.
  const tableGap = Number(body - table > clamp(requested.compact, 1, 8));
  const available = body - table - tableGap;
  const alerts = Math.min(available, rows >= 30 ? requested.full : requested.compact);
  const alertsGap = Number(alerts > 0 && available - alerts > (alerts > 1 ? 1 : 4));
  // A tall screen has a blank line above the footer.
  const rest = available - alerts - alertsGap - Number(rows >= 30);
  return { table, tableGap, alerts, alertsGap, stacks: layOutStacks(columns, rest, needs, state) };
}

/** In Tab order. */
export function listVisiblePanes(layout: Layout | undefined, { hidden, zoomed }: UiState): readonly PaneId[] {
  if (layout === undefined) return ['members'];
  return [
    ...(layout.table > 0 && (zoomed || !hidden.includes('members')) ? (['members'] as const) : []),
    ...(layout.alerts > 0 ? (['advice'] as const) : []),
    ...layout.stacks.flatMap(({ slots }) => slots.map(({ pane }) => pane)),
  ];
}

function layOutZoomed(columns: number, rows: number, { charts }: LayoutNeeds, pane: PaneId): Stack {
  const hasAxis = charts.some((placed) => placed.pane === pane);
  return { columns, slots: [{ pane, rows: rows - Number(hasAxis), hasAxis }] };
}
