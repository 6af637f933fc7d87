import type { ReactElement } from 'react';
import type { Line } from '../pane.ts';
import type { UiState } from '../state.ts';
import { Lines } from '../widgets/lines.tsx';
import { drawActionMenu, drawActionRun } from './actions.ts';
import { drawFullAdvice } from './advice.ts';
import { drawMemberDetail } from './detail.ts';
import { drawDiagnosticMenu, drawDiagnosticRun } from './diagnostics.ts';
import { drawEventLog } from './event-log.ts';
import { drawHelp } from './help.ts';
import { drawMetricsBrowser } from './metrics-browser.ts';
import type { OverlayProps } from './page.ts';
import { drawServerLog } from './server-log.ts';
import { drawColumnMenu, drawViewSettings } from './settings.ts';
import { drawWriterDetail } from './writer.ts';

/** The open overlay. It is not memoized, because overlays also read from the host. */
export function Overlay(props: OverlayProps): ReactElement | undefined {
  const { kind } = props.state.overlay;
  if (kind === 'none' || kind === 'prompt') return undefined;
  // The legend of the help shows red in every state.
  const area = kind === 'help' ? { ...props, display: { ...props.display, showsRed: true } } : props;
  return <Lines area={area} lines={overlays[kind](props)} />;
}

/** A prompt has no entry, because the footer draws it. */
export const overlays: Readonly<
  Record<Exclude<UiState['overlay']['kind'], 'none' | 'prompt'>, (props: OverlayProps) => readonly Line[]>
> = {
  help: drawHelp,
  detail: drawMemberDetail,
  advice: drawFullAdvice,
  log: drawEventLog,
  metrics: drawMetricsBrowser,
  serverLog: drawServerLog,
  writer: drawWriterDetail,
  columns: drawColumnMenu,
  diagnostics: drawDiagnosticMenu,
  diagnostic: drawDiagnosticRun,
  actions: drawActionMenu,
  actionRun: drawActionRun,
  view: drawViewSettings,
};
