import { trimPeriod } from '../../model/basics/message.ts';
import { changedStep, type Step, shortStep } from '../../model/basics/step.ts';
import { withExports } from '../../model/commands/exports-command.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import { fit, width, wrapText } from '../../text/width.ts';
import type { Needs } from '../layout/stacks.ts';
import type { Line, Look, PaneProps, Span, Tone } from '../pane.ts';
import { foreign, row, span } from '../widgets/row.ts';

const label = 6;
/** The rank of reasons behind the first: they go before every step. */
const secondReason = 20;

/** One line of the advice; where there is too little room the higher ranks go first. What a group begins with has its word before it. */
type Said = { readonly rank: number; readonly group: Group; readonly spans: readonly Span[] };
type Group = keyof typeof groupTones;

const groupTones = { why: 'dim', do: 'dim', also: 'dim', "don't": 'critical' } as const satisfies Record<string, Tone>;

/** Why, what to do and what not to do: as many lines as there is room for, the commands whole. */
export function adviceLines({ diagnosis, look, columns, rows, acts }: PaneProps): Line[] {
  if (diagnosis.badge.level === 'ok') return [row(columns, [span('No action is needed.')])].slice(0, rows);
  const said = saidOf(diagnosis, look, columns, acts);
  const best = new Set(said.toSorted((a, b) => a.rank - b.rank).slice(0, Math.max(0, rows)));
  const kept = said.filter((one) => best.has(one));
  return kept.map(({ group, spans }, index) => {
    const word = kept[index - 1]?.group === group ? '' : group;
    return row(columns, [span(word.padEnd(label), groupTones[group]), ...spans]);
  });
}

const saidOf = (diagnosis: Diagnosis, look: Look, columns: number, acts = false): readonly Said[] => [
  ...whyLines(diagnosis, look, columns),
  ...doLines(diagnosis, look, columns, acts),
  ...alsoLines(diagnosis, look),
  ...dontLines(diagnosis, look, columns),
];

/** How many lines it would take with room for all of them, and how many go before a chart: all steps while nothing can be written. */
export function adviceRows(diagnosis: Diagnosis, look: Look, columns: number): Pick<Needs, 'advice' | 'firstAdvice'> {
  if (diagnosis.badge.level === 'ok') return { advice: 0, firstAdvice: 0 };
  const said = saidOf(diagnosis, look, columns);
  const steps = said.filter(({ rank }) => rank < secondReason).length;
  return { advice: said.length, firstAdvice: diagnosis.badge.word === 'NO WRITES' ? steps : 4 };
}

/** The first step alone, for a screen without room for more; undefined when it does not fit. */
export function briefStep({ do: [first] }: Diagnosis, look: Look, columns: number): Line | undefined {
  if (first === undefined) return undefined;
  const { where, command, remark } = partsOf(first, look);
  const whole = `${where}${where === '' ? '' : '  '}${command}`;
  if (width(whole) + 4 > columns) return undefined;
  const room = columns - 4 - width(whole) - 2;
  return row(columns, [
    span('do  ', 'dim'),
    span(where === '' ? '' : `${where}  `),
    span(command === '' ? '' : command, 'bold'),
    span(width(remark) <= room ? `  ${remark}` : '', 'dim'),
  ]);
}

function whyLines({ why }: Diagnosis, look: Look, columns: number): Said[] {
  return why
    .flatMap((reason, index) =>
      wrapText(foreign(reason, look), columns - label).map((text, at) => ({ text, index, more: at > 0 })),
    )
    .slice(0, 3)
    .map(({ text, index, more }) => ({
      rank: index === 0 ? (more ? 2.1 : 0) : secondReason,
      group: 'why',
      spans: [span(text, index === 0 ? 'plain' : 'dim')],
    }));
}

/** Steps under each other: where to run it, the command, what it is for. A place that is said stands for the steps below. */
function doLines(diagnosis: Diagnosis, look: Look, columns: number, acts: boolean): Said[] {
  const steps = rankedSteps(diagnosis, look, columns);
  const hasKey = acts && steps.some(({ hasAction }) => hasAction);
  const keyOf = (hasAction: boolean): Span[] => (hasKey ? [span(hasAction ? 'X ' : '  ', 'key')] : []);
  const places = Math.max(0, ...steps.map(({ where, command }) => (command === '' ? 0 : width(where))));
  // Remarks stand under each other, unless a long command is in the way.
  const widestAt = (anywhere: boolean) =>
    Math.max(
      0,
      ...steps
        .filter(({ where, command }) => (where === '') === anywhere && width(command) < columns / 2)
        .map(({ command }) => width(command)),
    );
  const keyColumns = hasKey ? 2 : 0;
  let before = '';
  return steps.flatMap(({ where, command, remark, rank, hasAction }): Said[] => {
    const said = (spans: readonly Span[], after = 0): Said => ({
      rank: rank + after,
      group: 'do',
      spans: [...keyOf(hasAction && after === 0), ...spans],
    });
    const place = where === before ? '' : where;
    before = where;
    if (command === '')
      return wrapText(where, columns - label - keyColumns).map((text, at) => said([span(text)], at > 0 ? 0.5 : 0));
    // What runs anywhere needs no room for a place.
    const indent = where === '' ? 0 : places + 2;
    const room = columns - label - keyColumns - indent;
    if (width(command) > room) return [said([span(fit(place, indent)), span(longHint, 'key')])];
    const shown = fit(command, Math.max(width(command), Math.min(widestAt(where === ''), room)));
    const why = width(shown) + 3 + width(remark) <= room ? `   ${remark}` : '';
    return [said([span(fit(place, indent)), span(shown, 'bold'), span(why, 'dim')])];
  });
}

type RankedStep = ReturnType<typeof partsOf> & { readonly rank: number };

/** Where to do it, the command, and what it is for; what is said in words is all `where`. */
function partsOf(step: Step, look: Look) {
  const text = (one: string) => foreign(one, look);
  const shown = changedStep(shortStep(step), text, text);
  if (typeof shown === 'string') return { where: shown, command: '', remark: '', hasAction: false };
  const { where = '', command, remark = '', action } = shown;
  return { where, command, remark, hasAction: action !== undefined };
}

/** The steps in order; where room is short the exports go before the command that needs them. */
function rankedSteps(diagnosis: Diagnosis, look: Look, columns: number): RankedStep[] {
  const { steps, at } = withExports(diagnosis.do, diagnosis.exports, (command) => label + width(command) <= columns);
  const rankOf = (index: number) => (index === 0 ? 1 : index + 2);
  return steps.map((step, index) => ({
    ...partsOf(step, look),
    rank: index === at ? rankOf(at) + 0.5 : rankOf(at >= 0 && index > at ? index - 1 : index),
  }));
}

const longHint = 'ENTER shows the command';

function alsoLines({ others }: Diagnosis, look: Look): Said[] {
  if (others.length === 0) return [];
  const text = others.map(({ headline }) => trimPeriod(headline)).join('; ');
  return [{ rank: 2.5, group: 'also', spans: [span(foreign(text, look))] }];
}

function dontLines({ dont }: Diagnosis, look: Look, columns: number): Said[] {
  if (dont === undefined) return [];
  const [first = '', ...rest] = wrapText(foreign(dont, look), columns - label);
  return [
    { rank: 2, group: "don't", spans: [span(first)] },
    ...rest.map((text): Said => ({ rank: 2.2, group: "don't", spans: [span(text)] })),
  ];
}
