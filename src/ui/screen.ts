import { screenActions } from '../model/actions/actions.ts';
import { findSuggestedAction } from '../model/core/step.ts';
import { createTaskRunner, performEffects, type ScreenTools } from './effects.ts';
import { buildFrame, type Frame } from './frame.ts';
import { isStale } from './header/freshness.ts';
import type { Host } from './host.ts';
import { diagnosticLetters, familyKeys, findKeyBinding, logKeys, serverLogKeys } from './keys/keymap.ts';
import { sanitizePaste, toTypedCharacter } from './keys/terminal-input.ts';
import { computeLayout, listVisiblePanes } from './layout.ts';
import { listSortColumns } from './members/columns.ts';
import type { Background, Display } from './pane.ts';
import type { ReducerContext, UiAction } from './reduce/action.ts';
import { reduce } from './reduce/reduce.ts';
import { getOpenPrompt, type UiState, withMessage } from './state.ts';

/** The screen's store: state, key handling and effects. A renderer subscribes to it and reads `frame()`. */
export type Screen = ReturnType<typeof createScreen>;

export type ScreenOptions = {
  readonly display: Display;
  readonly state: UiState;
  readonly columns: number;
  readonly rows: number;
  readonly tools: Omit<ScreenTools, 'dispatch' | 'notify'>;
  readonly isStalled?: (() => boolean) | undefined;
};

export function createScreen(host: Host, options: ScreenOptions) {
  let { state, display, columns, rows } = options;
  let version = 0;
  let repaintCount = 0;
  let cached: { readonly version: number; readonly frame: Frame } | undefined;
  const listeners = new Set<() => void>();
  let isBehind = false;
  const emitChange = () => {
    version += 1;
    isBehind = options.isStalled?.() === true;
    if (!isBehind) for (const listener of listeners) listener();
  };
  const followPlayback = () => {
    if (!host.playback) return;
    const message = host.playback.takeMessage();
    state = { ...state, paused: host.playback.paused };
    if (message !== undefined) state = withMessage(state, message, 'warning');
  };
  followPlayback();
  const unsubscribe = host.subscribe(() => {
    followPlayback();
    emitChange();
  });

  // Clamp the scroll position to the rows actually shown, so that the next key has a visible effect.
  const onScrolled: Frame['onScrolled'] = (target, first) => {
    if (target === 'overlay') {
      if ((state.overlayScroll ?? 0) > first) state = { ...state, overlayScroll: first };
    } else if ((state.scroll[target] ?? 0) > first) state = { ...state, scroll: { ...state.scroll, [target]: first } };
  };

  const build = () => buildFrame(host, state, display, columns, rows);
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
    cached = { version, frame: { ...next, onScrolled } };
    return cached.frame;
  };
  const dispatch = (action: UiAction) => {
    const before = state;
    state = reduce(state, action, toReducerContext(frame()));
    tasks.sync(before, state);
    emitChange();
    performEffects(action, before, state, host, tools);
  };
  const tools: ScreenTools = {
    ...options.tools,
    dispatch,
    notify: (text, tone) => dispatch({ kind: 'message', message: { text, tone } }),
  };

  const tasks = createTaskRunner(host, tools);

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
    /** Draws the changes that were skipped while the terminal was stalled. */
    catchUp: () => {
      if (isBehind) emitChange();
    },
    frame,
    press,
    /** Pasted text goes only into a prompt, and is never treated as key presses. */
    paste(text: string) {
      if (getOpenPrompt(state)) dispatch({ kind: 'type', text: sanitizePaste(text) });
      else tools.notify('pasted text is ignored outside a prompt such as /', 'warning');
    },
    dispatch,
    repaintCount: () => repaintCount,
    repaint() {
      repaintCount += 1;
      emitChange();
    },
    setBackground(background: Background) {
      if (background === display.background) return;
      display = { ...display, background };
      emitChange();
    },
    resize(newColumns: number, newRows: number) {
      columns = newColumns;
      rows = newRows;
      emitChange();
    },
    /** Redraws a stale view, so that its age keeps counting while no samples arrive. */
    refreshIfStale() {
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
function resolveKey(key: string, state: UiState, host: Host, context: () => ReducerContext): UiAction | undefined {
  const { overlay } = state;
  if (key === 'f10') return { kind: 'quit' };
  if (getOpenPrompt(state)) return resolvePromptKey(key);
  if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined) return resolveConfirmKey(key);
  if (overlay.kind === 'columns' && (key === 'space' || key === 'enter')) return { kind: 'toggleColumn' };
  if (overlay.kind === 'log' && logKeys.has(key)) return logKeys.get(key);
  if (overlay.kind === 'metrics' && familyKeys.has(key)) return familyKeys.get(key);
  if (overlay.kind === 'serverLog' && serverLogKeys.has(key)) return serverLogKeys.get(key);
  if (overlay.kind === 'diagnostics') {
    const index = host.diagnostics.findIndex(({ id }) => diagnosticLetters.get(id) === key);
    if (index >= 0) return { kind: 'pickDiagnostic', index };
  }
  const binding = findKeyBinding(key);
  if (!binding) return { kind: 'message', message: { text: 'unknown key; ? shows the keys', tone: 'warning' } };
  const reason = binding.guard?.(state, host, context());
  if (reason === undefined) return typeof binding.action === 'function' ? binding.action(key) : binding.action;
  return { kind: 'message', message: { text: `${key}: ${reason}`, tone: 'warning' } };
}

function resolvePromptKey(key: string): UiAction | undefined {
  if (key === 'esc' || key === 'ctrl-c') return { kind: 'back' };
  if (key === 'enter') return { kind: 'submit' };
  if (key === 'backspace') return { kind: 'erase' };
  if (key === 'ctrl-u') return { kind: 'eraseAll' };
  const text = toTypedCharacter(key);
  return text === undefined ? undefined : { kind: 'type', text };
}

/** Handles keys while the user types the word that confirms a cluster action. */
function resolveConfirmKey(key: string): UiAction | undefined {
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
  listVisiblePanes(computeLayout(columns, rows, needs, { ...state, overlay: { kind: 'none' } }), state);

function toReducerContext(frame: Frame): ReducerContext {
  const { view, state, display, columns, rows, host } = frame;
  const { monitor, playback } = host;
  const { oldest, newest } = monitor;
  return {
    view,
    hasProblem: frame.diagnosis.badge.level !== 'ok',
    oldest,
    newest,
    isReplay: playback !== undefined,
    reach: playback ? { first: 0, last: playback.last } : { first: oldest, last: newest },
    listTimes: () =>
      Array.from({ length: newest - oldest + 1 }, (_, index) => monitor.momentAt(oldest + index)?.at ?? []).flat(),
    visiblePanes: listFramePanes(frame),
    sortColumns: view ? listSortColumns(view, columns, state.columns, display) : ['name'],
    pageRows: Math.max(1, rows - 4),
    metricPages: state.overlay.kind === 'metrics' ? host.metricPages(state.paused) : undefined,
    serverLog: state.overlay.kind === 'serverLog' ? host.serverLog() : undefined,
    diagnostics: host.diagnostics.map(({ id }) => id),
    actions: screenActions.map(({ id }) => id),
    advisedAction: findSuggestedAction(frame.diagnosis.do),
  };
}
