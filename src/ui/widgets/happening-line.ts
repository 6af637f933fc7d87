import { clockTime } from '../../model/basics/clock.ts';
import { lastedText } from '../../model/history/lasted.ts';
import type { Happening } from '../../model/view/happening.ts';
import { width } from '../../text/width.ts';
import type { Line, PaneProps, Span, Tone } from '../pane.ts';
import { duration } from './figure.ts';
import { cell, foreign, row, signOfSeverity, signSpan, span, widthOf } from './row.ts';

/** One line that never wraps: when, a sign, as much as fits of what it was, and how long. `isExact` adds the seconds and "still". */
export function happeningLine(happening: Happening, props: PaneProps, isExact: boolean): Line {
  const { at, endedAt, kind, wasFound } = happening;
  const { columns, look, now } = props;
  const tone = toneOf(happening, props);
  const lead = [span(`${clockTime(at).slice(0, isExact ? 8 : 5)} `, 'dim'), signOf(happening, tone, props)];
  const lasted = lastedText(duration(Math.max(0, Math.round(((endedAt ?? now) - at) / 1000))), wasFound);
  const howLong = endedAt === at ? '' : ` ${lasted}${isExact && endedAt === undefined ? ', ongoing' : ''}`;
  const room = Math.max(0, columns - widthOf(lead));
  const texts = textsOf(happening).map((text) => foreign(text, look));
  // Behind a single blank the time would read as a part of the last clause.
  const fitting = texts.find(
    (text) => width(text) + width(howLong) + Number(howLong !== '' && text !== texts.at(-1)) <= room,
  );
  // What it was matters more than how long it took.
  const tail = fitting === undefined ? '' : howLong;
  const textTone = tone === 'dim' || kind === 'mark' ? tone : 'plain';
  return row(columns, [...lead, cell(fitting ?? texts.at(-1) ?? '', room - width(tail), textTone), span(tail, tone)]);
}

function toneOf({ kind, endedAt, severity, alertKeys = [] }: Happening, { state }: PaneProps): Tone {
  if (kind === 'mark') return 'accent';
  if (endedAt !== undefined) return 'dim';
  if (severity === 'info') return 'bold';
  return alertKeys.length > 0 && alertKeys.every((key) => state.acknowledged.includes(key)) ? 'dim' : severity;
}

function signOf({ kind, endedAt, severity }: Happening, tone: Tone, { look }: PaneProps): Span {
  if (kind === 'mark') return span('m ', tone);
  const isCalm = severity === 'info';
  if (isCalm && (kind === 'load' || kind === 'note')) return signSpan('none', tone, look);
  // A maintenance that became an alarm does not look like one that went well.
  if (endedAt !== undefined && (isCalm || kind !== 'maintenance')) return signSpan('well', 'ok', look);
  return isCalm ? signSpan('planned', 'accent', look) : signSpan(signOfSeverity(severity), tone, look);
}

/** All forms of the entry, longest first. */
function textsOf({ kind, text, shorter = [], short }: Happening): readonly string[] {
  return kind === 'mark' ? [`"${text}"`] : [text, ...shorter.filter((form) => form.length > short.length), short];
}
