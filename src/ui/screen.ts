import { actions } from '../model/actions/actions.ts';
import { ownActionOf } from '../model/basics/step.ts';
import { perform, type ScreenTools } from './effects.ts';
import { type Frame, frameOf } from './frame.ts';
import { isStale } from './header/freshness.ts';
import type { Host } from './host.ts';
import { diagnosticLetters } from './keys/diagnostic-keys.ts';
import { typedBy } from './keys/key-names.ts';
import { rowOf } from './keys/keymap.ts';
import { pastedLine } from './keys/paste.ts';
import { familyKeys, logKeys } from './keys/screen-keys.ts';
import { layoutOf, visiblePanes } from './layout/layout.ts';
import { sortableColumns } from './members/columns.ts';
import { createRuns } from './on-demand.ts';
import type { Background, Look } from './pane.ts';
import type { Action, Context } from './reduce/action.ts';
import { reduce } from './reduce/reduce.ts';
import { promptOf, type UiState } from './state.ts';

/** The screen without its drawing: state, keys and what they set off. Whoever draws subscribes and asks for the frame. */
export type Screen = ReturnType<typeof createScreen>;

export type ScreenOptions = {
  readonly look: Look;
  readonly state: UiState;
  readonly columns: number;
  readonly rows: number;
  readonly tools: Omit<ScreenTools, 'dispatch' | 'notify'>;
};

export function createScreen(host: Host, options: ScreenOptions) {
  let { state, look, columns, rows } = options;
  let version = 0;
  let paints = 0;
  let drawn: { readonly version: number; readonly frame: Frame } | undefined;
  const listeners = new Set<() => void>();
  const changed = () => {
    version += 1;
    for (const listener of listeners) listener();
  };
  const stop = host.subscribe(changed);

  // What was asked for beyond the end is forgotten once the end is on screen, so that the next key moves.
  const scrolledTo: Frame['scrolledTo'] = (where, first) => {
    if (where === 'overlay') {
      if ((state.overlayScroll ?? 0) > first) state = { ...state, overlayScroll: first };
    } else if ((state.scroll[where] ?? 0) > first) state = { ...state, scroll: { ...state.scroll, [where]: first } };
  };

  const draw = () => frameOf(host, state, look, columns, rows);
  const frame = () => {
    if (drawn?.version === version) return drawn.frame;
    let next = draw();
    // Before the first sample, the layout is not known yet.
    const visible = next.view ? panesOf(next) : [state.focus];
    // Keys never go to a pane that is not on the screen: one that was alone on it, or that has no room any more.
    const focus = [state.focus, 'members' as const].find((pane) => visible.includes(pane)) ?? visible[0] ?? 'members';
    if (focus !== state.focus) {
      state = { ...state, focus };
      next = draw();
    }
    drawn = { version, frame: { ...next, scrolledTo } };
    return drawn.frame;
  };
  const dispatch = (action: Action) => {
    const before = state;
    state = reduce(state, action, contextOf(frame()));
    runs.follow(before, state);
    changed();
    perform(action, before, state, host, tools);
  };
  const tools: ScreenTools = {
    ...options.tools,
    dispatch,
    notify: (text, tone) => dispatch({ kind: 'message', message: { text, tone } }),
  };

  const runs = createRuns(host, tools);

  const press = (key: string) => {
    const { message: _, ...quiet } = state;
    state = quiet;
    const action = actionOf(key, state, host, () => contextOf(frame()));
    if (action) dispatch(action);
    else changed();
  };

  return {
    subscribe(listener: () => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    /** Another number whenever there may be something new to draw. */
    version: () => version,
    frame,
    press,
    /** Takes pasted text: into a prompt, and never as keys. */
    paste(text: string) {
      if (promptOf(state)) dispatch({ kind: 'type', text: pastedLine(text) });
      else tools.notify('pasted text is ignored outside a prompt such as /', 'warning');
    },
    dispatch,
    /** Another number whenever everything must be drawn anew. */
    paints: () => paints,
    repaint() {
      paints += 1;
      changed();
    },
    setBackground(background: Background) {
      if (background === look.background) return;
      look = { ...look, background };
      changed();
    },
    resize(newColumns: number, newRows: number) {
      [columns, rows] = [newColumns, newRows];
      changed();
    },
    /** Draws the age of what is shown while no samples come. */
    watch() {
      const { view, facts } = frame();
      if (view && isStale(view, { ...facts, now: host.now() })) changed();
    },
    close() {
      runs.close();
      stop();
    },
  };
}

/** What a key means where it is pressed; a key that cannot act says why. */
function actionOf(key: string, state: UiState, host: Host, context: () => Context): Action | undefined {
  const { overlay } = state;
  if (key === 'f10') return { kind: 'quit' };
  if (promptOf(state)) return promptAction(key);
  if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined) return wordAction(key);
  if (overlay.kind === 'columns' && (key === 'space' || key === 'enter')) return { kind: 'toggleColumn' };
  if (overlay.kind === 'log' && logKeys.has(key)) return logKeys.get(key);
  if (overlay.kind === 'metrics' && familyKeys.has(key)) return familyKeys.get(key);
  if (overlay.kind === 'diagnostics') {
    const index = host.diagnostics.findIndex(({ id }) => diagnosticLetters.get(id) === key);
    if (index >= 0) return { kind: 'pickDiagnostic', index };
  }
  const row = rowOf(key);
  if (!row) return { kind: 'message', message: { text: 'unknown key; ? shows the keys', tone: 'warning' } };
  const reason = row.whenDisabled?.(state, host, context());
  if (reason === undefined) return typeof row.action === 'function' ? row.action(key) : row.action;
  return { kind: 'message', message: { text: `${key}: ${reason}`, tone: 'warning' } };
}

function promptAction(key: string): Action | undefined {
  if (key === 'esc' || key === 'ctrl-c') return { kind: 'back' };
  if (key === 'enter') return { kind: 'submit' };
  if (key === 'backspace') return { kind: 'erase' };
  if (key === 'ctrl-u') return { kind: 'eraseAll' };
  const text = typedBy(key);
  return text === undefined ? undefined : { kind: 'type', text };
}

/** What is typed to agree to an action on the cluster. */
function wordAction(key: string): Action | undefined {
  const action = promptAction(key);
  switch (action?.kind) {
    case 'submit':
      return { kind: 'agree' };
    case 'type':
      return { kind: 'typeWord', text: action.text };
    case 'erase':
    case 'eraseAll':
      return { kind: 'eraseWord', all: action.kind === 'eraseAll' };
    default:
      return action;
  }
}

/** The panes on the screen, or under what lies over it. */
const panesOf = ({ needs, state, columns, rows }: Frame) =>
  visiblePanes(layoutOf(columns, rows, needs, { ...state, overlay: { kind: 'none' } }), state);

function contextOf(frame: Frame): Context {
  const { view, state, facts, look, columns, rows, host } = frame;
  const { monitor } = host;
  return {
    view,
    trouble: frame.diagnosis.badge.level !== 'ok',
    oldest: monitor.oldest,
    newest: monitor.newest,
    oldestAt: monitor.sampleAt(monitor.oldest)?.at ?? 0,
    newestAt: facts.newestAt,
    numberAt: monitor.numberAt,
    visible: panesOf(frame),
    sortable: view ? sortableColumns(view, columns, state.columns, look) : ['given'],
    page: Math.max(1, rows - 4),
    metricPages: state.overlay.kind === 'metrics' ? host.metricPages(state.paused) : undefined,
    diagnostics: host.diagnostics.map(({ id }) => id),
    actions: actions.map(({ id }) => id),
    advised: ownActionOf(frame.diagnosis.do),
  };
}
