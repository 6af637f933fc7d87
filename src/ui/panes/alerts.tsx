import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { clockTime } from '../../model/basics/clock.ts';
import { listForms, trimPeriod } from '../../model/basics/message.ts';
import { changedStep, type Step, shortStep } from '../../model/basics/step.ts';
import { checkById } from '../../model/checks/own-limits.ts';
import { withExports } from '../../model/commands/etcdctl.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { Finding } from '../../model/view/finding.ts';
import { fit, width, wrapText } from '../../text/width.ts';
import { formatRate, writeRateSpan } from '../charts/line-chart.tsx';
import { type Area, type Line, type Look, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { foreign, row, type Sign, signOfSeverity, signSpan, span, widthOf } from '../widgets/row.ts';
import { titleSpans } from '../widgets/title.ts';

type AlertsProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  readonly breaches: readonly Breach[];
  readonly advice: Advice;
};

type Breach = {
  readonly sign: Sign;
  readonly tone: Tone;
  /** The forms of its text, longest first. */
  readonly forms: readonly string[];
  readonly since: string;
};

/** Applies while the pane shares the screen with others. */
const maxBreachRows = 4;
const heightStep = 4;

const groupTones = { why: 'dim', do: 'bold', also: 'dim', "don't": 'warning' } as const satisfies Record<string, Tone>;
const ranks = { firstStep: 0, firstReason: 1, dont: 2, others: 3, laterStep: 4, laterReason: 20 };
const labelColumns = 6;
const maxReasons = 2;

/** The threshold breaches, and what to do about them. */
export const Alerts = memo(function Alerts(props: AlertsProps): ReactElement {
  return <Lines area={props.area} lines={alertsLines(props)} />;
}, isDeepStrictEqual);

/** `showsRates` adds the write and read rates to an empty pane, for screens without charts. */
export function selectAlerts(context: PaneContext, showsRates: boolean): AlertsProps {
  const { view, diagnosis } = context;
  const { badge } = diagnosis;
  const breaches = listFindings(context).map((finding) => describeBreach(context, finding));
  const title = [...titleSpans(context, 'advice', 'Alerts'), span(': ')];
  if (breaches.length > 0) title.push(span(`${breaches.length} active`, 'bold'));
  else if (badge.level === 'ok') title.push(span('none active', 'ok'));
  else if (badge.word === 'NOTICE') title.push(span('none active', 'dim'));
  else title.push(span(badge.word === 'UNKNOWN' ? 'unknown' : 'no threshold breached', 'dim'));
  if (showsRates && badge.level === 'ok') {
    const reads = span(formatRate(view.totals.rangesPerSecond));
    title.push(span('   Writes ', 'bold'), writeRateSpan(context), span('   Reads ', 'bold'), reads);
  }
  return { area: pickArea(context), title, breaches, advice: selectAdvice(context) };
}

export function countAlertRows(context: PaneContext): { min: number; compact: number; full: number } {
  const { first, all } = countAdviceRows(selectAdvice(context), context);
  const lines = all + Math.min(maxBreachRows, listFindings(context).length);
  // The height grows in steps, so that the charts below do not move whenever a breach comes or goes.
  return { min: 1 + first, compact: 1 + all, full: 1 + Math.ceil(lines / heightStep) * heightStep };
}

/** The list shows findings rather than alerts, because the badge does not wait for an alert to fire or clear either. */
const listFindings = ({ view, diagnosis }: PaneContext): readonly Finding[] =>
  diagnosis.badge.level === 'ok' ? [] : view.findings.filter(({ severity }) => severity !== 'info');

function describeBreach({ view, state, diagnosis }: PaneContext, finding: Finding): Breach {
  const { check, subject, subjectName, severity } = finding;
  const alert = view.alerts.find(
    (other) => other.check === check && other.subject === subject && other.clearedAt === undefined,
  );
  const name = subject === 'cluster' ? '' : `${subjectName}: `;
  // The title of a metric, such as "WAL fsync p99", would not say what is wrong.
  const { title = check, metric } = checkById(check) ?? {};
  // TLS errors are long, and the advice below quotes them.
  const [cause] = view.causes;
  const isQuoted =
    check === 'member-down' &&
    cause?.cause === 'certificate' &&
    cause.headline === diagnosis.headline &&
    cause.explains.includes(finding);
  const forms = isQuoted ? ['TLS handshake fails'] : [...listForms(finding), ...(metric === undefined ? [title] : [])];
  const isAcknowledged = alert !== undefined && state.acknowledged.includes(alert.key);
  return {
    sign: signOfSeverity(severity),
    tone: isAcknowledged || severity === 'info' ? 'dim' : severity,
    forms: forms.map((text) => name + text),
    since: alert === undefined ? 'pending' : alert.wasFound ? '' : `since ${clockTime(alert.raisedAt)}`,
  };
}

/** Breaches get a line each if the advice leaves room. Otherwise they share the title line. */
export function alertsLines({ area, title, breaches, advice }: AlertsProps): Line[] {
  const lines = adviceLines(advice, { ...area, rows: area.rows - 1 });
  const spare = area.rows - 1 - lines.length;
  if (spare < Math.min(maxBreachRows, breaches.length)) return [drawInline(title, breaches, area), ...lines];
  const listed = breaches.slice(0, breaches.length > spare ? spare - 1 : spare);
  const more = breaches.length - listed.length;
  return [
    row(area.columns, title),
    ...listed.map((breach) => drawBreach(breach, area)),
    ...(more > 0 ? [row(area.columns, [span(`  +${more} more`, 'dim')])] : []),
    ...lines,
  ];
}

function drawBreach({ sign, tone, forms, since }: Breach, { columns, look }: Area): Line {
  const texts = forms.map((form) => foreign(form, look));
  const text = texts.find((form) => 2 + width(form) <= columns) ?? texts.at(-1) ?? '';
  const tail = 2 + width(text) + 3 + since.length <= columns ? `   ${since}` : '';
  return row(columns, [signSpan(sign, tone, look), span(text, tone === 'dim' ? tone : 'plain'), span(tail, 'dim')]);
}

/** Lists as many breaches as fit, worst first. The title has their count. */
function drawInline(title: readonly Span[], breaches: readonly Breach[], { columns, look }: Area): Line {
  const spans = [...title];
  for (const { sign, tone, forms } of breaches) {
    const available = columns - widthOf(spans) - 4;
    const texts = forms.map((form) => foreign(form, look));
    // One long text must not crowd out the others.
    const share = Math.max(36, (columns - widthOf(title)) / breaches.length - 4);
    const text =
      texts.find((form) => width(form) <= Math.min(available, share)) ??
      texts.findLast((form) => width(form) <= available);
    if (text === undefined) break;
    spans.push(span('  '), signSpan(sign, tone, look), span(text, tone === 'dim' ? tone : 'plain'));
  }
  return row(columns, spans);
}

export type Advice = Pick<Diagnosis, 'why' | 'do' | 'exports' | 'dont'> & {
  /** The headlines of the other problems. */
  readonly others: readonly string[];
  readonly acts: boolean;
  readonly maxSteps: number;
};

/** One reason or step. It is shown whole or not at all, and lower ranks get room first. */
type Entry = { readonly rank: number; readonly group: Group; readonly lines: readonly (readonly Span[])[] };
type Group = keyof typeof groupTones;
/** More steps would be a wall of text next to the other panes. */
const maxSteps = 4;

export function selectAdvice({ diagnosis, state, acts = false }: PaneContext): Advice {
  const { why, do: steps, exports, dont, others } = diagnosis;
  const headlines = others.map(({ headline }) => headline);
  return { why, do: steps, exports, dont, others: headlines, acts, maxSteps: state.zoomed ? steps.length : maxSteps };
}

/** Returns the rows of the first step, and of all advice. */
export function countAdviceRows(advice: Advice, area: Area): { readonly first: number; readonly all: number } {
  const entries = listEntries(advice, area);
  return {
    first: entries.find(({ rank }) => rank === ranks.firstStep)?.lines.length ?? 0,
    all: entries.reduce((sum, { lines }) => sum + lines.length, 0),
  };
}

/** Draws `why`, `do` and `don't` in at most `area.rows` lines. */
export function adviceLines(advice: Advice, area: Area): Line[] {
  const entries = listEntries(advice, area);
  const kept = new Set<Entry>();
  let remaining = area.rows;
  let isStepMissing = false;
  for (const entry of entries.toSorted((a, b) => a.rank - b.rank)) {
    // A later step can be wrong without the one before it.
    if (entry.lines.length > remaining || (entry.group === 'do' && isStepMissing))
      isStepMissing ||= entry.group === 'do';
    else {
      kept.add(entry);
      remaining -= entry.lines.length;
    }
  }
  let previous: Group | undefined;
  return entries
    .filter((entry) => kept.has(entry))
    .flatMap(({ group, lines }) =>
      lines.map((spans) => {
        const label = group === previous ? '' : group;
        previous = group;
        return row(area.columns, [span(label.padEnd(labelColumns), groupTones[group]), ...spans]);
      }),
    );
}

function listEntries(advice: Advice, { columns, look }: Area): readonly Entry[] {
  const wrap = (group: Group, rank: number, text: string | undefined, tone?: Tone): Entry[] => {
    const lines = wrapText(foreign(text, look), columns - labelColumns).map((line) => [span(line, tone)]);
    return lines.length === 0 ? [] : [{ rank, group, lines }];
  };
  // A line that announces one more step might as well show it.
  const shown = advice.do.length > advice.maxSteps + 1 ? advice.maxSteps : advice.do.length;
  const more = advice.do.length - shown;
  const [first, ...later] = advice.why.slice(0, maxReasons);
  return [
    ...wrap('why', ranks.firstReason, first),
    ...later.flatMap((reason) => wrap('why', ranks.laterReason, reason, 'dim')),
    ...listSteps({ ...advice, do: advice.do.slice(0, shown) }, look, columns),
    ...wrap('do', ranks.laterStep + shown + 1, more > 0 ? `Enter shows ${more} more steps` : undefined, 'dim'),
    ...wrap("don't", ranks.dont, advice.dont),
    ...wrap('also', ranks.others, advice.others.slice(0, 3).map(trimPeriod).join('; ')),
  ];
}

/** Aligns the steps in three columns: location, command and purpose. A location also applies to the steps below it. */
function listSteps(advice: Advice, look: Look, columns: number): Entry[] {
  const steps = rankSteps(advice, look, columns);
  const hasKey = advice.acts && steps.some(({ hasAction }) => hasAction);
  const drawActionKey = (hasAction: boolean): Span[] => (hasKey ? [span(hasAction ? 'X ' : '  ', 'key')] : []);
  const locationColumns = Math.max(0, ...steps.map(({ where, command }) => (command === '' ? 0 : width(where))));
  // Remarks are aligned unless a long command is in the way.
  const getCommandWidth = (isAnywhere: boolean) =>
    Math.max(
      0,
      ...steps
        .filter(({ where, command }) => (where === '') === isAnywhere && width(command) < columns / 2)
        .map(({ command }) => width(command)),
    );
  const available = columns - labelColumns - (hasKey ? 2 : 0);
  return steps.map(({ where, command, remark, rank, hasAction }, index): Entry => {
    const entry = (...lines: readonly Span[][]): Entry => ({
      rank,
      group: 'do',
      lines: lines.map((spans, line) => [...drawActionKey(hasAction && line === 0), ...spans]),
    });
    if (command === '')
      return entry(
        ...wrapText(where, available).map((text) => [
          width(text) > available ? span('Enter shows the rest', 'key') : span(text),
        ]),
      );
    const indent = where === '' ? 0 : locationColumns + 2;
    const location = span(fit(where === steps[index - 1]?.where ? '' : where, indent));
    const maxWidth = available - indent;
    if (width(command) > maxWidth) return entry([location, span('Enter shows the command', 'key')]);
    const padded = fit(command, Math.max(width(command), Math.min(getCommandWidth(where === ''), maxWidth)));
    const purpose = width(padded) + 3 + width(remark) <= maxWidth ? `   ${remark}` : '';
    return entry([location, span(padded, 'bold'), span(purpose, 'dim')]);
  });
}

/** A step without a command has all its text in `where`. */
function splitStep(step: Step, look: Look) {
  const clean = (text: string) => foreign(text, look);
  const shown = changedStep(shortStep(step), clean, clean);
  if (typeof shown === 'string') return { where: shown, command: '', remark: '', hasAction: false };
  const { where = '', command, remark = '', action } = shown;
  return { where, command, remark, hasAction: action !== undefined };
}

/** The exports rank just behind the first command that needs them. */
function rankSteps(advice: Advice, look: Look, columns: number) {
  const fits = (command: string) => labelColumns + width(command) <= columns;
  const { steps, at } = withExports(advice.do, advice.exports, fits);
  const getRank = (index: number) => (index === 0 ? ranks.firstStep : ranks.laterStep + index);
  return steps.map((step, index) => ({
    ...splitStep(step, look),
    rank: index === at ? getRank(at) + 0.5 : getRank(at >= 0 && index > at ? index - 1 : index),
  }));
}
