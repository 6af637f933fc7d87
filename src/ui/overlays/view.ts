import { fit } from '../../text/width.ts';
import type { Host } from '../host.ts';
import { columnsOf } from '../members/columns.ts';
import type { Line, PaneContext } from '../pane.ts';
import { usualLines, viewLines, viewOf } from '../saved-view.ts';
import type { UiState } from '../state.ts';
import { foreign, row, span, textLines } from '../widgets/row.ts';
import { choice, type OverlayProps, page, pageAround } from './overlay.ts';

/** Draws the current view as config lines. They are not indented, so that they can be copied with the mouse. */
export function savedViewLines(props: OverlayProps): Line[] {
  const { host, state, columns, look } = props;
  const lines = [
    ...textLines(foreign(explainHowToSave(state, host), look), columns, 'dim'),
    row(columns, []),
    ...linesToSave(state, host).map((text) => row(columns, [span(text)])),
  ];
  return page('Current view settings', lines, state.overlayScroll ?? 0, props);
}

/** Returns the changed settings, or all defaults as comments if none has changed. */
export function linesToSave(state: UiState, host: Host): readonly string[] {
  const changed = viewLines(viewOf(state, host));
  return changed.length > 0 ? changed : usualLines();
}

function explainHowToSave(state: UiState, host: Host): string {
  const { file = 'the config file', hasView = false } = host.config ?? {};
  if (viewLines(viewOf(state, host)).length > 0)
    return `Add these lines to ${file}${hasView ? ', replacing its view: section,' : ''} to start etcdoc top with this view. etcdoc never writes that file.`;
  const undo = hasView ? ` Remove view: from ${file} to start etcdoc top with this view.` : '';
  return `This is the default view.${undo} These settings are available in ${hasView ? 'it' : file}:`;
}

export function columnsLines(props: PaneContext): Line[] {
  const { state, columns } = props;
  const cursor = state.overlay.kind === 'columns' ? state.overlay.cursor : 0;
  const lines = columnsOf(props.view).map(({ key, header, title, entry }, index) => {
    const isOn = state.columns[key];
    const box = isOn === undefined ? '[~]' : isOn ? '[x]' : '[ ]';
    const text = `${box} ${fit(header, 12)} ${fit(title, 24)} ${foreign(entry?.help, props.look)}`;
    return choice(text, index === cursor, columns);
  });
  return pageAround('Columns   [x] on   [ ] off   [~] if there is room', lines, cursor, props);
}
