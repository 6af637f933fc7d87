import { clockTime } from '../../model/basics/clock.ts';
import { lastedText } from '../../model/history/lasted.ts';
import type { Happening } from '../../model/view/happening.ts';
import { width } from '../../text/width.ts';
import type { Area, Line, PaneContext, Span, Tone } from '../pane.ts';
import { duration } from './figure.ts';
import { cell, foreign, row, signOfSeverity, signSpan, span, textLines, widthOf } from './row.ts';

/** An event as a list shows it. */
export type HappeningRow = {
  readonly at: number;
  readonly sign: Span;
  readonly tone: Tone;
  /** The forms of its text, longest first. */
  readonly forms: readonly string[];
  /** It is empty for an event that takes no time. */
  readonly duration: string;
  readonly isOngoing: boolean;
};

export function describeHappening(happening: Happening, context: PaneContext): HappeningRow {
  const { at, endedAt, wasFound } = happening;
  const tone = toneOf(happening, context);
  const seconds = Math.max(0, Math.round(((endedAt ?? context.now) - at) / 1000));
  return {
    at,
    sign: signOf(happening, tone, context),
    tone,
    forms: textsOf(happening),
    duration: endedAt === at || (wasFound && seconds === 0) ? '' : lastedText(duration(seconds), wasFound),
    isOngoing: endedAt === undefined,
  };
}

/** Draws an event on one line: its time, its sign, the longest form that fits, and its duration. `isExact` adds the seconds and "ongoing". */
export function happeningLine(event: HappeningRow, { columns, look }: Area, isExact: boolean): Line {
  const { tone } = event;
  const lead = leadSpans(event, isExact);
  const lasted = event.duration && ` ${event.duration}${isExact && event.isOngoing ? ', ongoing' : ''}`;
  const room = Math.max(0, columns - widthOf(lead));
  const texts = event.forms.map((text) => foreign(text, look));
  // After a single blank, the duration would read as part of the last clause.
  const fitting = texts.find(
    (text) => width(text) + width(lasted) + Number(lasted !== '' && text !== texts.at(-1)) <= room,
  );
  // The text matters more than the duration.
  const tail = fitting === undefined ? '' : lasted;
  const textTone = tone === 'accent' ? tone : 'plain';
  return row(columns, [...lead, cell(fitting ?? texts.at(-1) ?? '', room - width(tail), textTone), span(tail, tone)]);
}

/** Like `happeningLine`, but an event whose shortest form does not fit continues on up to `spare` more lines. */
export function wrapHappening(event: HappeningRow, area: Area, isExact: boolean, spare: number): Line[] {
  const lead = leadSpans(event, isExact);
  const shortest = foreign(event.forms.at(-1), area.look);
  const lines = textLines(shortest, area.columns, 'plain', lead);
  return lines.length > 1 && lines.length <= 1 + spare ? lines : [happeningLine(event, area, isExact)];
}

const leadSpans = ({ at, sign }: HappeningRow, isExact: boolean): Span[] => [
  span(`${clockTime(at).slice(0, isExact ? 8 : 5)} `, 'dim'),
  sign,
];

function toneOf({ kind, endedAt, severity, alertKeys = [] }: Happening, { state }: PaneContext): Tone {
  if (kind === 'mark') return 'accent';
  if (endedAt !== undefined) return 'dim';
  if (severity === 'info') return 'bold';
  return alertKeys.length > 0 && alertKeys.every((key) => state.acknowledged.includes(key)) ? 'dim' : severity;
}

function signOf({ kind, endedAt, severity }: Happening, tone: Tone, { look }: PaneContext): Span {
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
