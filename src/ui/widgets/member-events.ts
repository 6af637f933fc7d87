import { hasFinding } from '../../model/alerts/alerts.ts';
import { formatCauseNote } from '../../model/causes/causes.ts';
import { compareSeverity } from '../../model/core/severity.ts';
import { qualifyDuration } from '../../model/history/streak.ts';
import type { Alert, EventEntry } from '../../model/view/finding.ts';
import { shortenNamesInText } from '../../model/view/short-names.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { measureWidth, wrapText } from '../../text/width.ts';
import { formatClock } from '../../util/time.ts';
import type { Display, Line, PaneContext, Span, Tone } from '../pane.ts';
import { formatElapsed, formatWithUnit } from './format.ts';
import { drawMarker, type Marker, severityToMarker } from './markers.ts';
import { cell, row, sanitize, span } from './row.ts';

/** The sanitized texts of one event or alert. `drawMemberEvent` picks the ones that fit. */
export type MemberEvent = {
  readonly at: number;
  readonly marker: Marker;
  readonly tone: Tone;
  readonly name: string;
  readonly text: string;
  readonly shorter: readonly string[];
  readonly cause: string;
  /** For example "23s, ongoing". Empty for a one-time event. */
  readonly durationText: string;
  /** For example "worst 118 ms". */
  readonly worst: string;
};

/** Lists a member's active alerts, worst first, and then its past events, newest first. Each is built lazily. */
export function listMemberEvents(props: PaneContext, subject: string): readonly (() => MemberEvent)[] {
  const { view, state, display } = props;
  const matches = createEventFilter(state.filter, view);
  // Info alerts appear only as past events.
  const active = new Map(
    listActiveAlerts(view)
      .filter(({ severity }) => severity !== 'info')
      .map((alert) => [alert.key, alert]),
  );
  const ongoing = [...active.values()]
    .filter((alert) => alert.subject === subject)
    .filter(({ subjectName, finding }) => matches(subjectName, finding.text, formatCauseNote(finding, view.causes)))
    .map((alert) => () => describeAlert(alert, props));
  if (state.ongoingOnly) return ongoing;
  const past = view.events
    .filter((event) => !isCoveredByAlert(event, active))
    .filter((event) => event.subject === subject && matches(event.subjectName ?? '', event.text, event.cause ?? ''))
    .map((event) => () => ({
      at: event.at,
      ...eventStyles[event.kind],
      name: sanitize(event.subjectName, display),
      text: sanitize(event.text, display),
      shorter: (event.shorter ?? []).map((variant) => sanitize(variant, display)),
      cause: sanitize(event.cause, display),
      durationText: '',
      worst: '',
    }));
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
export function createEventFilter(typed: string, view: ClusterView): (...texts: string[]) => boolean {
  if (typed === '') return () => true;
  const filter = shortenNamesInText(typed, view);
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

function describeAlert(alert: Alert, { view, state, display, now }: PaneContext): MemberEvent {
  const { severity, text, shorter = [] } = alert.finding;
  const isOngoing = hasFinding(alert, view);
  const elapsed = qualifyDuration(formatElapsed(Math.round((now - alert.raisedAt) / 1000)), alert.preexisting);
  const isDimmed = state.acknowledged.includes(alert.key) || !isOngoing;
  return {
    at: alert.raisedAt,
    marker: severityToMarker(severity),
    tone: isDimmed || severity === 'info' ? 'dim' : severity,
    name: alert.subject === 'cluster' ? '' : sanitize(alert.subjectName, display),
    text: sanitize(text, display),
    shorter: shorter.map((variant) => sanitize(variant, display)),
    cause: isOngoing ? sanitize(formatCauseNote(alert.finding, view.causes), display) : '',
    durationText: isOngoing ? `${elapsed}, ${alert.flaps > 0 ? 'on and off' : 'ongoing'}` : 'just resolved',
    worst: formatWorst(alert),
  };
}

/** Returns '' for an alert without a measured value. */
function formatWorst({ min, max, finding, severity }: Alert): string {
  const { unit, threshold, value } = finding;
  if (unit === undefined || threshold === undefined || severity === 'info') return '';
  const worst = value !== undefined && value < threshold ? min : max;
  return worst === undefined || worst === value ? '' : `worst ${formatWithUnit(worst, unit)}`;
}

const eventStyles = {
  CRIT: { marker: 'down', tone: 'dim' },
  WARN: { marker: 'attention', tone: 'dim' },
  INFO: { marker: 'none', tone: 'dim' },
  OK: { marker: 'healthy', tone: 'ok' },
  MARK: { marker: 'none', tone: 'accent' },
} as const satisfies Readonly<Record<EventEntry['kind'], { marker: Marker; tone: Tone }>>;

/** The width of `14:01:48 ▲ `. */
const prefixWidth = 11;

/** From this width on, an event never takes a second line. */
const minWideColumns = 60;

/** Draws the event's text, then its duration and worst value. A narrow list can use two lines. */
export function drawMemberEvent(entry: MemberEvent, columns: number, display: Display): Line[] {
  const { at, marker, tone, durationText, worst } = entry;
  const prefix: Span[] = [span(`${formatClock(at)} `, 'dim'), drawMarker(marker, tone, display)];
  const maxWidth = columns - prefixWidth;
  const texts = listTexts(entry);
  const textTone = tone === 'dim' || marker === 'none' ? 'dim' : 'plain';
  const tails = durationText === '' ? [''] : [[durationText, worst].filter(Boolean).join(', '), durationText];
  for (const tail of tails) {
    const gap = tail === '' ? 0 : 2;
    const text = texts.find((variant) => measureWidth(variant) + gap + measureWidth(tail) <= maxWidth);
    if (text !== undefined)
      return [row(columns, [...prefix, cell(text, maxWidth - measureWidth(tail), textTone), span(tail, tone)])];
  }
  const shortest = texts.at(-1) ?? '';
  if (columns < minWideColumns && durationText === '') {
    return wrapToTwoLines(shortest, maxWidth).map((text, index) =>
      row(columns, [...(index === 0 ? prefix : [span(' '.repeat(prefixWidth))]), cell(text, maxWidth, textTone)]),
    );
  }
  if (columns >= minWideColumns) {
    const tail = durationText === '' ? '' : `  ${durationText}`;
    const textWidth = Math.max(0, maxWidth - measureWidth(tail));
    return [row(columns, [...prefix, cell(shortest, textWidth, textTone), span(tail, tone)])];
  }
  const first = texts.find((text) => measureWidth(text) <= maxWidth) ?? shortest;
  const [second = durationText] = tails.filter((text) => measureWidth(text) <= maxWidth);
  return [
    row(columns, [...prefix, cell(first, maxWidth, textTone)]),
    row(columns, [span(' '.repeat(prefixWidth)), span(second, tone)]),
  ];
}

function wrapToTwoLines(text: string, columns: number): string[] {
  const [first = '', second = '', third] = wrapText(text, columns);
  const last = third === undefined ? second : `${wrapText(second, columns - 1)[0]}~`;
  return last === '' ? [first] : [first, last];
}

/** Returns the variants of the text, longest first. */
function listTexts({ name, text, shorter, cause }: MemberEvent): readonly string[] {
  const withName = (variant: string) => `${name}${name === '' ? '' : ' '}${variant}`;
  return [...(cause === '' ? [] : [`${shorter[0] ?? text} (${cause})`]), text, ...shorter].map(withName);
}
