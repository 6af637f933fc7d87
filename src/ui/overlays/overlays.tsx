import type { ReactElement } from 'react';
import type { Line } from '../pane.ts';
import type { UiState } from '../state.ts';
import { Lines } from '../widgets/lines.tsx';
import { actionLines, actionsLines } from './actions.ts';
import { wholeAdvice } from './advice.ts';
import { columnsLines } from './columns.ts';
import { detailLines } from './detail.ts';
import { diagnosticLines, diagnosticsLines } from './diagnostics.ts';
import { familiesLines } from './families.ts';
import { helpLines } from './help.ts';
import { logLines } from './log.ts';
import type { OverlayProps } from './overlay.ts';
import { savedViewLines } from './view.ts';
import { writerLines } from './writer.ts';

/** The open overlay. It is not memoized, because overlays also read from the host. */
export function Overlay(props: OverlayProps): ReactElement | undefined {
  const { kind } = props.state.overlay;
  return kind === 'none' || kind === 'prompt' ? undefined : <Lines area={props} lines={overlays[kind](props)} />;
}

/** A prompt has no entry, because the footer draws it. */
export const overlays: Readonly<
  Record<Exclude<UiState['overlay']['kind'], 'none' | 'prompt'>, (props: OverlayProps) => readonly Line[]>
> = {
  help: helpLines,
  detail: detailLines,
  advice: wholeAdvice,
  log: logLines,
  metrics: familiesLines,
  writer: writerLines,
  columns: columnsLines,
  diagnostics: diagnosticsLines,
  diagnostic: diagnosticLines,
  actions: actionsLines,
  actionRun: actionLines,
  view: savedViewLines,
};
