import { plural } from '../../model/basics/format.ts';
import type { Message } from '../../model/basics/message.ts';
import { listForms, trimPeriod } from '../../model/basics/message.ts';
import { isGiven } from '../../model/basics/step.ts';
import type { GoOn } from '../../model/maintenance/go-on.ts';
import { whoMayGo } from '../../model/maintenance/who-may-go.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { sentencesOf, width } from '../../text/width.ts';
import type { Frame } from '../frame.ts';
import type { Line, Span, Tone } from '../pane.ts';
import { cell, foreign, row, span, widthOf } from '../widgets/row.ts';
import { briefStep } from './advice.ts';
import { goOnBadge, stateBadge } from './badges.ts';
import { freshness, isStale, pastWord } from './freshness.ts';

/** The first `rows` lines: the state and one sentence; then what still works, or what is worth knowing of a cluster that is well. */
export function headerLines(frame: Frame, view: ClusterView, rows: number): Line[] {
  const { goOn } = frame.diagnosis;
  return [verdictLine(frame, view), ...(goOn ? goOnLines(frame, goOn) : [secondLine(frame, view)])].slice(0, rows);
}

/** The badge, the sentence, and whether this is the present. The past is inverse from end to end. */
export function verdictLine({ diagnosis, facts, look, columns }: Frame, view: ClusterView): Line {
  const badge = stateBadge(diagnosis, columns);
  const past = pastWord(view, facts);
  const right = freshness(view, facts, columns >= 160);
  const time = right.at(-1) ?? span('');
  if (past !== undefined) {
    const left = ` ${past}  ${diagnosis.badge.word}  `;
    const room = columns - width(left) - width(time.text) - 1;
    return row(columns, [span(`${left}${sentence(diagnosis, look, room)}${time.text} `, 'past')]);
  }
  const left = columns - width(badge.text) - 1;
  const needs = (text: string, spans: readonly Span[]) => width(foreign(text, look)) + 2 + widthOf(spans);
  // Where it is short the word before the clock goes: a clock that runs says the same. What is not the present says so, without the time.
  const isPresent = facts.mode === 'live' && !isStale(view, facts);
  const choices: readonly (readonly Span[])[] = isPresent ? [right, [time], []] : [right, right.slice(0, -1)];
  const fallback = choices[1] ?? [];
  // The details of the headline matter less than the clock.
  const headline = trimPeriod(diagnosis.headline);
  const shown =
    [right, ...(isPresent ? [fallback] : [])].find((spans) => needs(headline, spans) <= left) ??
    choices.find((spans) => needs(diagnosis.brief ?? headline, spans) <= left) ??
    fallback;
  const room = left - widthOf(shown);
  return row(columns, [badge, span(' '), span(sentence(diagnosis, look, room), 'bold'), ...shown]);
}

/** The longest form of the headline that fits, padded to `room` cells. It includes the other problems if there is room. */
function sentence({ headline, brief, short, others }: Diagnosis, look: Frame['look'], room: number): string {
  const all = [headline, ...others.map((other) => other.headline)].join(' ');
  const forms = [all, headline, trimPeriod(headline), brief, short].filter(isGiven);
  const fitting = forms.map((text) => foreign(text, look));
  const chosen = fitting.find((text) => width(text) < room) ?? fitting.at(-1) ?? '';
  return `${cell(chosen, Math.max(0, room - 1)).text} `;
}

/** During a maintenance: whether to go on, and below that what works. */
function goOnLines({ diagnosis, facts, look, columns }: Frame, goOn: GoOn): Line[] {
  const badge = goOnBadge(goOn, columns, facts.paused && facts.mode === 'live');
  const room = columns - width(badge.text) - 1;
  const [note] = diagnosis.badge.level === 'ok' ? diagnosis.notes : [];
  // A note says more than that reads and writes work, and less than what may stand beside that.
  const said = sentencesOf(diagnosis.effect).length > 1 ? diagnosis.effect : (note ?? diagnosis.effect);
  const below = fitSentences(foreign(said, look), room);
  return [
    row(columns, [badge, span(` ${fitMessage(goOn, look, room)}`, 'bold')]),
    row(columns, [span(`${' '.repeat(columns - room)}${below}`)]),
  ];
}

/** The longest form that fits, or else the shortest. */
function fitMessage(message: Message, look: Frame['look'], columns: number): string {
  const forms = listForms(message).map((text) => foreign(text, look));
  return forms.find((text) => width(text) <= columns) ?? forms.at(-1) ?? '';
}

function secondLine(frame: Frame, view: ClusterView): Line {
  const { diagnosis, look, columns, rows } = frame;
  if (diagnosis.badge.level === 'ok') {
    const [note] = diagnosis.notes;
    if (note !== undefined) return row(columns, [span(fitSentences(foreign(note, look), columns), 'accent')]);
    const who = fitMessage(whoMayGo(view), look, columns);
    return factsLine([{ text: who, tone: 'plain', rank: 11 }, ...calmFacts(view, look)], columns);
  }
  const step = rows < 16 ? briefStep(diagnosis, look, columns) : undefined;
  return step ?? row(columns, [span(fitSentences(foreign(diagnosis.effect, look), columns))]);
}

/** Whole sentences only: half of the last one would say something else. */
function fitSentences(text: string, columns: number): string {
  const sentences = sentencesOf(text);
  while (sentences.length > 1 && width(sentences.join('').trimEnd()) > columns) sentences.pop();
  return sentences.join('').trimEnd();
}

/** One statement about a cluster that is well. */
type Fact = { readonly text: string; readonly tone: Tone; readonly rank: number };

/** Facts in order, three cells between neighbours. Where there is too little room those of a lower rank go first. */
function factsLine(facts: readonly Fact[], columns: number): Line {
  const left = new Set(facts);
  for (const fact of facts.toSorted((a, b) => a.rank - b.rank)) {
    if (left.size === 1 || [...left].reduce((sum, one) => sum + 3 + width(one.text), -3) <= columns) break;
    left.delete(fact);
  }
  const spans = [...left].flatMap((fact) => [span('   '), span(fact.text, fact.tone)]);
  return row(columns, spans.slice(1));
}

function calmFacts({ leader, versions }: ClusterView, look: Frame['look']): Fact[] {
  const changes = plural(leader.changes, '# leader change');
  return [
    { text: `etcd ${versions.map((version) => foreign(version, look)).join(', ') || '?'}`, tone: 'dim', rank: 9 },
    { text: changes, tone: 'dim', rank: 10 },
  ];
}
