import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { findCause } from '../../model/causes/causes.ts';
import { findCheck } from '../../model/checks/custom-thresholds.ts';
import { listForms } from '../../model/core/message.ts';
import { sortBySeverity } from '../../model/core/severity.ts';
import { describeLog } from '../../model/summary/log-notice.ts';
import { adviseOnMissingMetrics } from '../../model/summary/metrics-hint.ts';
import { describeUsualLatency, isStanding } from '../../model/summary/standing.ts';
import type { Finding } from '../../model/view/finding.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { measureWidth } from '../../text/width.ts';
import { plural } from '../../util/format.ts';
import { formatClock } from '../../util/time.ts';
import { drawWriteRate, formatRate, formatSentBytes } from '../charts/rate-chart.tsx';
import { bindOpenKey } from '../keys/key.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import type { PaneRecord } from '../records.ts';
import { withOverlay } from '../state.ts';
import { listBreachedReadings } from '../widgets/breached-readings.ts';
import { Lines } from '../widgets/lines.tsx';
import { drawMarker, type Marker, severityToMarker } from '../widgets/markers.ts';
import { drawTitle, measureSpans, row, sanitize, span } from '../widgets/row.ts';
import { type Advice, countAdviceRows, drawAdvice, mainSteps, selectAdvice } from './advice.ts';

type AlertsProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  readonly breaches: readonly Breach[];
  readonly advice: Advice;
  /** How to get missing metrics. It takes a row that nothing else needs. */
  readonly hint?: string | undefined;
  /** The headline of the server log, longest form first. It takes the last row, unless the first step needs that. */
  readonly log?: readonly string[] | undefined;
};

type Breach = {
  readonly marker: Marker;
  readonly tone: Tone;
  /** Longest first. */
  readonly variants: readonly string[];
  readonly since: string;
};

/** Applies while the pane shares the screen with others. */
const maxBreachRows = 4;
const heightStep = 4;

/** The threshold breaches, and what to do about them. */
export const Alerts = memo(function Alerts(props: AlertsProps): ReactElement {
  return <Lines area={props.area} lines={drawAlerts(props)} />;
}, isDeepStrictEqual);

export const alertsPane: PaneRecord = {
  title: 'alerts',
  digit: '1',
  render: (context, { showsCharts }) => <Alerts {...selectAlerts(context, { showsRates: !showsCharts })} />,
  keys: ({ state }) => [bindOpenKey('all steps', () => withOverlay(state, { kind: 'advice' }))],
};

/** `showsRates` adds the write and read rates to an empty pane, for screens without charts. */
export function selectAlerts(context: PaneContext, { showsRates = false } = {}): AlertsProps {
  const { view, diagnosis } = context;
  const { badge } = diagnosis;
  const groups = groupFindings(context);
  const active = groups.flat().filter(isActive).length;
  const advice = selectAdvice(context);
  const breaches = [
    ...groups.map((group) => describeGroup(context, group)),
    ...listDisabledBreaches(view),
    ...listNotices(view, advice),
  ];
  const title = [...drawTitle(context, 'advice', 'Alerts'), span(': ')];
  if (active > 0) title.push(span(`${active} active`, 'bold'));
  else if (badge.level === 'ok') title.push(span('none active', 'ok'));
  else if (badge.label === 'NOTICE') title.push(span('none active', 'dim'));
  else title.push(span(badge.label === 'UNKNOWN' ? 'unknown' : 'no threshold breached', 'dim'));
  if (view.disabledChecks?.length) title.push(span(`, ${plural(view.disabledChecks, '# check')} disabled`, 'dim'));
  if (showsRates && badge.level === 'ok' && breaches.length === 0) {
    const reads = span(formatRate(view.totals.rangesPerSecond) + formatSentBytes(view));
    title.push(span('   Writes ', 'bold'), drawWriteRate(context), span('   Reads ', 'bold'), reads);
  }
  const log = describeLog(view);
  return { area: pickArea(context), title, breaches, advice, hint: selectHint(context), log: log && listForms(log) };
}

function selectHint({ view, columns, display }: PaneContext): string | undefined {
  const hint = adviseOnMissingMetrics(view);
  const forms = hint === undefined ? [] : listForms(hint);
  return forms.map((form) => sanitize(form, display)).find((form) => measureWidth(form) <= columns);
}

type AlertRows = { readonly min: number; readonly compact: number; readonly full: number };

export function countAlertRows(context: PaneContext): AlertRows {
  const { min, compact, full } = countBreachRows(context);
  const log = Number(describeLog(context.view) !== undefined);
  return { min, compact: compact + log, full: full + log };
}

function countBreachRows(context: PaneContext): AlertRows {
  const advice = selectAdvice(context);
  const { first, main, all } = countAdviceRows(advice, context);
  const groups = groupFindings(context);
  const disabled = listDisabledBreaches(context.view).length;
  const lines = main + Math.min(maxBreachRows, groups.length + disabled + listNotices(context.view, advice).length);
  if (main + disabled === 0 && groups.flat().every(isStanding)) {
    const steady = 1 + lines + Number(selectHint(context) !== undefined);
    return { min: 1, compact: Math.min(2, steady), full: steady };
  }
  // The height grows in steps, so that the charts below do not move whenever a breach comes or goes.
  const wanted = Math.max(lines, Math.min(lines + all - main, Math.floor(context.rows / 3)));
  return { min: 1 + first, compact: 1 + main, full: 1 + Math.ceil(wanted / heightStep) * heightStep };
}

/** The findings of one cause. The first one points to that cause. */
type FindingGroup = readonly [Finding, ...Finding[]];

/** The diagnosed problem comes first, then current findings, standing ones, pending ones and after-effects. */
function groupFindings({ view: { findings, causes }, diagnosis }: PaneContext): readonly FindingGroup[] {
  // Line 1 shows a reboot.
  const isShown = ({ check }: Finding) => diagnosis.badge.level !== 'ok' || check !== 'planned-reboot';
  const isExplained = (finding: Finding) => (findCause(finding, causes) ?? finding) === diagnosis.source;
  const active = findings
    .filter(isActive)
    .filter(isShown)
    .sort((a, b) => Number(isExplained(b)) - Number(isExplained(a)) || Number(isStanding(a)) - Number(isStanding(b)));
  const inactive = findings.filter(({ isPending, afterEffectOf }) => isPending || afterEffectOf);
  const groups = Map.groupBy([...active, ...inactive], (finding) => {
    const sameCondition = isStanding(finding) ? finding.check : finding;
    return findCause(finding, causes) ?? finding.afterEffectOf ?? sameCondition;
  });
  const getPosition = (finding: Finding) => findCause(finding, causes)?.explains.indexOf(finding) ?? 0;
  return [...groups.values()].flatMap((group): FindingGroup[] => {
    const [first, ...others] = group.sort((a, b) => getPosition(a) - getPosition(b));
    return first ? [[first, ...others]] : [];
  });
}

/** Names as many of the other findings as fit, and counts the rest. */
function describeGroup(context: PaneContext, group: FindingGroup): Breach {
  const [first, ...others] = group;
  const breach = describeBreach(context, first);
  if (others.length === 0) return breach;
  const texts = others.map((finding, index) => {
    const isNamed = finding.subject === 'cluster' || finding.subject === group[index]?.subject;
    return `; ${isNamed ? '' : `${finding.subjectName}: `}${listFindingForms(finding).at(-1)}`;
  });
  const [full = '', short = full] = breach.variants;
  const extend = (text: string, count: number) =>
    text + texts.slice(0, count).join('') + (count < texts.length ? ` (+${texts.length - count})` : '');
  const variants = [
    extend(full, texts.length),
    ...texts.map((_, dropped) => extend(short, texts.length - dropped)),
    extend(breach.variants.at(-1) ?? '', texts.length),
    ...breach.variants.map((text) => extend(text, 0)),
  ];
  const { marker, tone } = describeBreach(context, sortBySeverity(group)[0] ?? first);
  return { ...breach, marker, tone, variants };
}

/** A notice about what is usual would seem to belong to a fault. */
function listNotices(view: ClusterView, advice: Advice): readonly Breach[] {
  const notice = advice.why.length + advice.do.length === 0 ? describeUsualLatency(view) : undefined;
  return notice ? [{ marker: severityToMarker('info'), tone: 'dim', variants: listForms(notice), since: '' }] : [];
}

/** The table still marks these values, and the drain gate still reads them. */
function listDisabledBreaches(view: ClusterView): readonly Breach[] {
  if (!view.disabledChecks?.length) return [];
  return view.members.flatMap((member) =>
    listBreachedReadings(view, member)
      .filter(({ isDisabled }) => isDisabled)
      .map(
        ({ text }): Breach => ({
          marker: 'attention',
          tone: 'dim',
          variants: [`${member.label}: ${text}`],
          since: 'disabled',
        }),
      ),
  );
}

const isActive = ({ severity, isPending, isUsual }: Finding): boolean => severity !== 'info' && !isPending && !isUsual;

function describeBreach({ view, state, diagnosis }: PaneContext, finding: Finding): Breach {
  const { check, subject, subjectName, severity } = finding;
  const alert = view.alerts.find(
    (other) => other.check === check && other.subject === subject && other.clearedAt === undefined,
  );
  const name = subject === 'cluster' ? '' : `${subjectName}: `;
  const all = listFindingForms(finding);
  const [why] = diagnosis.why;
  // The evidence has the details, so the alert takes a form that leaves them out.
  const own = why === undefined ? all : all.filter((form) => !coversWords(`${subjectName} ${form}`, why));
  const forms = own.length > 0 ? own : all;
  const since = alert && !alert.preexisting && isActive(finding) ? `since ${formatClock(alert.raisedAt)}` : '';
  const isAcknowledged = alert !== undefined && state.acknowledged.includes(alert.key);
  return {
    marker: severityToMarker(severity),
    tone: isAcknowledged || finding.isPending || severity === 'info' ? 'dim' : severity,
    variants: forms.map((text) => name + text),
    since: finding.isPending ? 'pending' : since,
  };
}

function listFindingForms(finding: Finding): readonly string[] {
  const { title = finding.check, metric } = findCheck(finding.check) ?? {};
  // The title of a metric, such as "WAL fsync p99", would not say what is wrong.
  return [...listForms(finding), ...(metric === undefined ? [title] : [])];
}

/** Whether `text` has nearly all words of `other`. Parentheses do not count, and all numbers are equal. */
function coversWords(text: string, other: string): boolean {
  const toWords = (one: string) => new Set(one.replace(/\d+(?:\.\d+)?/g, '0').match(/[\p{L}\d]+/gu));
  const wanted = toWords(other.replace(/\(.*\)/, ''));
  const present = toWords(text);
  return [...wanted].filter((word) => present.has(word)).length > 0.85 * wanted.size;
}

export function drawAlerts(props: AlertsProps): Line[] {
  const { area, advice, log } = props;
  if (log === undefined || area.rows < 2 + countAdviceRows(advice, area).first) return drawBreaches(props);
  return [...drawBreaches({ ...props, area: { ...area, rows: area.rows - 1 } }), drawLogRow(log, area)];
}

function drawLogRow(forms: readonly string[], { columns, display }: Area): Line {
  const label = span('log   ', 'dim');
  const key = [span('   '), span('E', 'key'), span(' opens it', 'dim')];
  const texts = forms.map((form) => sanitize(form, display));
  const available = columns - measureSpans([label]);
  const text = texts.find((form) => measureWidth(form) <= available) ?? texts.at(-1) ?? '';
  return row(columns, [label, span(text), ...(measureWidth(text) + measureSpans(key) <= available ? key : [])]);
}

/**
 * Breaches get a line each if the main steps leave room. Otherwise they share the title line. The advice is about the
 * first one, so the others follow it.
 */
function drawBreaches({ area, title, breaches, advice, hint }: AlertsProps): Line[] {
  const draw = (rows: number, maxSteps?: number) => drawAdvice(advice, { ...area, rows }, maxSteps);
  const spare = area.rows - 1 - draw(area.rows - 1, mainSteps).length;
  if (spare < Math.min(maxBreachRows, breaches.length))
    return [drawInline(title, breaches, area), ...draw(area.rows - 1)];
  const listed = breaches.slice(0, breaches.length > spare ? spare - 1 : spare);
  const more = breaches.length - listed.length;
  const rows = [
    ...listed.map((breach) => drawBreach(breach, area)),
    ...(more > 0 ? [row(area.columns, [span(`  +${more} more`, 'dim')])] : []),
  ];
  const others = more > 0 ? advice.others : advice.otherCauses;
  const steps = drawAdvice({ ...advice, others }, { ...area, rows: area.rows - 1 - rows.length });
  const lines = [row(area.columns, title), ...rows.slice(0, 1), ...steps, ...rows.slice(1)];
  return hint && lines.length < area.rows ? [...lines, row(area.columns, [span(hint, 'dim')])] : lines;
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
