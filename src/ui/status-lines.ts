import type { ClusterView } from '../model/view/view.ts';
import { fillLines, fit, sentencesOf, width, wordsOf, wrapText } from '../text/width.ts';
import type { Frame } from './frame.ts';
import { stateBadge } from './header/badges.ts';
import { freshness, isStale, pastWord } from './header/freshness.ts';
import { verdictLine } from './header/header.ts';
import type { Line, Span } from './pane.ts';
import { foreign, row, span, widthOf } from './widgets/row.ts';

/** All that fits below 40x6, in whole sentences: the verdict, what still works, and what else is wrong. */
export function statusLines(frame: Frame): Line[] {
  const { view, diagnosis, look, columns, rows } = frame;
  if (!view) return [row(columns, [span('connecting...')])];
  const lines = verdictLines(frame, view);
  const { goOn } = diagnosis;
  for (const text of [
    ...(goOn ? [`${goOn.word}. ${goOn.text}`] : []),
    diagnosis.effect,
    ...diagnosis.others.map(({ headline }) => headline),
  ]) {
    const said = wholeSentences(foreign(text, look), columns, rows - lines.length);
    lines.push(...said.map((one) => row(columns, [span(one)])));
  }
  return lines;
}

/** The verdict as above the large screen where that is one line, else in as many as it takes. */
function verdictLines(frame: Frame, view: ClusterView): Line[] {
  const { diagnosis, facts, look, columns, rows } = frame;
  const past = pastWord(view, facts);
  const badge = ` ${past === undefined ? '' : `${past}  `}${diagnosis.badge.word} `;
  const headline = foreign(diagnosis.headline, look);
  const time = freshness(view, facts, false);
  const clock = time.slice(-1);
  if (rows === 1 || width(`${badge} ${headline}`) + widthOf(clock) <= columns) return [verdictLine(frame, view)];
  const texts = fillLines([{ text: badge, ending: '' }, ...wordsOf(headline)], columns).map(({ text }) => text);
  const lines: Span[][] = texts.map((text, at) =>
    at > 0
      ? [span(text, 'bold')]
      : [span(badge, stateBadge(diagnosis, columns).tone), span(text.slice(badge.length), 'bold')],
  );
  const left = columns - width(texts.at(-1) ?? '');
  const shown = (past === undefined ? [time, clock] : [clock]).find((spans) => widthOf(spans) < left);
  if (shown) lines.at(-1)?.push(span(' '.repeat(left - widthOf(shown))), ...shown);
  // That this is not the present is said in any case.
  else if (past === undefined && (facts.mode === 'replay' || isStale(view, facts))) lines.push([...time]);
  return lines.map((spans) =>
    past === undefined ? row(columns, spans) : [span(fit(spans.map(({ text }) => text).join(''), columns), 'past')],
  );
}

/** As many sentences as `rows` lines hold: half of one would say something else. */
function wholeSentences(text: string, columns: number, rows: number): string[] {
  const sentences = sentencesOf(text);
  while (sentences.length > 0) {
    const lines = wrapText(sentences.join(''), columns);
    if (lines.length <= rows) return lines;
    sentences.pop();
  }
  return [];
}
