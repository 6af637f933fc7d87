import type { ReactElement } from 'react';
import { listForms } from '../../model/basics/message.ts';
import { sentencesOf, width, wrapText } from '../../text/width.ts';
import type { Frame } from '../frame.ts';
import { type Line, pickArea } from '../pane.ts';
import { describeWait } from '../panes/connecting.tsx';
import { Lines } from '../widgets/lines.tsx';
import { foreign, row, span, textOf } from '../widgets/row.ts';
import { stateBadge } from './badges.ts';
import { selectVerdict, verdictLine } from './verdict-line.ts';

/** The screen of a terminal that is too small for the table. The first line is a complete status, and spare rows add whole sentences. */
export function Status({ frame, rows }: { readonly frame: Frame; readonly rows: number }): ReactElement {
  return <Lines area={{ ...pickArea(frame), rows }} lines={statusLines(frame, rows)} />;
}

function statusLines(frame: Frame, rows: number): Line[] {
  const { view, diagnosis, look, columns } = frame;
  if (!view) return [row(columns, [span(describeWait(frame))])];
  const { goOn, headline, effect, others } = diagnosis;
  const verdict = { ...selectVerdict(frame.context, frame.facts), badge: stateBadge(diagnosis, 0) };
  const orders = goOn ? listForms(goOn).map((text) => `${goOn.word}: ${text}`) : [];
  // GO alone would not say what is safe.
  const fallback = goOn && goOn.word !== 'GO' ? goOn.word : verdict.fallback;
  const isPlanned = goOn && diagnosis.badge.level === 'ok';
  const lines = [
    verdictLine(isPlanned ? { ...verdict, headlines: orders, short: undefined, fallback } : verdict, frame),
  ];
  const first = textOf(lines.flat());
  const isShown = (text: string) => first.includes(foreign(text, look).slice(0, -1));
  const texts = [headline, ...orders.slice(0, 1)].filter((text) => !isShown(text));
  for (const text of [...texts, effect, ...others.map((other) => other.headline)])
    for (const line of wrapSentences(foreign(text, look), columns, rows - lines.length))
      lines.push(row(columns, [span(line)]));
  return lines;
}

/** Returns as many whole sentences as fit, because half a sentence can make another claim. */
function wrapSentences(text: string, columns: number, rows: number): string[] {
  for (const sentences = sentencesOf(text); sentences.length > 0; sentences.pop()) {
    const lines = wrapText(sentences.join(''), columns);
    if (lines.length <= rows && lines.every((line) => width(line) <= columns)) return lines;
  }
  return [];
}
