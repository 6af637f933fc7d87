import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { measureWidth } from '../../text/width.ts';
import type { Frame } from '../frame.ts';
import { formatSpeed } from '../header/freshness.ts';
import { findLocalKey, type KeyHint } from '../keys/key.ts';
import { countFooterRows, minKeyColumns } from '../layout.ts';
import type { Area, Line, Span, Tone } from '../pane.ts';
import { listPanesHiddenByDigit } from '../reduce/navigation.ts';
import { listOverlayKeys, listPaneKeys } from '../registry.ts';
import type { PromptState, UiState } from '../state.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, measureSpans, row, sanitize, span } from '../widgets/row.ts';

type FooterProps = {
  readonly area: Area;
  readonly prompt?: PromptState;
  readonly message?: { readonly text: string; readonly tone: Tone };
  readonly keys: readonly KeyHint[];
};

/** The last line: a prompt or the keys. A message goes before the keys, or above them if it is long. */
export const Footer = memo(function Footer(props: FooterProps): ReactElement {
  return <Lines area={props.area} lines={drawFooter(props)} />;
}, isDeepStrictEqual);

export function selectFooter(frame: Frame): FooterProps {
  const { state, display, columns, host } = frame;
  const area = { columns, rows: 1, display };
  const { actionRun, message, prompt } = state;
  if (prompt) return { area, prompt, keys: [] };
  if (message) return { area: { ...area, rows: countFooterRows(state, columns) }, message, keys: listKeys(frame) };
  if (actionRun?.running && actionRun.progress !== undefined && state.overlay.kind === 'none') {
    const text = `${actionRun.id}: ${actionRun.progress}`;
    return { area, message: { text, tone: 'accent' }, keys: [['X', 'shows it']] };
  }
  if (host.problem !== undefined && frame.view)
    return { area, message: { text: host.problem, tone: 'warning' }, keys: [['?', 'help']] };
  const seek = host.replay?.seek;
  // The header shows this progress only while the replay is not paused.
  if (seek?.hasPreview && state.paused !== undefined) {
    const text = `loading history ${Math.floor(100 * seek.fraction)}%; earlier events are still missing`;
    return { area, message: { text, tone: 'accent' }, keys: [quit] };
  }
  return { area, keys: listKeys(frame) };
}

export function drawFooter({ area, prompt, message, keys }: FooterProps): Line[] {
  const { columns, rows, display } = area;
  if (prompt) return [drawPrompt(prompt, area)];
  if (message === undefined) return [row(columns, drawHints(keys, columns))];
  const text = sanitize(message.text, display);
  if (rows > 1) return [row(columns, [span(text, message.tone)]), row(columns, drawHints(keys, columns))];
  const spans = [span('  '), ...drawHints(keys, Math.max(minKeyColumns, columns - measureWidth(text) - 2))];
  return [row(columns, [cell(text, columns - measureSpans(spans), message.tone), ...spans])];
}

/** Returns the keys that are useful now, most important first. */
function listKeys(frame: Frame): readonly KeyHint[] {
  const { state, host, view, columns } = frame;
  const { paused } = state;
  const overlayKeys = listOverlayKeys(frame);
  const local = (overlayKeys ?? listPaneKeys(frame)).map(({ hint }) => hint).filter((hint) => hint !== undefined);
  // An overlay can take `q` as text.
  if (overlayKeys) return findLocalKey(overlayKeys, 'q') ? local : local.toSpliced(1, 0, quit);
  if (view === undefined) return [['?', 'help'], quit];
  // A pane with more keys than Enter shows them before the general ones.
  const hasOwnKeys = local.length > 1;
  const escLabel = describeEsc(state, host);
  const isReplay = host.mode === 'replay';
  const isWide = columns >= minWideColumns;
  const speed = `speed x${formatSpeed(host.replay?.speed ?? 1)}`;
  const when = (condition: boolean, ...keys: readonly KeyHint[]) => (condition ? keys : []);
  return [
    ['?', 'help'],
    quit,
    ...when(escLabel !== undefined, ['Esc', escLabel ?? '']),
    ...when(paused !== undefined, ['[ ]', 'step'], ['b', 'jump']),
    ...when(hasOwnKeys, ...local),
    ['D', 'diagnose'],
    ...when(host.actionsDisabledReason === undefined, ['X', 'act']),
    ...when(!hasOwnKeys, ...local),
    ['l', 'events'],
    ['E', 'log'],
    ...when(isWide, ['W', 'writers']),
    ...when(paused === undefined, ['Space', 'pause']),
    ...when(paused === undefined && (isWide || isReplay), ['[ ]', 'rewind']),
    ...when(isReplay, ['+ -', speed]),
  ];
}

/** A narrower footer has fewer keys. */
const minWideColumns = 120;

/** Follows the order in which Esc undoes things. */
function describeEsc(state: UiState, { mode }: Frame['host']): string | undefined {
  if (state.zoomed) return 'back';
  if (state.filter !== '') return 'clear filter';
  if (state.paused !== undefined) return mode === 'replay' ? 'resume' : 'back to live';
  return listPanesHiddenByDigit(state).length > 0 ? 'unhide panes' : undefined;
}

const quit: KeyHint = ['q', 'quit'];

function drawHints(hints: readonly KeyHint[], columns: number): Span[] {
  const spans: Span[] = [];
  let remaining = columns;
  for (const [keys, label] of hints) {
    const separator = spans.length === 0 ? '' : '   ';
    const width = measureWidth(separator) + measureWidth(keys) + 1 + measureWidth(label);
    if (width > remaining) break;
    remaining -= width;
    spans.push(span(separator), span(keys, 'key'), span(` ${label}`, 'dim'));
  }
  return spans;
}

/** Keeps the end of the input visible. `_` is the cursor. */
function drawPrompt({ label, text }: PromptState, { display, columns }: Area): Line {
  const keys = '  Enter ok  Esc cancel';
  const hint = columns >= label.length + keys.length + 20 ? keys : '';
  const typed = [...sanitize(text, display)];
  const inputWidth = columns - label.length - 1 - hint.length;
  while (typed.length > 0 && measureWidth(typed.join('')) > inputWidth) typed.shift();
  const shown = typed.join('');
  const padding = ' '.repeat(Math.max(0, inputWidth - measureWidth(shown)));
  return row(columns, [span(label, 'bold'), span(shown), span('_', 'accent'), span(padding), span(hint, 'dim')]);
}
