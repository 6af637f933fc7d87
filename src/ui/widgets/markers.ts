import type { Severity } from '../../model/core/severity.ts';
import { isRebooting } from '../../model/view/nodes/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Display, Span, Tone } from '../pane.ts';
import { span } from './row.ts';

/** A status symbol that is recognizable without color. */
export type Marker = 'healthy' | 'attention' | 'down' | 'planned' | 'unknown' | 'none';

const markerGlyphs: Readonly<Record<Marker, readonly [drawn: string, ascii: string]>> = {
  healthy: ['●', 'o'],
  attention: ['▲', '!'],
  down: ['■', 'X'],
  planned: ['▼', 'v'],
  unknown: ['○', '?'],
  none: [' ', ' '],
};

const notServing: ReadonlySet<MemberView['health']> = new Set([
  'DOWN',
  'HUNG',
  'STARTING',
  'CORRUPT',
  'DIVERGED',
  'DEFRAG',
] as const);

/** Includes a trailing blank. */
export function drawMarker(marker: Marker, tone: Tone, display: Display): Span {
  return span(`${markerGlyphs[marker][display.glyphs === 'ascii' ? 1 : 0]} `, tone);
}

/** Distinguishes a member that is not serving at all from one that needs attention. */
export function drawMemberMarker(view: ClusterView, member: MemberView, display: Display): Span {
  if (isRebooting(view, member)) return drawMarker('planned', 'accent', display);
  const { access, health, level } = member;
  const tone = level === 'unknown' ? 'dim' : level;
  if (health === 'UNKNOWN' || (level === 'unknown' && access !== 'down')) return drawMarker('unknown', 'dim', display);
  if (access === 'down' || notServing.has(health)) return drawMarker('down', tone, display);
  return drawMarker(level === 'ok' ? 'healthy' : 'attention', tone, display);
}

export const severityToMarker = (severity: Severity): Marker =>
  (({ critical: 'down', warning: 'attention', info: 'none' }) as const)[severity];
