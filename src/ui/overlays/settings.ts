import type { Host } from '../host.ts';
import { backKey, scrollKeys } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { captureView, formatDefaultView, formatViewConfig } from '../saved-view.ts';
import { type NoFields, type UiState, withOverlay } from '../state.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { backToPanes, drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    view: NoFields;
  }
}

export const settingsOverlay: OverlayRecord<'view'> = {
  opener: {
    keys: ['V'],
    group: 'general',
    before: 'D',
    isRare: true,
    help: 'show the view settings as config lines',
    open: ({ state }) => withOverlay(state, { kind: 'view' }),
  },
  draw: drawViewSettings,
  keys: () => [backKey, { hint: ['y', 'copy these lines'] }, ...scrollKeys],
  back: backToPanes,
  copy: ({ state, host }) => getViewSnippet(state, host),
};

/** Draws the current view as config lines. They are not indented, so that they can be copied with the mouse. */
function drawViewSettings(props: OverlayProps): Line[] {
  const { host, state, columns, display } = props;
  const lines = [
    ...drawText(sanitize(explainHowToSave(state, host), display), columns, 'dim'),
    row(columns, []),
    ...getViewSnippet(state, host).map((text) => row(columns, [span(text)])),
  ];
  return drawPage('Current view settings', lines, state.overlayScroll ?? 0, props);
}

/** Returns the changed settings, or all defaults as comments if none has changed. */
function getViewSnippet(state: UiState, host: Host): readonly string[] {
  const changed = formatViewConfig(captureView(state, host));
  return changed.length > 0 ? changed : formatDefaultView();
}

function explainHowToSave(state: UiState, host: Host): string {
  const { file = 'the config file', hasView = false } = host.config ?? {};
  if (formatViewConfig(captureView(state, host)).length > 0)
    return `Add these lines to ${file}${hasView ? ', replacing its view: section,' : ''} to start etcdoc top with this view. etcdoc never writes that file.`;
  const undo = hasView ? ` Remove view: from ${file} to start etcdoc top with this view.` : '';
  return `This is the default view.${undo} These settings are available in ${hasView ? 'it' : file}:`;
}
