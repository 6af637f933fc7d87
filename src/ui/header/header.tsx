import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { findCauseDefinition } from '../../model/causes/causes.ts';
import { listForms, type Message, trimPeriod } from '../../model/core/message.ts';
import { isPresent } from '../../model/core/step.ts';
import { summarizeSafeToStop } from '../../model/maintenance/can-drain.ts';
import type { MaintenanceSignal } from '../../model/maintenance/signal.ts';
import { formatSignal } from '../../model/maintenance/signal.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import { describeLastIncident } from '../../model/summary/recent-past.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { fitText, measureWidth, splitSentences, wrapText } from '../../text/width.ts';
import { formatClock, formatDay } from '../../util/time.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, joinSpans, measureSpans, row, sanitize, span } from '../widgets/row.ts';
import { type FrameFacts, type FreshnessProps, selectFreshness } from './freshness.ts';

type HeaderProps = {
  readonly area: Area;
  readonly verdict: VerdictProps;
  readonly signal: (MaintenanceSignal & { readonly isPast: boolean }) | undefined;
  /** The second line. It is undefined if the user asked for a one-line header. */
  readonly summary: Summary | undefined;
  /** The forms of the last incident, longest first. It takes the blank line above the table. */
  readonly incident?: readonly string[] | undefined;
};

type Summary = { readonly message: Message; readonly tone: Tone; readonly counter: string; readonly counterTone: Tone };

type VerdictProps = {
  readonly badge: Span;
  /** Variants of the headline, longest first. */
  readonly headlines: readonly string[];
  /** The subject and the name of the problem. */
  readonly short: string | undefined;
  /** Shown if no headline fits, because truncating a sentence can change its meaning. */
  readonly fallback: string;
  readonly clusterId: string | undefined;
  readonly versions: readonly string[];
  readonly freshness: FreshnessProps;
};

type VerdictLayout = { readonly text: string; readonly corner: readonly Span[] };

/** During a maintenance each badge is as wide as its longest word, so that nothing moves from step to step. */
const badgeColumns = { state: 'MAINTENANCE'.length, proceed: 'NOT YET'.length };
const minColumnsForPadding = 72;

/** Keeps the two badges from reading as one phrase. */
const question = span(' Go on? ');

const proceedTones: Readonly<Record<MaintenanceSignal['word'], Tone>> = {
  GO: 'badge-ok',
  WAIT: 'badge-caution',
  STOP: 'badge-critical',
  DONE: 'badge-ok',
};

const badgeTones: Readonly<Record<Diagnosis['badge']['color'], Tone>> = {
  red: 'badge-critical',
  orange: 'badge-warning',
  green: 'badge-ok',
  blue: 'badge-planned',
  gray: 'badge-unknown',
};

/** The verdict, whether a maintenance can proceed, and the impact next to the leader-change counter. */
export const Header = memo(function Header(props: HeaderProps): ReactElement {
  return <Lines area={props.area} lines={drawHeader(props)} />;
}, isDeepStrictEqual);

export function selectHeader(context: PaneContext, facts: FrameFacts): HeaderProps {
  const { view, diagnosis, state } = context;
  const { goOn } = diagnosis;
  const { changes } = view.leader;
  const incident = describeLastIncident(view);
  const stableTone = changes > 0 ? 'plain' : 'dim';
  const counterTone = view.isLeaderUnstable ? 'warning' : stableTone;
  return {
    area: pickArea(context),
    verdict: selectVerdict(context, facts),
    signal: goOn && { ...goOn, isPast: facts.paused && facts.mode === 'live' },
    summary: state.hasFullHeader ? { ...selectMessage(context), counter: formatCounter(view), counterTone } : undefined,
    incident: incident && listForms(incident),
  };
}

function selectMessage({ view, diagnosis }: PaneContext): Pick<Summary, 'message' | 'tone'> {
  const { badge, notes, goOn, effect } = diagnosis;
  // The alerts pane shows what is over.
  const past = view.causes.filter((cause) => findCauseDefinition(cause)?.isPast).map(({ headline }) => headline);
  const note = badge.level === 'ok' ? notes.find((text) => !past.includes(text)) : undefined;
  // A note takes priority over "Reads and writes work", but not over a warning that follows that sentence.
  if (note !== undefined && splitSentences(effect).length <= 1) {
    const sentences = splitSentences(note);
    const shorter = sentences.slice(1).map((_, index) => joinSentences(sentences, -1 - index));
    return { message: { text: note, shorter }, tone: 'accent' };
  }
  const canAssessDrain = badge.level === 'ok' && !goOn && view.kubernetes === undefined;
  return { message: canAssessDrain ? summarizeSafeToStop(view) : { text: effect }, tone: 'plain' };
}

const joinSentences = (sentences: readonly string[], end: number): string => sentences.slice(0, end).join('').trimEnd();

/** The label names the time for which no change is missing, which is at most an hour. */
function formatCounter({ leader: { changes, firstChangeAt, coveredSeconds, spans }, at }: ClusterView): string {
  const oldestSeconds = (at - (firstChangeAt ?? at)) / 1000;
  const unit = Math.max(coveredSeconds, oldestSeconds) < 60 ? 1 : 60;
  // The window is rounded down, unless that would leave out a change that it counts.
  const length = Math.max(Math.floor(coveredSeconds / unit), Math.ceil(oldestSeconds / unit));
  const window = length * unit >= 59 * 60 ? '1h' : `${length}${unit === 1 ? 's' : 'm'}`;
  const isKnown = changes > 0 || (length > 0 && spans.some(({ id }) => id !== undefined));
  return `leader changes (${window}): ${isKnown ? changes : '-'}`;
}

export function drawHeader({ area, verdict, signal, summary, incident }: HeaderProps): Line[] {
  const { columns, display } = area;
  const lines = [drawVerdict(verdict, area)];
  if (signal) {
    const badge = drawProceedBadge(signal, columns, signal.isPast);
    const variants = listForms(signal).map((text) => ` ${sanitize(text, display)}`);
    const text =
      variants.find((variant) => measureWidth(question.text + badge.text + variant) <= columns) ??
      variants.at(-1) ??
      '';
    lines.push(row(columns, [question, badge, span(text, 'bold')]));
  }
  if (summary === undefined) return [...lines, row(columns, (incident && drawIncident(incident, area, columns)) ?? [])];
  const { tone, counter, counterTone } = summary;
  const available = columns - measureWidth(counter);
  const variants = listForms(summary.message).map((text) => sanitize(text, display));
  const withIncident = incident && area.rows > lines.length + 1 && drawWithIncident(summary, variants, incident, area);
  if (withIncident) return [...lines, ...withIncident];
  const [first = '', second = ''] = splitMessage(variants, available - 2, area.rows > lines.length + 1 ? columns : 0);
  return [
    ...lines,
    row(columns, [cell(first, available, tone), span(counter, counterTone)]),
    row(columns, [span(second, tone)]),
  ];
}

/** A long message takes its whole row, and the counter moves down. Returns undefined if that is not enough. */
function drawWithIncident(
  { tone, counter, counterTone }: Summary,
  variants: readonly string[],
  incident: readonly string[],
  area: Area,
): readonly Line[] | undefined {
  const { columns } = area;
  const available = columns - measureWidth(counter);
  const count = span(counter, counterTone);
  const beside = variants.find((text) => measureWidth(text) <= available - 2);
  const past = drawIncident(incident, area, beside === undefined ? available - 2 : columns);
  if (past === undefined) return undefined;
  if (beside !== undefined) return [row(columns, [cell(beside, available, tone), count]), row(columns, past)];
  const [message] = splitMessage(variants, columns, 0);
  return message ? [row(columns, [span(message, tone)]), row(columns, [...past, span('  '), count])] : undefined;
}

function drawIncident(forms: readonly string[], { display }: Area, columns: number): readonly Span[] | undefined {
  const label = span('past  ', 'dim');
  const available = columns - measureSpans([label]);
  const text = forms.map((form) => sanitize(form, display)).find((form) => measureWidth(form) <= available);
  return text === undefined ? undefined : [label, cell(text, available, 'accent')];
}

/**
 * Picks a variant that fits next to the counter. If none does, the message continues on the blank line above the table,
 * and drops whole sentences from its end if necessary.
 */
function splitMessage(variants: readonly string[], firstColumns: number, secondColumns: number): readonly string[] {
  const fitting = variants.find((text) => measureWidth(text) <= firstColumns);
  if (fitting !== undefined) return [fitting];
  const sentences = splitSentences(variants.at(-1) ?? '');
  for (let count = sentences.length; count > 0; count--) {
    const text = joinSentences(sentences, count);
    const [wrapped = ''] = wrapText(text, firstColumns);
    for (const first of [sentences[0]?.trimEnd() ?? '', wrapped]) {
      const second = text.slice(first.length).trimStart();
      if (measureWidth(first) <= firstColumns && measureWidth(second) <= secondColumns) return [first, second];
    }
  }
  return [];
}

export function selectVerdict({ view, diagnosis, columns }: PaneContext, facts: FrameFacts): VerdictProps {
  const { headline, brief, short } = diagnosis;
  const { members } = view;
  const up = members.filter(({ access }) => access !== 'down').length;
  const freshness = selectFreshness(view, facts);
  // In a replay, the time of the screen matters more than a failure that was over by then.
  const isTimeFirst = !freshness.isLive && diagnosis.badge.level === 'ok';
  return {
    badge: drawStateBadge(diagnosis, columns),
    headlines: [headline, trimPeriod(headline), brief, isTimeFirst && short].filter(isPresent),
    short,
    fallback: members.length === 0 || view.fallbackReason ? '' : `${up}/${members.length} up`,
    clusterId: view.clusterId?.slice(0, 8) ?? view.kubernetes?.context.slice(-maxContextLength),
    versions: view.versions,
    freshness,
  };
}

/** Draws line 1: the badge, one sentence, the cluster and the time. A past moment is drawn in inverse video. */
export function drawVerdict(verdict: VerdictProps, { columns, display }: Area): Line {
  const { badge, freshness } = verdict;
  const { pauseLabel } = freshness;
  const prefix = pauseLabel === undefined ? [badge, span(' ')] : [span(` ${pauseLabel}  ${badge.text.trim()}  `)];
  const headlines = verdict.headlines.map((text) => sanitize(text, display));
  const [long, ...corners] = listCorners(verdict, display, columns);
  const [withId, withoutId] = [corners.slice(0, 2), corners.slice(2)];
  // The cluster and the clock outrank the details of the headline, but not the headline itself.
  const layouts = [
    ...combineVariants(headlines.slice(0, 1), [long]),
    ...combineVariants(headlines.slice(0, 2), withId),
    ...combineVariants(headlines, [...withId, ...withoutId]),
    ...[verdict.short, verdict.fallback, ''].flatMap((text) =>
      text === undefined ? [] : combineVariants([sanitize(text, display)], corners),
    ),
  ];
  const available = columns - measureSpans(prefix);
  const fits = ({ text, corner }: VerdictLayout) =>
    measureWidth(text) + measureSpans(corner) + (text && corner.length > 0 ? 2 : 0) <= available;
  const { text, corner } = layouts.find(fits) ?? { text: '', corner: [] };
  const spans = [...prefix, span(fitText(text, available - measureSpans(corner)), 'bold'), ...corner];
  return row(columns, pauseLabel === undefined ? spans : [span(fitText(joinSpans(spans), columns), 'past')]);
}

const combineVariants = (texts: readonly string[], corners: readonly (Line | undefined)[]): VerdictLayout[] =>
  corners.flatMap((corner) => (corner ? texts.map((text) => ({ text, corner })) : []));

/** Returns variants of the top right corner, longest first. All of them show if the screen is not live. */
function listCorners(
  { clusterId, versions, freshness }: VerdictProps,
  display: Area['display'],
  columns: number,
): Line[] {
  const { pauseLabel, isLive, at } = freshness;
  const state = pauseLabel === undefined ? freshness.state : [];
  const id = clusterId === undefined ? [] : [span(sanitize(clusterId, display), 'dim')];
  const time = [span(formatClock(at))];
  const date = columns >= 160 ? [span(`${formatDay(at)} `, 'dim')] : [];
  const join = (...parts: readonly Line[]) =>
    parts.flatMap((part) => (part.length > 0 ? [span('  '), ...part] : [])).slice(1);
  const version = versions.length === 0 ? [] : [span(sanitize(`etcd ${versions.join(', ')}`, display), 'dim')];
  const labeledId = id.length === 0 ? [] : [span('cluster ', 'dim'), ...id];
  const normal = join(id, state, time);
  // A running clock already shows that the screen is live.
  const essential = isLive || pauseLabel !== undefined ? time : state;
  const long = columns >= 110 ? join(labeledId, version, state, [...date, ...time]) : normal;
  return [long, normal, join(id, essential), essential, ...(essential === time ? [[]] : [])];
}

/** Generated context names end with the name of the cluster. */
const maxContextLength = 28;

const padBadge = (word: string, width: number, columns: number): string =>
  ` ${word.padEnd(columns < minColumnsForPadding ? 0 : width)} `;

/** A past moment's badge has no color, so that nobody acts on it. */
function drawProceedBadge(signal: MaintenanceSignal, columns: number, isPast: boolean): Span {
  const tone = signal.answer === 'after' ? 'badge-caution' : proceedTones[signal.word];
  return span(padBadge(formatSignal(signal), badgeColumns.proceed, columns), isPast ? 'badge-unknown' : tone);
}

export function drawStateBadge(
  { badge: { label, color }, goOn }: Pick<Diagnosis, 'badge' | 'goOn'>,
  columns: number,
): Span {
  return span(padBadge(label, badgeColumns.state, goOn ? columns : 0), badgeTones[color]);
}
