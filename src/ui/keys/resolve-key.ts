import type { UiAction } from '../reduce/action.ts';
import { keymap, listOverlayKeys, listPaneKeys } from '../registry.ts';
import { closeOverlay, type UiState } from '../state.ts';
import { findLocalKey, type KeyContext, type LocalKey } from './key.ts';
import { toTypedCharacter } from './terminal-input.ts';

/**
 * Maps a key to its action. A prompt comes first, then the open overlay, the focused pane and the global keys.
 * A disabled key maps to a message with the reason.
 */
export function resolveKey(key: string, context: KeyContext): UiAction | undefined {
  const { state } = context;
  if (key === 'f10') return { kind: 'quit' };
  if (state.prompt) return resolvePromptKey(key);
  const local = findLocalKey(listActiveKeys(context), key);
  if (local) return refuse(key, local.guard?.(context)) ?? replaceState(local.press(key));
  const binding = keymap.find(({ keys }) => keys.includes(key));
  if (!binding) return warn('unknown key; ? shows the keys');
  const { guard, action } = binding;
  return refuse(key, guard?.(context)) ?? (typeof action === 'function' ? action(key) : action);
}

function listActiveKeys(context: KeyContext): readonly LocalKey[] {
  const { state } = context;
  const paneKeys = listPaneKeys(context);
  const overlayKeys = listOverlayKeys(context);
  if (overlayKeys === undefined) return paneKeys;
  return [...overlayKeys, { keys: ['enter'], hint: undefined, press: () => closeOverlay(state) }, ...paneKeys];
}

function resolvePromptKey(key: string): UiAction | undefined {
  if (key === 'esc' || key === 'ctrl-c') return { kind: 'back' };
  if (key === 'enter') return { kind: 'submit' };
  if (key === 'backspace') return { kind: 'erase' };
  if (key === 'ctrl-u') return { kind: 'eraseAll' };
  const text = toTypedCharacter(key);
  return text === undefined ? undefined : { kind: 'type', text };
}

const replaceState = (next: UiState): UiAction => ({ kind: 'update', update: () => next });

const warn = (text: string): UiAction => ({ kind: 'message', message: { text, tone: 'warning' } });

const refuse = (key: string, reason: string | undefined): UiAction | undefined =>
  reason === undefined ? undefined : warn(`${key}: ${reason}`);
