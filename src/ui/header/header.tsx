import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { listForms, type Message } from '../../model/basics/message.ts';
import type { GoOn } from '../../model/maintenance/go-on.ts';
import { whoMayGo } from '../../model/maintenance/who-may-go.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { sentencesOf, width, wrapText } from '../../text/width.ts';
import { type Area, type Line, type PaneContext, pickArea, type Tone } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, foreign, row, span } from '../widgets/row.ts';
import { goOnBadge } from './badges.ts';
import type { FrameFacts } from './freshness.ts';
import { selectVerdict, type Verdict, verdictLine } from './verdict-line.ts';

type HeaderProps = {
  readonly area: Area;
  readonly verdict: Verdict;
  readonly goOn: (GoOn & { readonly isPast: boolean }) | undefined;
  /** The second line. It is undefined if the user asked for a one-line header. */
  readonly summary: Summary | undefined;
};

type Summary = {
  readonly message: Message;
  readonly tone: Tone;
  readonly counter: string;
  readonly counterTone: Tone;
};

/** The verdict, whether to go on with a maintenance, and the impact next to the leader-change counter. */
export const Header = memo(function Header(props: HeaderProps): ReactElement {
  return <Lines area={props.area} lines={headerLines(props)} />;
}, isDeepStrictEqual);

export function selectHeader(context: PaneContext, facts: FrameFacts): HeaderProps {
  const { view, diagnosis, state } = context;
  const { goOn } = diagnosis;
  const { changes } = view.leader;
  const counterTone = view.isLeaderUnstable ? 'warning' : changes > 0 ? 'plain' : 'dim';
  return {
    area: pickArea(context),
    verdict: selectVerdict(context, facts),
    goOn: goOn && { ...goOn, isPast: facts.paused && facts.mode === 'live' },
    summary: state.header ? { ...selectMessage(context), counter: formatCounter(view), counterTone } : undefined,
  };
}

function selectMessage({ view, diagnosis }: PaneContext): Pick<Summary, 'message' | 'tone'> {
  const { badge, notes, goOn, effect } = diagnosis;
  const [note] = badge.level === 'ok' ? notes : [];
  // A note says more than "Reads and writes work", but less than any warning that follows that sentence.
  if (note !== undefined && sentencesOf(effect).length <= 1) {
    const sentences = sentencesOf(note);
    const shorter = sentences.slice(1).map((_, index) =>
      sentences
        .slice(0, -1 - index)
        .join('')
        .trimEnd(),
    );
    return { message: { text: note, shorter }, tone: 'accent' };
  }
  return { message: badge.level === 'ok' && !goOn ? whoMayGo(view) : { text: effect }, tone: 'plain' };
}

/** The counter covers at most an hour, and names the time that it really covers. */
function formatCounter({ leader: { changes, changesSeconds, spans } }: ClusterView): string {
  const minutes = Math.floor(changesSeconds / 60);
  const window = minutes >= 59 ? '1h' : minutes > 0 ? `${minutes}m` : '<1m';
  const isKnown = changes > 0 || spans.some(({ id }) => id !== undefined);
  return `leader changes (${window}): ${isKnown ? changes : '-'}`;
}

export function headerLines({ area, verdict, goOn, summary }: HeaderProps): Line[] {
  const { columns, look } = area;
  const lines = [verdictLine(verdict, area)];
  if (goOn) {
    const badge = goOnBadge(goOn, columns, goOn.isPast);
    const forms = listForms(goOn).map((text) => ` ${foreign(text, look)}`);
    const text = forms.find((form) => width(badge.text + form) <= columns) ?? forms.at(-1) ?? '';
    lines.push(row(columns, [badge, span(text, 'bold')]));
  }
  if (summary === undefined) return lines;
  const { tone, counter, counterTone } = summary;
  const room = columns - width(counter);
  const forms = listForms(summary.message).map((text) => foreign(text, look));
  const [first = '', second = ''] = splitMessage(forms, room - 2, area.rows > lines.length + 1 ? columns : 0);
  return [
    ...lines,
    row(columns, [cell(first, room, tone), span(counter, counterTone)]),
    row(columns, [span(second, tone)]),
  ];
}

/**
 * Picks a form that fits next to the counter. If none does, the message continues on the blank line above the table, and loses whole sentences from its
 * end if it must.
 */
function splitMessage(forms: readonly string[], firstColumns: number, secondColumns: number): readonly string[] {
  const fitting = forms.find((text) => width(text) <= firstColumns);
  if (fitting !== undefined) return [fitting];
  const sentences = sentencesOf(forms.at(-1) ?? '');
  for (let count = sentences.length; count > 0; count--) {
    const text = sentences.slice(0, count).join('').trimEnd();
    const [wrapped = ''] = wrapText(text, firstColumns);
    for (const first of [sentences[0]?.trimEnd() ?? '', wrapped]) {
      const second = text.slice(first.length).trimStart();
      if (width(first) <= firstColumns && width(second) <= secondColumns) return [first, second];
    }
  }
  return [];
}
