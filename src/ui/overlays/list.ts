import { backKey, type KeyContext, type LocalKey } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { createPrompt } from '../reduce/prompt.ts';
import { closeOverlay, type OverlayKind, type UiState, withList, withMessage } from '../state.ts';
import { type ListCursor, type ListRow, locateCursor } from '../widgets/list.ts';
import { scrollOverlay } from './page.ts';

/** What the rows of a list are made from, both for a frame and for a key. */
export type ListSource = Pick<KeyContext, 'state' | 'view' | 'host'>;

/** An overlay whose rows scroll, are filtered with `/` and expand with Enter. */
export type ListDefinition<Kind extends OverlayKind, Row extends ListRow> = Pick<
  OverlayRecord<Kind>,
  'opener' | 'watch'
> & {
  /** Returns the rows that match the filter. Those in `state.list.expanded` are followed by their children. */
  readonly listRows: (source: ListSource) => readonly Row[];
  /** Draws the heading and the rows, the latter with `drawListRows`. */
  readonly draw: (props: OverlayProps, cursor: ListCursor<Row>) => readonly Line[];
  /** The list has its own filter in `state.list.filter`, or shares `state.filter` with the panes. */
  readonly filter: { readonly scope: 'list' | 'screen'; readonly label?: string };
  readonly expand: {
    readonly hint: string;
    /** Returns the reason why a row does not expand. */
    readonly guard?: (row: Row) => string | undefined;
    /** If this is set, an expanded row gets a page of its own, from which Esc returns to the list. */
    readonly drawPage?: (row: Row, props: OverlayProps) => readonly Line[];
  };
  /** Further keys. */
  readonly keys?: (context: KeyContext, getCursor: () => ListCursor<Row>) => readonly LocalKey[];
  /** What `y` copies in place of the screen. */
  readonly copy?: { readonly hint: string; readonly format: (row: Row) => readonly string[] };
};

export function createListOverlay<Kind extends OverlayKind, Row extends ListRow>(
  definition: ListDefinition<Kind, Row>,
): OverlayRecord<Kind> {
  const { listRows, draw, filter, expand, keys, copy, ...record } = definition;
  const locate = (source: ListSource) => locateCursor(listRows(source), source.state.list);
  const findPageRow = ({ list }: UiState, { selected }: ListCursor<Row>) =>
    expand.drawPage && selected && list.expanded.includes(selected.key) ? selected : undefined;
  return {
    ...record,
    draw(props) {
      const cursor = locate(props);
      const pageRow = findPageRow(props.state, cursor);
      return (pageRow && expand.drawPage?.(pageRow, props)) ?? draw(props, cursor);
    },
    keys(context) {
      const { state } = context;
      // The footer asks for the keys in every frame, and needs no rows.
      const getCursor = () => locate(context);
      return [
        backKey,
        { keys: ['enter'], hint: ['Enter', expand.hint], press: () => toggleRow(state, getCursor().selected, expand) },
        ...(keys?.(context, getCursor) ?? []),
        {
          keys: ['/'],
          hint: ['/', 'filter'],
          press: () => openFilter(expand.drawPage ? collapse(state) : state, filter),
        },
        { hint: ['y', copy?.hint ?? 'copy'] },
      ];
    },
    back(context) {
      const { state } = context;
      if (findPageRow(state, locate(context))) return collapse(state);
      return state.list.filter === '' ? closeOverlay(state) : withList(state, { filter: '' });
    },
    move(step, context) {
      const cursor = locate(context);
      if (findPageRow(context.state, cursor)) return scrollOverlay(context.state, step);
      return withList(context.state, { selectedKey: cursor.rows[step(cursor.index, cursor.rows.length)]?.key });
    },
    copy(context) {
      const { selected } = locate(context);
      return selected && copy?.format(selected);
    },
  };
}

/** On a child, Enter collapses its parent. */
function toggleRow<Row extends ListRow>(
  state: UiState,
  selected: Row | undefined,
  { guard }: ListDefinition<OverlayKind, Row>['expand'],
): UiState {
  if (selected === undefined) return state;
  const reason = guard?.(selected);
  if (reason !== undefined) return withMessage(state, reason);
  const key = selected.parentKey ?? selected.key;
  const { expanded } = state.list;
  const toggled = expanded.includes(key) ? expanded.filter((other) => other !== key) : [...expanded, key];
  return { ...withList(state, { selectedKey: key, expanded: toggled }), overlayScroll: 0 };
}

function openFilter(state: UiState, { scope, label }: ListDefinition<OverlayKind, ListRow>['filter']): UiState {
  return {
    ...withList(state, { filter: '' }),
    prompt: createPrompt(scope === 'list' ? 'listFilter' : 'filter', label),
  };
}

const collapse = (state: UiState): UiState => withList(state, { expanded: [] });
