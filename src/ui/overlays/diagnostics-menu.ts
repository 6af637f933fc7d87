import type { DiagnosticId } from '../../model/core/diagnostic.ts';
import {
  isCostlyDiagnostic,
  type SuggestedDiagnostic,
  suggestDiagnostic,
  suggestEntryDiagnostic,
} from '../../model/summary/problems.ts';
import { fitText } from '../../text/width.ts';
import { backKey, chooseKeys, type KeyContext, type LocalKey } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { type OverlayState, type UiState, withMessage, withOverlay } from '../state.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { findSelectedEntry } from '../widgets/timeline-list.ts';
import { backToPanes, drawMenuItem, drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    diagnostics: { readonly cursor: number };
  }
}

export const diagnosticsMenu: OverlayRecord<'diagnostics'> = {
  opener: {
    keys: ['D'],
    group: 'general',
    before: 'X',
    summary: 'diagnose',
    help: 'list the diagnostics; a letter runs one, and Enter runs the one for the current problem',
    guard({ host }) {
      if (host.diagnostics.length > 0) return undefined;
      return host.mode === 'replay' ? 'not available in replay' : 'no diagnostic is available';
    },
    open(context) {
      const suggested = findBreachDiagnostic(context) ?? (context.view && suggestDiagnostic(context.view));
      return openDiagnosticsMenu(context, suggested?.id);
    },
  },
  draw: drawDiagnosticMenu,
  keys: listMenuKeys,
  back: backToPanes,
  move: (step, { state, host }, { kind, cursor }) =>
    withOverlay(state, { kind, cursor: step(cursor, host.diagnostics.length) }),
};

/** The letter that runs each diagnostic after `D`. These must not shadow the keys that move, copy or quit. */
const letters: Readonly<Record<Exclude<DiagnosticId, 'object'>, string>> = {
  health: 'h',
  writers: 'w',
  keyspace: 's',
  logs: 'l',
  clients: 'c',
  disk: 'd',
  backup: 'b',
  fsync: 'f',
  perf: 'p',
  network: 'n',
  hashkv: 'v',
  'defrag-plan': 'r',
};

export const diagnosticLetters: ReadonlyMap<string, string> = new Map(Object.entries(letters));

export function openDiagnosticsMenu({ state, host }: KeyContext, selectedId: string | undefined): UiState {
  const index = host.diagnostics.findIndex(({ id }) => id === selectedId);
  return withOverlay(state, { kind: 'diagnostics', cursor: Math.max(0, index) });
}

/** Returns the diagnostic that explains the selected breach, if it is available. */
export function findBreachDiagnostic({ state, view, host }: KeyContext): SuggestedDiagnostic | undefined {
  const entry = view && findSelectedEntry(view, state);
  const suggested = entry && suggestEntryDiagnostic(entry, view);
  return host.diagnostics.some(({ id }) => id === suggested?.id) ? suggested : undefined;
}

/** A costly diagnostic is only preselected in the menu, which shows its cost. */
export function runSuggestedDiagnostic({ id, subject, isCostly }: SuggestedDiagnostic, context: KeyContext): UiState {
  return isCostly ? openDiagnosticsMenu(context, id) : startRun(context.state, id, subject);
}

function listMenuKeys(context: KeyContext, { cursor }: OverlayState<'diagnostics'>): readonly LocalKey[] {
  const ids = context.host.diagnostics.map(({ id }) => id);
  const selectedId = ids[cursor];
  const pick = (letter: string) => {
    const id = ids.find((other) => diagnosticLetters.get(other) === letter);
    if (id === selectedId || !isCostlyDiagnostic(id)) return runDiagnostic(context, id);
    // The letter of a costly diagnostic first selects it, so that the list shows the cost.
    const warning = 'this puts load on etcd; press the letter again to run it';
    return withMessage(openDiagnosticsMenu(context, id), warning, 'warning');
  };
  return [
    backKey,
    chooseKeys,
    { keys: ['enter'], hint: ['Enter', 'run'], press: () => runDiagnostic(context, selectedId) },
    { keys: ids.flatMap((id) => diagnosticLetters.get(id) ?? []), hint: ['a-z', 'run by letter'], press: pick },
  ];
}

function runDiagnostic({ state, view }: KeyContext, id: string | undefined): UiState {
  const suggested = view && suggestDiagnostic(view);
  return id === undefined ? state : startRun(state, id, suggested?.id === id ? suggested.subject : undefined);
}

const startRun = (state: UiState, id: string, subject: string | undefined): UiState =>
  withOverlay(state, { kind: 'diagnostic', id, subject, events: [], running: true });

/** Lists each diagnostic with its effect on etcd. The selected row also shows the help, which states the cost. */
function drawDiagnosticMenu(props: OverlayProps, { cursor }: OverlayState<'diagnostics'>): Line[] {
  const { columns, host, display } = props;
  const lines: Line[] = [];
  let selectedLine = 0;
  host.diagnostics.forEach((entry, index) => {
    const selected = index === cursor;
    if (selected) selectedLine = lines.length;
    const text = `${diagnosticLetters.get(entry.id) ?? ' '}  ${fitText(sanitize(entry.id, display), 14)} ${entry.effect.padEnd(5)}  ${sanitize(entry.title, display)}`;
    lines.push(drawMenuItem(text, selected, columns));
    if (selected) lines.push(...drawText(sanitize(entry.help, display), columns, 'dim', [span('     ')]));
  });
  if (lines.length === 0) lines.push(row(columns, [span('no diagnostic is available here', 'dim')]));
  const first = Math.max(0, selectedLine + 4 - (props.rows - 1));
  return drawPage('Diagnostics', lines, first, props);
}
