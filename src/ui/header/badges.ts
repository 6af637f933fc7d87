import type { GoOn } from '../../model/maintenance/go-on.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { Span, Tone } from '../pane.ts';
import { span } from '../widgets/row.ts';

/** During a maintenance both badges are as wide as the longest word, so that nothing moves from step to step. */
const badgeColumns = 'MAINTENANCE'.length;
const leastForPadding = 72;

const padded = (word: string, columns: number): string =>
  ` ${word.padEnd(columns < leastForPadding ? 0 : badgeColumns)} `;

/** The first badge: the state of the cluster. Blue is for what is no trouble of etcd, and worth knowing. */
export function stateBadge({ badge: { word, level }, goOn }: Diagnosis, columns: number): Span {
  return span(
    padded(word, goOn ? columns : 0),
    word === 'MAINTENANCE' || word === 'NOTICE' ? 'badge-planned' : `badge-${level}`,
  );
}

const tones: Readonly<Record<GoOn['word'], Tone>> = { GO: 'badge-ok', WAIT: 'badge-warning', STOP: 'badge-critical' };

/** The second one. That of an earlier moment has no colour: nobody is to act on it. */
export const goOnBadge = ({ word }: GoOn, columns: number, isPast: boolean): Span =>
  span(padded(word, columns), isPast ? 'badge-unknown' : tones[word]);
