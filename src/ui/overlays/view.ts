import type { Host } from '../host.ts';
import type { Line } from '../pane.ts';
import { usualLines, viewLines, viewOf } from '../saved-view.ts';
import type { UiState } from '../state.ts';
import { foreign, row, span, textLines } from '../widgets/row.ts';
import { type OverlayProps, page } from './overlay.ts';

/** The view as it is now as text for the config file, and where that belongs. The lines begin at the left edge: a mouse can copy them as they are. */
export function savedViewLines(props: OverlayProps): Line[] {
  const { host, state, columns, look } = props;
  const lines = [
    ...textLines(foreign(placeOf(state, host), look), columns, 'dim'),
    row(columns, []),
    ...linesToSave(state, host).map((text) => row(columns, [span(text)])),
  ];
  return page('Current view settings', lines, state.overlayScroll ?? 0, props);
}

/** The lines for the config file: what differs from the usual view, else all that could be said, as comments. */
export function linesToSave(state: UiState, host: Host): readonly string[] {
  const changed = viewLines(viewOf(state, host));
  return changed.length > 0 ? changed : usualLines();
}

function placeOf(state: UiState, host: Host): string {
  const { file = 'the config file', hasView = false } = host.config ?? {};
  if (viewLines(viewOf(state, host)).length > 0)
    return `Add these lines to ${file}${hasView ? ', replacing its view: section,' : ''} to start etcdoc top with this view. etcdoc never writes that file.`;
  const undo = hasView ? ` Remove view: from ${file} to start etcdoc top with this view.` : '';
  return `This is the default view.${undo} These settings are available in ${hasView ? 'it' : file}:`;
}
