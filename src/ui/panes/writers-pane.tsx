import type { ReactElement } from 'react';
import type { ReaderSource } from '../../model/view/readers.ts';
import { bindOpenKey, type KeyContext, type LocalKey } from '../keys/key.ts';
import type { PaneContext } from '../pane.ts';
import type { StackedPaneRecord } from '../records.ts';
import { cycle } from '../reduce/view-settings.ts';
import type { RowRequest, StackShape } from '../stacks.ts';
import { type UiState, withMessage, withOverlay, writerSorts } from '../state.ts';
import { blankLine } from '../widgets/lines.tsx';
import { getWriterCursor, orderWriters } from '../widgets/writer-list.ts';
import { countReaderRows, Readers, selectReaders } from './readers.tsx';
import { canExplainProblem, countWriterRows, selectWriters, Writers } from './writers.tsx';

/** The top writers, and also the top readers when it is zoomed. */
export const writersPane: StackedPaneRecord = {
  title: 'writers',
  digit: '0',
  opener: {
    keys: ['W'],
    group: 'members and writers',
    summary: 'writers and readers',
    help: "show the top writers and readers; s sorts, / filters, Enter lists a writer's keys",
  },
  position: 40,
  requestRows: requestWriterRows,
  render: (context, { host }) => renderLists(context, context.state.zoomed ? host.readers() : []),
  keys: listWriterKeys,
  watchZoomed: ({ host, redraw }) => ({ stop: host.watchReaders(redraw) }),
};

const minRows = 4;
const usualRows = 6;
/** The pane grows in steps, so that the events rarely move when a client starts to write. */
const rowsStep = 3;
const minRowsForReaders = 8;

function requestWriterRows(context: PaneContext, stack: StackShape): RowRequest[] {
  const writers = context.view.writes?.writers ?? [];
  if (writers.length === 0) return [];
  const requests: RowRequest[] = [{ priority: 'normal', min: minRows, max: usualRows }];
  if (canExplainProblem(context)) requests.push({ priority: 'urgent', min: minRows - 1, max: minRows });
  if (stack.kind === 'only') return requests;
  const count = new Set(writers.map(({ writer, resource }) => writer ?? resource)).size;
  const fullRows = Math.ceil((1 + count) / rowsStep) * rowsStep;
  return [...requests, { priority: 'growth', min: minRows, max: Math.min(fullRows, Math.floor(stack.rows / 3)) }];
}

/** Each list gets half of the rows, and those that the other one does not need. */
function renderLists(context: PaneContext, sources: readonly ReaderSource[]): ReactElement {
  const { rows } = context;
  if (sources.length === 0 || rows < minRowsForReaders) return <Writers {...selectWriters(context)} />;
  const writerRows = countWriterRows(context);
  const readerRows = Math.min(countReaderRows(sources), Math.max(Math.ceil(rows / 2), rows - 1 - writerRows));
  return (
    <>
      <Writers {...selectWriters({ ...context, rows: Math.min(writerRows, rows - 1 - readerRows) })} />
      {blankLine}
      <Readers {...selectReaders({ ...context, rows: readerRows }, sources)} />
    </>
  );
}

function listWriterKeys(context: KeyContext): readonly LocalKey[] {
  const { state } = context;
  const { writers } = state;
  return [
    bindOpenKey('keys', () => openSelectedWriter(context)),
    { keys: ['s', '>', '<'], hint: ['s', 'sort'], press: (key) => sortWriters(state, key === '<' ? -1 : 1) },
    { keys: ['I'], hint: undefined, press: () => ({ ...state, writers: { ...writers, inverted: !writers.inverted } }) },
  ];
}

function openSelectedWriter({ state, view }: KeyContext): UiState {
  const writers = view ? orderWriters(view, state) : [];
  const { resource, writer } = writers[getWriterCursor(writers, state)] ?? {};
  if (resource === undefined) return { ...state, zoomed: !state.zoomed };
  return withOverlay(state, { kind: 'writer', resource, writer });
}

function sortWriters(state: UiState, by: 1 | -1): UiState {
  const sort = cycle(writerSorts, state.writers.sort, by);
  const title = sort === 'weight' ? 'load' : sort;
  return withMessage({ ...state, writers: { ...state.writers, sort } }, `sorted by ${title}`);
}
