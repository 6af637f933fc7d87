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

/** The screen's store: state, key handling and effects. A renderer subscribes to it and reads `frame()`. */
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
  let cached: { readonly version: number; readonly frame: Frame } | undefined;
  const listeners = new Set<() => void>();
  const emitChange = () => {
    version += 1;
    for (const listener of listeners) listener();
  };
  const unsubscribe = host.subscribe(emitChange);

  // Clamp the scroll position to the rows actually shown, so that the next key has a visible effect.
  const scrolledTo: Frame['scrolledTo'] = (target, first) => {
    if (target === 'overlay') {
      if ((state.overlayScroll ?? 0) > first) state = { ...state, overlayScroll: first };
    } else if ((state.scroll[target] ?? 0) > first) state = { ...state, scroll: { ...state.scroll, [target]: first } };
  };

  const build = () => frameOf(host, state, look, columns, rows);
  const frame = () => {
    if (cached?.version === version) return cached.frame;
    let next = build();
    // Before the first sample, the layout is not known yet.
    const visible = next.view ? listFramePanes(next) : [state.focus];
    // Move the focus off a pane that is no longer visible, as after leaving zoom or shrinking the terminal.
    const focus = [state.focus, 'members' as const].find((pane) => visible.includes(pane)) ?? visible[0] ?? 'members';
    if (focus !== state.focus) {
      state = { ...state, focus };
      next = build();
    }
    cached = { version, frame: { ...next, scrolledTo } };
    return cached.frame;
  };
  const dispatch = (action: Action) => {
    const before = state;
    state = reduce(state, action, toReducerContext(frame()));
    tasks.follow(before, state);
    emitChange();
    perform(action, before, state, host, tools);
  };
  const tools: ScreenTools = {
    ...options.tools,
    dispatch,
    notify: (text, tone) => dispatch({ kind: 'message', message: { text, tone } }),
  };

  const tasks = createRuns(host, tools);

  const press = (key: string) => {
    const { message: _, ...withoutMessage } = state;
    state = withoutMessage;
    const action = resolveKey(key, state, host, () => toReducerContext(frame()));
    if (action) dispatch(action);
    else emitChange();
  };

  return {
    subscribe(listener: () => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    /** Increases whenever the frame could have changed. */
    version: () => version,
    frame,
    press,
    /** Pasted text goes only into a prompt, and is never treated as key presses. */
    paste(text: string) {
      if (promptOf(state)) dispatch({ kind: 'type', text: pastedLine(text) });
      else tools.notify('pasted text is ignored outside a prompt such as /', 'warning');
    },
    dispatch,
    /** Increases whenever a full repaint is needed. */
    paints: () => paints,
    repaint() {
      paints += 1;
      emitChange();
    },
    setBackground(background: Background) {
      if (background === look.background) return;
      look = { ...look, background };
      emitChange();
    },
    resize(newColumns: number, newRows: number) {
      [columns, rows] = [newColumns, newRows];
      emitChange();
    },
    /** Redraws a stale view, so that its age keeps counting while no samples arrive. */
    watch() {
      const { view, facts } = frame();
      if (view && isStale(view, { ...facts, now: host.now() })) emitChange();
    },
    close() {
      tasks.close();
      unsubscribe();
    },
  };
}

/** Maps a key to its action in the current state. A disabled key maps to a message with the reason. */
function resolveKey(key: string, state: UiState, host: Host, context: () => Context): Action | undefined {
  const { overlay } = state;
  if (key === 'f10') return { kind: 'quit' };
  if (promptOf(state)) return resolvePromptKey(key);
  if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined) return resolveConfirmKey(key);
  if (overlay.kind === 'columns' && (key === 'space' || key === 'enter')) return { kind: 'toggleColumn' };
  if (overlay.kind === 'log' && logKeys.has(key)) return logKeys.get(key);
  if (overlay.kind === 'metrics' && familyKeys.has(key)) return familyKeys.get(key);
  if (overlay.kind === 'diagnostics') {
    const index = host.diagnostics.findIndex(({ id }) => diagnosticLetters.get(id) === key);
    if (index >= 0) return { kind: 'pickDiagnostic', index };
  }
  const binding = rowOf(key);
  if (!binding) return { kind: 'message', message: { text: 'unknown key; ? shows the keys', tone: 'warning' } };
  const reason = binding.whenDisabled?.(state, host, context());
  if (reason === undefined) return typeof binding.action === 'function' ? binding.action(key) : binding.action;
  return { kind: 'message', message: { text: `${key}: ${reason}`, tone: 'warning' } };
}

function resolvePromptKey(key: string): Action | undefined {
  if (key === 'esc' || key === 'ctrl-c') return { kind: 'back' };
  if (key === 'enter') return { kind: 'submit' };
  if (key === 'backspace') return { kind: 'erase' };
  if (key === 'ctrl-u') return { kind: 'eraseAll' };
  const text = typedBy(key);
  return text === undefined ? undefined : { kind: 'type', text };
}

/** Handles keys while the user types the word that confirms a cluster action. */
function resolveConfirmKey(key: string): Action | undefined {
  const action = resolvePromptKey(key);
  switch (action?.kind) {
    case 'submit':
      return { kind: 'confirm' };
    case 'type':
      return { kind: 'typeWord', text: action.text };
    case 'erase':
    case 'eraseAll':
      return { kind: 'eraseWord', all: action.kind === 'eraseAll' };
    default:
      return action;
  }
}

/** Includes panes that an overlay covers. */
const listFramePanes = ({ needs, state, columns, rows }: Frame) =>
  visiblePanes(layoutOf(columns, rows, needs, { ...state, overlay: { kind: 'none' } }), state);

function toReducerContext(frame: Frame): Context {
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
    visible: listFramePanes(frame),
    sortable: view ? sortableColumns(view, columns, state.columns, look) : ['given'],
    page: Math.max(1, rows - 4),
    metricPages: state.overlay.kind === 'metrics' ? host.metricPages(state.paused) : undefined,
    diagnostics: host.diagnostics.map(({ id }) => id),
    actions: actions.map(({ id }) => id),
    advised: ownActionOf(frame.diagnosis.do),
  };
}
