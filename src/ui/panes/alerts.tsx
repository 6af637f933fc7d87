import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { clockTime } from '../../model/basics/clock.ts';
import { listForms } from '../../model/basics/message.ts';
import { checkById } from '../../model/checks/own-limits.ts';
import type { Finding } from '../../model/view/finding.ts';
import { width } from '../../text/width.ts';
import { formatRate, writeRateSpan } from '../charts/series.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { foreign, row, type Sign, signOfSeverity, signSpan, span, widthOf } from '../widgets/row.ts';
import { titleSpans } from '../widgets/title.ts';
import { type Advice, adviceLines, countAdviceRows, selectAdvice } from './advice.ts';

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

/** The most lines that breaches take next to other panes. */
const maxBreachRows = 4;
const heightStep = 4;

/** The threshold breaches, and what to do about them. */
export const Alerts = memo(function Alerts(props: AlertsProps): ReactElement {
  return <Lines area={props.area} lines={alertsLines(props)} />;
}, isDeepStrictEqual);

/** `namesRates` adds the write and read rates to an empty pane, for screens without charts. */
export function selectAlerts(context: PaneContext, namesRates: boolean): AlertsProps {
  const { view, diagnosis } = context;
  const { badge } = diagnosis;
  const breaches = listFindings(context).map((finding) => describeBreach(context, finding));
  const title = [...titleSpans(context, 'advice', 'Alerts'), span(': ')];
  if (breaches.length > 0) title.push(span(`${breaches.length} active`, 'bold'));
  else if (badge.level === 'ok') title.push(span('none active', 'ok'));
  else
    title.push(
      span(
        badge.word === 'NOTICE' ? 'none active' : badge.word === 'UNKNOWN' ? 'unknown' : 'no threshold breached',
        'dim',
      ),
    );
  if (namesRates && badge.level === 'ok') {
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
    (one) => one.check === check && one.subject === subject && one.clearedAt === undefined,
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
  if (spare < Math.min(maxBreachRows, breaches.length)) return [inlineBreaches(title, breaches, area), ...lines];
  const listed = breaches.slice(0, breaches.length > spare ? spare - 1 : spare);
  const more = breaches.length - listed.length;
  return [
    row(area.columns, title),
    ...listed.map((breach) => breachLine(breach, area)),
    ...(more > 0 ? [row(area.columns, [span(`  +${more} more`, 'dim')])] : []),
    ...lines,
  ];
}

function breachLine({ sign, tone, forms, since }: Breach, { columns, look }: Area): Line {
  const texts = forms.map((form) => foreign(form, look));
  const text = texts.find((form) => 2 + width(form) <= columns) ?? texts.at(-1) ?? '';
  const tail = 2 + width(text) + 3 + since.length <= columns ? `   ${since}` : '';
  return row(columns, [signSpan(sign, tone, look), span(text, tone === 'dim' ? tone : 'plain'), span(tail, 'dim')]);
}

/** Lists as many breaches as fit, worst first. The title has their count. */
function inlineBreaches(title: readonly Span[], breaches: readonly Breach[], { columns, look }: Area): Line {
  const spans = [...title];
  for (const { sign, tone, forms } of breaches) {
    const room = columns - widthOf(spans) - 4;
    const texts = forms.map((form) => foreign(form, look));
    // One long text must not crowd out the others.
    const share = Math.max(36, (columns - widthOf(title)) / breaches.length - 4);
    const text =
      texts.find((form) => width(form) <= Math.min(room, share)) ?? texts.findLast((form) => width(form) <= room);
    if (text === undefined) break;
    spans.push(span('  '), signSpan(sign, tone, look), span(text, tone === 'dim' ? tone : 'plain'));
  }
  return row(columns, spans);
}
