import { hasFinding } from '../../model/alerts/alerts.ts';
import { clockTime } from '../../model/basics/clock.ts';
import { compareSeverity } from '../../model/basics/severity.ts';
import { causeNote } from '../../model/causes/causes.ts';
import { lastedText } from '../../model/history/spell.ts';
import type { Alert, EventEntry } from '../../model/view/finding.ts';
import { inShortNames } from '../../model/view/short-view.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { width, wrapText } from '../../text/width.ts';
import type { Line, Look, PaneContext, Span, Tone } from '../pane.ts';
import { duration, withUnit } from './figure.ts';
import { cell, foreign, row, type Sign, signOfSeverity, signSpan, span } from './row.ts';

/** The sanitized texts of one event or alert. `drawMemberEvent` picks the ones that fit. */
export type Entry = {
  readonly at: number;
  readonly sign: Sign;
  readonly tone: Tone;
  readonly name: string;
  readonly text: string;
  readonly shorter: readonly string[];
  readonly cause: string;
  /** For example "23s, ongoing". Empty for a one-time event. */
  readonly lasts: string;
  /** For example "worst 118 ms". */
  readonly worst: string;
};

/** Lists a member's active alerts, worst first, and then its past events, newest first. Each is built lazily. */
export function eventEntries(props: PaneContext, subject: string): readonly (() => Entry)[] {
  const { view, state, look } = props;
  const matches = matcher(state.filter, view);
  // Info alerts appear only as past events.
  const active = new Map(
    listActiveAlerts(view)
      .filter(({ severity }) => severity !== 'info')
      .map((alert) => [alert.key, alert]),
  );
  const ongoing = [...active.values()]
    .filter(({ subject: id, subjectName, finding }) => {
      return id === subject && matches(subjectName, finding.text, causeNote(finding, view.causes));
    })
    .map((alert) => () => describeAlert(alert, props));
  if (state.ongoingOnly) return ongoing;
  const past = view.events
    .filter((event) => !isCoveredByAlert(event, active))
    .filter((event) => event.subject === subject && matches(event.subjectName ?? '', event.text, event.cause ?? ''))
    .map((event) => (): Entry => {
      return {
        at: event.at,
        ...eventStyles[event.kind],
        name: foreign(event.subjectName, look),
        text: foreign(event.text, look),
        shorter: (event.shorter ?? []).map((form) => foreign(form, look)),
        cause: foreign(event.cause, look),
        lasts: '',
        worst: '',
      };
    });
  return [...ongoing, ...past];
}

/** Sorts by severity, with symptoms last within each. Alerts that are only waiting to clear come at the end. */
function listActiveAlerts(view: ClusterView): readonly Alert[] {
  const resolved = (alert: Alert) => Number(!hasFinding(alert, view));
  const symptom = (alert: Alert) => Number(isSymptom(alert, view));
  return view.alerts
    .filter(({ clearedAt }) => clearedAt === undefined)
    .toSorted(
      (a, b) => resolved(a) - resolved(b) || compareSeverity(a.severity, b.severity) || symptom(a) - symptom(b),
    );
}

/** Whether the alert is explained by a cause that was inferred from other findings. */
function isSymptom({ check, subject }: Alert, { causes }: ClusterView): boolean {
  return causes.some(
    ({ because, explains }) =>
      !because.includes(check) && explains.some((finding) => finding.check === check && finding.subject === subject),
  );
}

/** A filter is a case-insensitive regular expression. An invalid one is matched literally. */
export function matcher(typed: string, view: ClusterView): (...texts: string[]) => boolean {
  if (typed === '') return () => true;
  const filter = inShortNames(typed, view);
  let pattern: RegExp | undefined;
  try {
    pattern = new RegExp(filter, 'i');
  } catch {}
  const plain = filter.toLowerCase();
  return (...texts) => {
    const text = texts.join(' ');
    return pattern ? pattern.test(text) : text.toLowerCase().includes(plain);
  };
}

function isCoveredByAlert(event: EventEntry, active: ReadonlyMap<string, Alert>): boolean {
  const alert = event.alertKey === undefined ? undefined : active.get(event.alertKey);
  return alert !== undefined && event.kind !== 'OK' && event.at >= alert.raisedAt;
}

function describeAlert(alert: Alert, { view, state, look, now }: PaneContext): Entry {
  const { severity, text, shorter = [] } = alert.finding;
  const isOngoing = hasFinding(alert, view);
  const elapsed = lastedText(duration(Math.round((now - alert.raisedAt) / 1000)), alert.wasFound);
  const isDimmed = state.acknowledged.includes(alert.key) || !isOngoing;
  return {
    at: alert.raisedAt,
    sign: signOfSeverity(severity),
    tone: isDimmed || severity === 'info' ? 'dim' : severity,
    name: alert.subject === 'cluster' ? '' : foreign(alert.subjectName, look),
    text: foreign(text, look),
    shorter: shorter.map((form) => foreign(form, look)),
    cause: isOngoing ? foreign(causeNote(alert.finding, view.causes), look) : '',
    lasts: isOngoing ? `${elapsed}, ongoing` : 'just resolved',
    worst: formatWorst(alert),
  };
}

/** Returns '' for an alert without a measured value. */
function formatWorst({ min, max, finding, severity }: Alert): string {
  const { unit, threshold, value } = finding;
  if (unit === undefined || threshold === undefined || severity === 'info') return '';
  const worst = value !== undefined && value < threshold ? min : max;
  return worst === undefined || worst === value ? '' : `worst ${withUnit(worst, unit)}`;
}

const eventStyles = {
  CRIT: { sign: 'down', tone: 'dim' },
  WARN: { sign: 'attention', tone: 'dim' },
  INFO: { sign: 'none', tone: 'dim' },
  OK: { sign: 'healthy', tone: 'ok' },
  MARK: { sign: 'none', tone: 'accent' },
} as const satisfies Readonly<Record<EventEntry['kind'], { sign: Sign; tone: Tone }>>;

/** The width of `14:01:48 ▲ `. */
const leadWidth = 11;

/** From this width on, an event never takes a second line. */
const minWideColumns = 60;

/** Draws the event's text, then its duration and worst value. A narrow list can use two lines. */
export function entryLines(entry: Entry, columns: number, look: Look): Line[] {
  const { at, sign, tone, lasts, worst } = entry;
  const lead: Span[] = [span(`${clockTime(at)} `, 'dim'), signSpan(sign, tone, look)];
  const maxWidth = columns - leadWidth;
  const texts = listTexts(entry);
  const textTone = tone === 'dim' || sign === 'none' ? 'dim' : 'plain';
  const tails = lasts === '' ? [''] : [[lasts, worst].filter(Boolean).join(', '), lasts];
  for (const tail of tails) {
    const gap = tail === '' ? 0 : 2;
    const text = texts.find((form) => width(form) + gap + width(tail) <= maxWidth);
    if (text !== undefined)
      return [row(columns, [...lead, cell(text, maxWidth - width(tail), textTone), span(tail, tone)])];
  }
  const shortest = texts.at(-1) ?? '';
  if (columns < minWideColumns && lasts === '') {
    return wrapToTwoLines(shortest, maxWidth).map((text, index) =>
      row(columns, [...(index === 0 ? lead : [span(' '.repeat(leadWidth))]), cell(text, maxWidth, textTone)]),
    );
  }
  if (columns >= minWideColumns) {
    const tail = lasts === '' ? '' : `  ${lasts}`;
    return [row(columns, [...lead, cell(shortest, Math.max(0, maxWidth - width(tail)), textTone), span(tail, tone)])];
  }
  const first = texts.find((text) => width(text) <= maxWidth) ?? shortest;
  const [second = lasts] = tails.filter((text) => width(text) <= maxWidth);
  return [
    row(columns, [...lead, cell(first, maxWidth, textTone)]),
    row(columns, [span(' '.repeat(leadWidth)), span(second, tone)]),
  ];
}

function wrapToTwoLines(text: string, columns: number): string[] {
  const [first = '', second = '', third] = wrapText(text, columns);
  const last = third === undefined ? second : `${wrapText(second, columns - 1)[0]}~`;
  return last === '' ? [first] : [first, last];
}

/** Returns the forms of the text, longest first. */
function listTexts({ name, text, shorter, cause }: Entry): readonly string[] {
  const withName = (form: string) => `${name}${name === '' ? '' : ' '}${form}`;
  return [...(cause === '' ? [] : [`${shorter[0] ?? text} (${cause})`]), text, ...shorter].map(withName);
}
