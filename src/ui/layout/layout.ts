import type { PaneId, UiState } from '../state.ts';
import { leastChart, type Needs, type Stack, stacksOf } from './stacks.ts';

/** Which part of the screen gets which room: from the top the header, the advice, the members, and the stacks beside each other. */
export type Layout =
  | { readonly mode: 'line' }
  | {
      readonly mode: 'screen';
      readonly header: number;
      /** Blank lines between neighbours. */
      readonly gap: 0 | 1;
      readonly advice: number;
      /** Rows of the member table, its heading included; 0 while an overlay or a zoomed pane has the room. */
      readonly table: number;
      /** Set when one thing fills the body: a zoomed pane or an overlay. */
      readonly whole?: { readonly rows: number; readonly pane?: PaneId | undefined } | undefined;
      /** Rows of what stands under the table. */
      readonly under: number;
      readonly stacks: readonly Stack[];
    };

const footer = 1;
const mostMembers = 7;

/** What fits where: the verdict first, then the footer, the members, what to do, what happened, a chart, the rest. */
export function layoutOf(columns: number, rows: number, needs: Needs, state: UiState): Layout {
  if (columns < 40 || rows < 6) return { mode: 'line' };
  const header = (state.header && rows >= (needs.goOn ? 12 : 8) ? 2 : 1) + (needs.goOn ? 1 : 0);
  const gap = rows >= 12 ? 1 : 0;
  const screen = { mode: 'screen', header, gap, advice: 0, table: 0, under: 0, stacks: [] } as const;
  const body = rows - header - footer - gap;
  if (fillsBody(state)) return { ...screen, whole: { rows: body } };
  if (state.zoomed && state.focus === 'members') return { ...screen, table: body };
  if (state.zoomed) return { ...screen, whole: { rows: body, pane: state.focus } };
  const listed = Math.max(1, Math.min(needs.members, mostMembers, body - 1));
  const table = state.hidden.includes('members') ? 0 : 1 + listed;
  // On a tall screen the footer stands apart.
  const rest = body - (table > 0 ? table + gap : 0) - (rows >= 30 ? 1 : 0);
  // Two lines of what happened stay whatever there is to advise, and a chart where the first steps leave room for it.
  const room = rest - gap - 2;
  const most = Math.max(Math.min(needs.firstAdvice, room), room - gap - leastChart);
  const advice = rows < 16 || state.hidden.includes('advice') ? 0 : Math.max(0, Math.min(needs.advice, most));
  const under = Math.max(0, rest - (advice > 0 ? advice + gap : 0));
  return { ...screen, advice, table, under, stacks: stacksOf(columns, under, needs, state) };
}

/** The panes of a layout in the order of Tab. */
export function visiblePanes(layout: Layout): readonly PaneId[] {
  if (layout.mode === 'line') return ['members'];
  if (layout.whole?.pane) return [layout.whole.pane];
  return [
    ...(layout.advice > 0 ? (['advice'] as const) : []),
    ...(layout.table > 0 ? (['members'] as const) : []),
    ...layout.stacks.flatMap(({ slots }) => slots.map(({ pane }) => pane)),
  ];
}

function fillsBody({ overlay }: UiState): boolean {
  return overlay.kind !== 'none' && overlay.kind !== 'prompt';
}
