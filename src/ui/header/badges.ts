import type { GoOn } from '../../model/maintenance/go-on.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { Span, Tone } from '../pane.ts';
import { span } from '../widgets/row.ts';

/** During a maintenance both badges are as wide as the longest word, so that nothing moves from step to step. */
const badgeColumns = 'MAINTENANCE'.length;
const leastForPadding = 72;

const padded = (word: string, columns: number): string =>
  ` ${word.padEnd(columns < leastForPadding ? 0 : badgeColumns)} `;

/** Returns the badge of the cluster's state. */
export function stateBadge({ badge: { word, level }, goOn }: Pick<Diagnosis, 'badge' | 'goOn'>, columns: number): Span {
  return span(padded(word, goOn ? columns : 0), stateTones[word] ?? `badge-${level}`);
}

/** These states need more distinction than their level gives. */
const stateTones: Readonly<Partial<Record<Diagnosis['badge']['word'], Tone>>> = {
  MAINTENANCE: 'badge-planned',
  NOTICE: 'badge-planned',
  DEGRADED: 'badge-caution',
  UNHEALTHY: 'badge-critical',
};

const tones: Readonly<Record<GoOn['word'], Tone>> = { GO: 'badge-ok', WAIT: 'badge-warning', STOP: 'badge-critical' };

/** The second one. That of an earlier moment has no colour: nobody is to act on it. */
export const goOnBadge = ({ word }: GoOn, columns: number, isPast: boolean): Span =>
  span(padded(word, columns), isPast ? 'badge-unknown' : tones[word]);
