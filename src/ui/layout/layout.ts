import type { PaneId, UiState } from '../state.ts';
import { type Needs, type Stack, stackAlone, stacksOf } from './stacks.ts';

/** The rows of each part of the screen, from the top. The footer takes the last row. */
export type Layout = {
  /** The header includes the blank line below it. */
  readonly header: number;
  /** The member table, including its header row. */
  readonly table: number;
  /** The blank line below the table. */
  readonly gap: number;
  readonly alerts: number;
  /** The blank line below the alerts. */
  readonly alertsGap: number;
  readonly overlay: number;
  readonly stacks: readonly Stack[];
};

/** Below this size, the table, the counter and the alerts do not all fit. */
const minSize = { columns: 56, rows: 9 };

/** From this size on, a terminal has a footer and can show overlays, even if it has no room for the table. */
export const hasFooter = (columns: number, rows: number): boolean => columns >= 40 && rows >= 6;

const minDiagnosticRows = 4;

/**
 * Gives room to the header, the table and the first step, then to the other advice, the events and the charts. The table starts on the same line in every
 * state. Returns undefined if there is only room for a status line.
 */
export function layoutOf(columns: number, rows: number, needs: Needs, state: UiState): Layout | undefined {
  const { overlay } = state;
  const hasOverlay = overlay.kind !== 'none' && overlay.kind !== 'prompt';
  const isSmall = columns < minSize.columns || rows < minSize.rows;
  if (isSmall && !(hasFooter(columns, rows) && (hasOverlay || state.zoomed))) return undefined;
  const header = isSmall ? 1 : (state.header ? 2 : 1) + Number(needs.goOn) + Number(rows >= 12);
  const body = rows - header - 1;
  const empty: Layout = { header, table: 0, gap: 0, alerts: 0, alertsGap: 0, overlay: 0, stacks: [] };
  const fitTable = (reserved: number) => 1 + Math.max(1, Math.min(needs.members, body - 1 - reserved));
  if (overlay.kind === 'diagnostic' && overlay.question === undefined && !isSmall) {
    const table = fitTable(minDiagnosticRows);
    const gap = Number(body - table > 2 * minDiagnosticRows);
    return { ...empty, table, gap, overlay: body - table - gap };
  }
  if (hasOverlay) return { ...empty, overlay: body };
  if (state.zoomed && state.focus === 'members') return { ...empty, table: body };
  if (state.zoomed && state.focus === 'advice') return { ...empty, alerts: body };
  if (state.zoomed) return { ...empty, stacks: [stackAlone(columns, body, needs, state.focus)] };
  const isHidden = (pane: PaneId) => state.hidden.includes(pane);
  const wanted = isHidden('advice') ? { min: 0, compact: 0, full: 0 } : needs.alerts;
  const table = isHidden('members') ? 1 : fitTable(wanted.min);
  const gap = Number(body - table > Math.max(1, Math.min(wanted.compact, 4)));
  const room = body - table - gap;
  const alerts = Math.min(room, rows >= 30 ? wanted.full : wanted.compact);
  const alertsGap = Number(alerts > 0 && room - alerts > (alerts > 1 ? 1 : 4));
  // A tall screen has a blank line above the footer.
  const rest = room - alerts - alertsGap - Number(rows >= 30);
  return { ...empty, table, gap, alerts, alertsGap, stacks: stacksOf(columns, rest, needs, state) };
}

/** Returns the panes on the screen, in the order of Tab. */
export function visiblePanes(layout: Layout | undefined, { hidden, zoomed }: UiState): readonly PaneId[] {
  if (layout === undefined) return ['members'];
  return [
    ...(layout.table > 0 && (zoomed || !hidden.includes('members')) ? (['members'] as const) : []),
    ...(layout.alerts > 0 ? (['advice'] as const) : []),
    ...layout.stacks.flatMap(({ slots }) => slots.map(({ pane }) => pane)),
  ];
}
