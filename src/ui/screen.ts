import type { PaneId } from '../model/view/view-options.ts';
import { performEffects, type ScreenTools } from './effects.ts';
import { buildFrame, type Frame } from './frame.ts';
import { isStale } from './header/freshness.ts';
import type { Host } from './host.ts';
import { resolveKey } from './keys/resolve-key.ts';
import { sanitizePaste } from './keys/terminal-input.ts';
import { computeLayout, listVisiblePanes } from './layout.ts';
import type { Background, Display } from './pane.ts';
import type { ReducerContext, UiAction } from './reduce/action.ts';
import { reduce } from './reduce/reduce.ts';
import { panes } from './registry.ts';
import { type UiState, withMessage } from './state.ts';
import { watchScreen } from './watchers.ts';

/** The screen's store: state, key handling and effects. A renderer subscribes to it and reads `frame()`. */
export type Screen = {
  /** Returns a function that unsubscribes. */
  readonly subscribe: (listener: () => void) => () => void;
  /** Increases whenever the frame could have changed. */
  readonly version: () => number;
  /** Draws the changes that were skipped while the terminal was stalled. */
  readonly catchUp: () => void;
  readonly frame: () => Frame;
  readonly press: (key: string) => void;
  /** Pasted text goes only into a prompt, and is never treated as key presses. */
  readonly paste: (text: string) => void;
  readonly dispatch: (action: UiAction) => void;
  /** Increases with each call of `repaint`. */
  readonly repaintCount: () => number;
  readonly repaint: () => void;
  readonly setBackground: (background: Background) => void;
  readonly resize: (columns: number, rows: number) => void;
  /** Redraws a stale view, so that its age keeps counting while no samples arrive. */
  readonly refreshIfStale: () => void;
  readonly close: () => void;
};

export type ScreenOptions = {
  readonly display: Display;
  readonly state: UiState;
  readonly columns: number;
  readonly rows: number;
  readonly tools: Omit<ScreenTools, 'notify'>;
  readonly isStalled?: (() => boolean) | undefined;
};

export function createScreen(host: Host, options: ScreenOptions): Screen {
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
  const createContext = (): ReducerContext => {
    const shown = frame();
    return { ...shown, state, visiblePanes: listFramePanes(shown) };
  };
  const dispatch = (action: UiAction) => {
    const context = createContext();
    state = reduce(action, context);
    watcher.onChange(context.state, state);
    emitChange();
    performEffects(action, context, state, tools);
  };
  const tools: ScreenTools = {
    ...options.tools,
    notify: (text, tone) => dispatch({ kind: 'message', message: { text, tone } }),
  };

  const watcher = watchScreen({
    host,
    redraw: emitChange,
    update: (change) => dispatch({ kind: 'update', update: (context) => change(context.state) }),
    notify: tools.notify,
  });

  const press = (key: string) => {
    const { message: _, ...withoutMessage } = state;
    state = withoutMessage;
    const action = resolveKey(key, createContext());
    if (action) dispatch(action);
    else emitChange();
  };

  return {
    subscribe(listener: () => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    version: () => version,
    catchUp: () => {
      if (isBehind) emitChange();
    },
    frame,
    press,
    paste(text: string) {
      if (state.prompt) dispatch({ kind: 'type', text: sanitizePaste(text) });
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
    refreshIfStale() {
      const { view, facts } = frame();
      if (view && isStale(view, { ...facts, now: host.now() })) emitChange();
    },
    close() {
      watcher.stop();
      unsubscribe();
    },
  };
}

/** Lists the panes that can have the focus, including those that an overlay covers. */
function listFramePanes({ layout, needs, state, columns, rows }: Frame): readonly PaneId[] {
  const uncovered =
    needs.overlay === 'none' ? layout : computeLayout(columns, rows, { ...needs, overlay: 'none' }, state);
  return listVisiblePanes(uncovered, state).filter((id) => panes[id].keys !== undefined);
}
