import { clockTime } from '../../model/basics/clock.ts';
import { trimPeriod } from '../../model/basics/message.ts';
import { isGiven } from '../../model/basics/step.ts';
import { fit, width } from '../../text/width.ts';
import type { Area, Line, PaneContext, Span } from '../pane.ts';
import { foreign, row, span, textOf, widthOf } from '../widgets/row.ts';
import { stateBadge } from './badges.ts';
import { type FrameFacts, type Freshness, selectFreshness } from './freshness.ts';

export type Verdict = {
  readonly badge: Span;
  /** The forms of the headline, longest first. */
  readonly headlines: readonly string[];
  /** The subject and the name of the problem. */
  readonly short: string | undefined;
  /** It is shown if no headline fits, because a cut sentence can make another claim. */
  readonly fallback: string;
  readonly clusterId: string | undefined;
  readonly versions: readonly string[];
  readonly freshness: Freshness;
};

export function selectVerdict({ view, diagnosis, columns }: PaneContext, facts: FrameFacts): Verdict {
  const { headline, brief, short } = diagnosis;
  const { members } = view;
  const up = members.filter(({ access }) => access !== 'down').length;
  return {
    badge: stateBadge(diagnosis, columns),
    headlines: [headline, trimPeriod(headline), brief].filter(isGiven),
    short,
    fallback: members.length === 0 ? '' : `${up}/${members.length} up`,
    clusterId: view.clusterId?.slice(0, 8),
    versions: view.versions,
    freshness: selectFreshness(view, facts),
  };
}

/** Draws line 1: the badge, one sentence, the cluster and the time. A past moment is drawn in inverse video. */
export function verdictLine(verdict: Verdict, { columns, look }: Area): Line {
  const { badge, freshness } = verdict;
  const { past } = freshness;
  const lead = past === undefined ? [badge, span(' ')] : [span(` ${past}  ${badge.text.trim()}  `)];
  const headlines = verdict.headlines.map((text) => foreign(text, look));
  const [long, ...corners] = listCorners(verdict, look, columns);
  const [named, bare] = [corners.slice(0, 2), corners.slice(2)];
  // The cluster and the clock outrank the details of the headline, but not the headline itself.
  const choices = [
    ...pair(headlines.slice(0, 1), [long]),
    ...pair(headlines.slice(0, 2), named),
    ...pair(headlines, [...named, ...bare]),
    ...[verdict.short, verdict.fallback, ''].flatMap((text) =>
      text === undefined ? [] : pair([foreign(text, look)], corners),
    ),
  ];
  const room = columns - widthOf(lead);
  const fits = ({ text, corner }: Choice) =>
    width(text) + widthOf(corner) + (text && corner.length > 0 ? 2 : 0) <= room;
  const { text, corner } = choices.find(fits) ?? { text: '', corner: [] };
  const spans = [...lead, span(fit(text, room - widthOf(corner)), 'bold'), ...corner];
  return row(columns, past === undefined ? spans : [span(fit(textOf(spans), columns), 'past')]);
}

type Choice = { readonly text: string; readonly corner: readonly Span[] };

const pair = (texts: readonly string[], corners: readonly (Line | undefined)[]): Choice[] =>
  corners.flatMap((corner) => (corner ? texts.map((text) => ({ text, corner })) : []));

/** Returns the forms of the line's right end, longest first. A screen that is not live says so in all of them. */
function listCorners({ clusterId, versions, freshness }: Verdict, look: Area['look'], columns: number): Line[] {
  const { past, isLive, at } = freshness;
  const state = past === undefined ? freshness.state : [];
  const id = clusterId === undefined ? [] : [span(foreign(clusterId, look), 'dim')];
  const time = [span(clockTime(at))];
  const date = columns >= 160 ? [span(`${new Date(at).toISOString().slice(0, 10)} `, 'dim')] : [];
  const join = (...parts: readonly Line[]) =>
    parts.flatMap((part) => (part.length > 0 ? [span('  '), ...part] : [])).slice(1);
  const version = versions.length === 0 ? [] : [span(foreign(`etcd ${versions.join(', ')}`, look), 'dim')];
  const named = id.length === 0 ? [] : [span('cluster ', 'dim'), ...id];
  const normal = join(id, state, time);
  // A running clock already shows that the screen is live.
  const essential = isLive || past !== undefined ? time : state;
  const long = columns >= 110 ? join(named, version, state, [...date, ...time]) : normal;
  return [long, normal, join(id, essential), essential, ...(essential === time ? [[]] : [])];
}
