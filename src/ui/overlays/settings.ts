import { fitText } from '../../text/width.ts';
import type { Host } from '../host.ts';
import { listAllColumns } from '../members/columns.ts';
import type { Line, PaneContext } from '../pane.ts';
import { captureView, formatDefaultView, formatViewConfig } from '../saved-view.ts';
import type { UiState } from '../state.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawMenuItem, drawPage, drawPageAtCursor, type OverlayProps } from './page.ts';

/** Draws the current view as config lines. They are not indented, so that they can be copied with the mouse. */
export function drawViewSettings(props: OverlayProps): Line[] {
  const { host, state, columns, display } = props;
  const lines = [
    ...drawText(sanitize(explainHowToSave(state, host), display), columns, 'dim'),
    row(columns, []),
    ...getViewSnippet(state, host).map((text) => row(columns, [span(text)])),
  ];
  return drawPage('Current view settings', lines, state.overlayScroll ?? 0, props);
}

/** Returns the changed settings, or all defaults as comments if none has changed. */
export function getViewSnippet(state: UiState, host: Host): readonly string[] {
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

export function drawColumnMenu(props: PaneContext): Line[] {
  const { state, columns } = props;
  const cursor = state.overlay.kind === 'columns' ? state.overlay.cursor : 0;
  const lines = listAllColumns(props.view).map(({ key, header, title, entry }, index) => {
    const isOn = state.columns[key];
    const box = formatCheckbox(isOn);
    const text = `${box} ${fitText(header, 12)} ${fitText(title, 24)} ${sanitize(entry?.help, props.display)}`;
    return drawMenuItem(text, index === cursor, columns);
  });
  return drawPageAtCursor('Columns   [x] on   [ ] off   [~] if there is room', lines, cursor, props);
}

function formatCheckbox(isOn: boolean | undefined): string {
  if (isOn === undefined) return '[~]';
  return isOn ? '[x]' : '[ ]';
}
