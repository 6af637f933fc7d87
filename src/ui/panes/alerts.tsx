import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { findCheck } from '../../model/checks/custom-thresholds.ts';
import { insertExportsStep } from '../../model/commands/etcdctl.ts';
import { listForms, trimPeriod } from '../../model/core/message.ts';
import { mapStep, type Step, toShortStep } from '../../model/core/step.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { Finding } from '../../model/view/finding.ts';
import { fitText, measureWidth, wrapText } from '../../text/width.ts';
import { clamp, sumBy } from '../../util/math.ts';
import { formatClock } from '../../util/time.ts';
import { drawWriteRate, formatRate } from '../charts/rate-chart.tsx';
import { type Area, type Display, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { drawMarker, type Marker, severityToMarker } from '../widgets/markers.ts';
import { drawTitle, measureSpans, row, sanitize, span } from '../widgets/row.ts';

type AlertsProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  readonly breaches: readonly Breach[];
  readonly advice: Advice;
};

type Breach = {
  readonly marker: Marker;
  readonly tone: Tone;
  /** Longest first. */
  readonly variants: readonly string[];
  readonly since: string;
};

export type Advice = Pick<Diagnosis, 'why' | 'do' | 'exports' | 'dont'> & {
  /** The headlines of the other problems. */
  readonly others: readonly string[];
  readonly canAct: boolean;
  readonly maxSteps: number;
};

/** One reason or step. It is never truncated, and lower ranks get rows first. */
type AdviceEntry = { readonly rank: number; readonly group: AdviceGroup; readonly lines: readonly (readonly Span[])[] };
type AdviceGroup = keyof typeof groupTones;

/** Applies while the pane shares the screen with others. */
const maxBreachRows = 4;
const heightStep = 4;

const groupTones = { why: 'dim', do: 'bold', also: 'dim', "don't": 'warning' } as const satisfies Record<string, Tone>;
const ranks = { firstStep: 0, firstReason: 1, dont: 2, others: 3, laterStep: 4, laterReason: 20 };
const labelColumns = 6;
const maxReasons = 2;

/** More steps would be a wall of text next to the other panes. */
const maxSteps = 4;

/** The threshold breaches, and what to do about them. */
export const Alerts = memo(function Alerts(props: AlertsProps): ReactElement {
  return <Lines area={props.area} lines={drawAlerts(props)} />;
}, isDeepStrictEqual);

/** `showsRates` adds the write and read rates to an empty pane, for screens without charts. */
export function selectAlerts(context: PaneContext, showsRates: boolean): AlertsProps {
  const { view, diagnosis } = context;
  const { badge } = diagnosis;
  const breaches = listFindings(context).map((finding) => describeBreach(context, finding));
  const title = [...drawTitle(context, 'advice', 'Alerts'), span(': ')];
  if (breaches.length > 0) title.push(span(`${breaches.length} active`, 'bold'));
  else if (badge.level === 'ok') title.push(span('none active', 'ok'));
  else if (badge.label === 'NOTICE') title.push(span('none active', 'dim'));
  else title.push(span(badge.label === 'UNKNOWN' ? 'unknown' : 'no threshold breached', 'dim'));
  if (showsRates && badge.level === 'ok') {
    const reads = span(formatRate(view.totals.rangesPerSecond));
    title.push(span('   Writes ', 'bold'), drawWriteRate(context), span('   Reads ', 'bold'), reads);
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
  const { title = check, metric } = findCheck(check) ?? {};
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
    marker: severityToMarker(severity),
    tone: isAcknowledged || severity === 'info' ? 'dim' : severity,
    variants: forms.map((text) => name + text),
    since: alert === undefined ? 'pending' : alert.preexisting ? '' : `since ${formatClock(alert.raisedAt)}`,
  };
}

/** Breaches get a line each if the advice leaves room. Otherwise they share the title line. */
export function drawAlerts({ area, title, breaches, advice }: AlertsProps): Line[] {
  const lines = drawAdvice(advice, { ...area, rows: area.rows - 1 });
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

function drawBreach({ marker, tone, variants, since }: Breach, { columns, display }: Area): Line {
  const texts = variants.map((variant) => sanitize(variant, display));
  const text = texts.find((variant) => 2 + measureWidth(variant) <= columns) ?? texts.at(-1) ?? '';
  const tail = 2 + measureWidth(text) + 3 + since.length <= columns ? `   ${since}` : '';
  return row(columns, [
    drawMarker(marker, tone, display),
    span(text, tone === 'dim' ? tone : 'plain'),
    span(tail, 'dim'),
  ]);
}

/** Lists as many breaches as fit, worst first. The title has their count. */
function drawInline(title: readonly Span[], breaches: readonly Breach[], { columns, display }: Area): Line {
  const spans = [...title];
  for (const { marker, tone, variants } of breaches) {
    const available = columns - measureSpans(spans) - 4;
    const texts = variants.map((variant) => sanitize(variant, display));
    // One long text must not crowd out the others.
    const share = Math.max(36, (columns - measureSpans(title)) / breaches.length - 4);
    const text =
      texts.find((variant) => measureWidth(variant) <= Math.min(available, share)) ??
      texts.findLast((variant) => measureWidth(variant) <= available);
    if (text === undefined) break;
    spans.push(span('  '), drawMarker(marker, tone, display), span(text, tone === 'dim' ? tone : 'plain'));
  }
  return row(columns, spans);
}

export function selectAdvice({ diagnosis, state, canAct = false }: PaneContext): Advice {
  const { why, do: steps, exports, dont, others } = diagnosis;
  const headlines = others.map(({ headline }) => headline);
  return { why, do: steps, exports, dont, others: headlines, canAct, maxSteps: state.zoomed ? steps.length : maxSteps };
}

/** Returns the rows of the first step, and of all advice. */
export function countAdviceRows(advice: Advice, area: Area): { readonly first: number; readonly all: number } {
  const entries = listEntries(advice, area);
  const first = entries.find(({ rank }) => rank === ranks.firstStep)?.lines.length ?? 0;
  return { first, all: sumBy(entries, ({ lines }) => lines.length) };
}

/** Draws `why`, `do` and `don't` in at most `area.rows` lines. */
export function drawAdvice(advice: Advice, area: Area): Line[] {
  const entries = listEntries(advice, area);
  const visible = new Set<AdviceEntry>();
  let remaining = area.rows;
  let isStepMissing = false;
  for (const entry of entries.toSorted((a, b) => a.rank - b.rank)) {
    // A later step can be wrong without the one before it.
    if (entry.lines.length > remaining || (entry.group === 'do' && isStepMissing))
      isStepMissing ||= entry.group === 'do';
    else {
      visible.add(entry);
      remaining -= entry.lines.length;
    }
  }
  let previous: AdviceGroup | undefined;
  return entries
    .filter((entry) => visible.has(entry))
    .flatMap(({ group, lines }) =>
      lines.map((spans) => {
        const label = group === previous ? '' : group;
        previous = group;
        return row(area.columns, [span(label.padEnd(labelColumns), groupTones[group]), ...spans]);
      }),
    );
}

function listEntries(advice: Advice, { columns, display }: Area): readonly AdviceEntry[] {
  const wrap = (group: AdviceGroup, rank: number, text: string | undefined, tone?: Tone): AdviceEntry[] => {
    const lines = wrapText(sanitize(text, display), columns - labelColumns).map((line) => [span(line, tone)]);
    return lines.length === 0 ? [] : [{ rank, group, lines }];
  };
  // A single extra step is shown, because the "more steps" line would take its row anyway.
  const shown = advice.do.length > advice.maxSteps + 1 ? advice.maxSteps : advice.do.length;
  const more = advice.do.length - shown;
  const [first, ...later] = advice.why.slice(0, maxReasons);
  return [
    ...wrap('why', ranks.firstReason, first),
    ...later.flatMap((reason) => wrap('why', ranks.laterReason, reason, 'dim')),
    ...listSteps({ ...advice, do: advice.do.slice(0, shown) }, display, columns),
    ...wrap('do', ranks.laterStep + shown + 1, more > 0 ? `Enter shows ${more} more steps` : undefined, 'dim'),
    ...wrap("don't", ranks.dont, advice.dont),
    ...wrap('also', ranks.others, advice.others.slice(0, 3).map(trimPeriod).join('; ')),
  ];
}

/** Aligns the steps in three columns: location, command and purpose. A location also applies to the steps below it. */
function listSteps(advice: Advice, display: Display, columns: number): AdviceEntry[] {
  const steps = rankSteps(advice, display, columns);
  const hasKey = advice.canAct && steps.some(({ hasAction }) => hasAction);
  const drawActionKey = (hasAction: boolean): Span[] => (hasKey ? [span(hasAction ? 'X ' : '  ', 'key')] : []);
  const locationColumns = Math.max(0, ...steps.map(({ where, command }) => (command === '' ? 0 : measureWidth(where))));
  // Remarks are aligned unless a long command is in the way.
  const getCommandWidth = (hasLocation: boolean) => {
    const group = steps.filter(({ where }) => (where !== '') === hasLocation);
    return Math.max(0, ...group.map(({ command }) => measureWidth(command)).filter((width) => width < columns / 2));
  };
  const available = columns - labelColumns - (hasKey ? 2 : 0);
  return steps.map(({ where, command, remark, rank, hasAction }, index): AdviceEntry => {
    const entry = (...lines: readonly Span[][]): AdviceEntry => ({
      rank,
      group: 'do',
      lines: lines.map((spans, line) => [...drawActionKey(hasAction && line === 0), ...spans]),
    });
    if (command === '')
      return entry(
        ...wrapText(where, available).map((text) => [
          measureWidth(text) > available ? span('Enter shows the rest', 'key') : span(text),
        ]),
      );
    const indent = where === '' ? 0 : locationColumns + 2;
    const location = span(fitText(where === steps[index - 1]?.where ? '' : where, indent));
    const maxWidth = available - indent;
    if (measureWidth(command) > maxWidth)
      return measureWidth(command) <= available
        ? entry([span(`${where}:`)], [span(command, 'bold')])
        : entry([location, span('Enter shows the command', 'key')]);
    const padded = fitText(command, clamp(getCommandWidth(where !== ''), measureWidth(command), maxWidth));
    const purpose = measureWidth(padded) + 3 + measureWidth(remark) <= maxWidth ? `   ${remark}` : '';
    return entry([location, span(padded, 'bold'), span(purpose, 'dim')]);
  });
}

/** A step without a command has all its text in `where`. */
function splitStep(step: Step, display: Display) {
  const clean = (text: string) => sanitize(text, display);
  const shown = mapStep(toShortStep(step), clean, clean);
  if (typeof shown === 'string') return { where: shown, command: '', remark: '', hasAction: false };
  const { where = '', command, remark = '', action } = shown;
  return { where, command, remark, hasAction: action !== undefined };
}

/** The step that exports variables ranks just behind the first command that needs them. */
function rankSteps(advice: Advice, display: Display, columns: number) {
  const fits = (command: string) => labelColumns + measureWidth(command) <= columns;
  const { steps, index: at } = insertExportsStep(advice.do, advice.exports, fits);
  const getRank = (index: number) => (index === 0 ? ranks.firstStep : ranks.laterStep + index);
  return steps.map((step, index) => ({
    ...splitStep(step, display),
    rank: index === at ? getRank(at) + 0.5 : getRank(at >= 0 && index > at ? index - 1 : index),
  }));
}
