import type { Line } from '../pane.ts';
import type { Overlay } from '../state.ts';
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

/** ★ What draws each overlay; a prompt is a line of the footer. */
export const overlays: Readonly<
  Record<Exclude<Overlay['kind'], 'none' | 'prompt'>, (props: OverlayProps) => readonly Line[]>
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
