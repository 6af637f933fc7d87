import { plural } from '../../model/basics/format.ts';
import { width } from '../../text/width.ts';
import { columnSeconds } from '../charts/columns.ts';
import { leaderColumns } from '../charts/timeline.ts';
import { type Line, memberTone, type PaneProps, type Span, type Tone } from '../pane.ts';
import { reach } from '../widgets/figure.ts';
import { foreign, row, span } from '../widgets/row.ts';

/** Who led when, over the last hour or as much of it as was seen, and who that was. */
export function leaderLines(props: PaneProps): Line[] {
  const { view, columns, look } = props;
  const seen = [300, 900, 3600].find((span) => view.leader.changesSeconds <= span * 1.2) ?? 3600;
  const seconds = columnSeconds(columns, seen, view.intervalSeconds);
  const places = leaderColumns(view, { columns, seconds, at: view.at });
  const leads = view.members.findIndex(({ id }) => id === view.leader.id);
  const newest = leads < 0 ? '?' : (leads + 1).toString(36);
  const drawn = look.glyphs !== 'ascii' && look.colors !== 'none';
  const { changes, spans } = view.leader;
  const none = spans.some(({ id }) => id !== undefined) ? 'no change' : '';
  const counted = changes === 0 ? none : plural(changes, '# change');
  const title = `leaders, last ${reach(columns * seconds)}   ${counted}`.trimEnd();
  return [
    row(columns, [span(title, 'dim')]),
    row(columns, drawn ? barSpans(places, newest) : [span(places)]),
    row(columns, legend(props, places + newest, drawn)),
  ];
}

/** Runs of one leader in its colour; the column of an election belongs to who won it, the last one to who leads now. */
function barSpans(places: string, newest: string): Span[] {
  const spans: Span[] = [];
  const shown = places.replace(/\|+(?=(.?))/g, (bars, next: string) =>
    ((next || newest).trim() || '?').repeat(bars.length),
  );
  for (const [run, place = ' '] of shown.matchAll(/(.)\1*/g)) {
    spans.push(place === ' ' ? span(run) : span('▇'.repeat(run.length), toneOf(place)));
  }
  return spans;
}

/** A leader's colour goes with its place in the member table. */
const toneOf = (place: string): Tone => (place === '?' ? 'others' : memberTone(Number.parseInt(place, 36) - 1));

function legend({ view, look, columns }: PaneProps, places: string, drawn: boolean): Span[] {
  const spans: Span[] = [];
  let left = columns;
  view.members.forEach((member, index) => {
    const place = (index + 1).toString(36);
    const name = ` ${foreign(member.label, look)}   `;
    if (!places.includes(place) || 1 + width(name) - 3 > left) return;
    left -= 1 + width(name);
    spans.push(span(drawn ? '■' : place, drawn ? toneOf(place) : 'plain'), span(name, 'dim'));
  });
  return spans;
}
