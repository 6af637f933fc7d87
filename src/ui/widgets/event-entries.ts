import { hasFinding } from '../../model/alerts/alerts.ts';
import { compareSeverity } from '../../model/basics/severity.ts';
import { causeNote } from '../../model/causes/cause-words.ts';
import { lastedText } from '../../model/history/lasted.ts';
import type { Alert, EventEntry } from '../../model/view/finding.ts';
import { inShortNames } from '../../model/view/short-view.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { PaneContext, Tone } from '../pane.ts';
import { duration, withUnit } from './figure.ts';
import { foreign, type Sign, signOfSeverity } from './row.ts';

/** What there is to say of one event or alert, cleaned; how much of it a line holds is decided when it is drawn. */
export type Entry = {
  readonly at: number;
  readonly sign: Sign;
  readonly tone: Tone;
  readonly name: string;
  readonly text: string;
  readonly shorter: readonly string[];
  /** What it comes from. */
  readonly cause: string;
  /** "23s, still"; '' for what is no state. */
  readonly lasts: string;
  /** "worst 118 ms". */
  readonly worst: string;
};

/** The single events of one member: alerts in force, worst first, then the log, newest first. */
export function eventEntries(props: PaneContext, subject: string): readonly (() => Entry)[] {
  const { view, state, look } = props;
  const matches = matcher(state.filter, view);
  // What is no trouble is told by the log: it happened.
  const active = new Map(
    ongoingAlerts(view)
      .filter(({ severity }) => severity !== 'info')
      .map((alert) => [alert.key, alert]),
  );
  const ongoing = [...active.values()]
    .filter(({ subject: id, subjectName, finding }) => {
      return id === subject && matches(subjectName, finding.text, causeNote(finding, view.causes));
    })
    .map((alert) => () => alertEntry(alert, props));
  if (state.ongoingOnly) return ongoing;
  const past = view.events
    .filter((event) => !standsForActive(event, active))
    .filter((event) => event.subject === subject && matches(event.subjectName ?? '', event.text, event.cause ?? ''))
    .map((event) => (): Entry => {
      const { sign, tone } = kinds[event.kind];
      return {
        at: event.at,
        sign,
        tone,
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

/** Alerts in force: worst first, of one severity the consequences last; behind them those that only wait for their end. */
function ongoingAlerts(view: ClusterView): readonly Alert[] {
  const isOver = (alert: Alert) => Number(!hasFinding(alert, view));
  const follows = (alert: Alert) => Number(isConsequence(alert, view));
  return view.alerts
    .filter(({ clearedAt }) => clearedAt === undefined)
    .toSorted((a, b) => isOver(a) - isOver(b) || compareSeverity(a.severity, b.severity) || follows(a) - follows(b));
}

/** Whether a cause accounts for it that other findings tell of. */
function isConsequence({ check, subject }: Alert, { causes }: ClusterView): boolean {
  return causes.some(
    ({ because, explains }) =>
      !because.includes(check) && explains.some((finding) => finding.check === check && finding.subject === subject),
  );
}

/** A filter is a case-blind pattern; one that is no pattern is looked for as it stands. */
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

function standsForActive(event: EventEntry, active: ReadonlyMap<string, Alert>): boolean {
  const alert = event.alertKey === undefined ? undefined : active.get(event.alertKey);
  return alert !== undefined && event.kind !== 'OK' && event.at >= alert.raisedAt;
}

function alertEntry(alert: Alert, { view, state, look, now }: PaneContext): Entry {
  const { severity, text, shorter = [] } = alert.finding;
  const holds = hasFinding(alert, view);
  const lasted = lastedText(duration(Math.round((now - alert.raisedAt) / 1000)), alert.wasFound);
  const quiet = state.acknowledged.includes(alert.key) || !holds;
  return {
    at: alert.raisedAt,
    sign: signOfSeverity(severity),
    tone: quiet || severity === 'info' ? 'dim' : severity,
    name: alert.subject === 'cluster' ? '' : foreign(alert.subjectName, look),
    text: foreign(text, look),
    shorter: shorter.map((form) => foreign(form, look)),
    cause: holds ? foreign(causeNote(alert.finding, view.causes), look) : '',
    lasts: holds ? `${lasted}, ongoing` : 'just resolved',
    worst: worstOf(alert),
  };
}

/** How far a measured value went; nothing for alerts about a state. */
function worstOf({ min, max, finding, severity }: Alert): string {
  const { unit, threshold, value } = finding;
  if (unit === undefined || threshold === undefined || severity === 'info') return '';
  const worst = value !== undefined && value < threshold ? min : max;
  return worst === undefined || worst === value ? '' : `worst ${withUnit(worst, unit)}`;
}

const kinds = {
  CRIT: { sign: 'down', tone: 'dim' },
  WARN: { sign: 'attention', tone: 'dim' },
  INFO: { sign: 'none', tone: 'dim' },
  OK: { sign: 'well', tone: 'ok' },
  MARK: { sign: 'none', tone: 'accent' },
} as const satisfies Readonly<Record<EventEntry['kind'], { sign: Sign; tone: Tone }>>;
