import { trimPeriod } from '../../model/basics/message.ts';
import { changedStep, type Step, shortStep } from '../../model/basics/step.ts';
import { withExports } from '../../model/commands/exports-command.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import { fit, width, wrapText } from '../../text/width.ts';
import type { Area, Line, Look, PaneContext, Span, Tone } from '../pane.ts';
import { foreign, row, span } from '../widgets/row.ts';

export type Advice = Pick<Diagnosis, 'why' | 'do' | 'exports' | 'dont'> & {
  /** The headlines of the other problems. */
  readonly others: readonly string[];
  readonly acts: boolean;
  readonly maxSteps: number;
};

/** One reason or step. It is shown whole or not at all, and lower ranks get room first. */
type Entry = { readonly rank: number; readonly group: Group; readonly lines: readonly (readonly Span[])[] };
type Group = keyof typeof groupTones;

const groupTones = { why: 'dim', do: 'bold', also: 'dim', "don't": 'warning' } as const satisfies Record<string, Tone>;
const ranks = { firstStep: 0, firstReason: 1, dont: 2, others: 3, laterStep: 4, laterReason: 20 };
const labelColumns = 6;
const maxReasons = 2;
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
  let left = area.rows;
  let isStepMissing = false;
  for (const entry of entries.toSorted((a, b) => a.rank - b.rank)) {
    // A later step can be wrong without the one before it.
    if (entry.lines.length > left || (entry.group === 'do' && isStepMissing)) isStepMissing ||= entry.group === 'do';
    else {
      kept.add(entry);
      left -= entry.lines.length;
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

/** Aligns the steps in three columns: where to run it, the command, and its purpose. A place also applies to the steps below it. */
function listSteps(advice: Advice, look: Look, columns: number): Entry[] {
  const steps = rankSteps(advice, look, columns);
  const hasKey = advice.acts && steps.some(({ hasAction }) => hasAction);
  const keySpans = (hasAction: boolean): Span[] => (hasKey ? [span(hasAction ? 'X ' : '  ', 'key')] : []);
  const placeColumns = Math.max(0, ...steps.map(({ where, command }) => (command === '' ? 0 : width(where))));
  // Remarks are aligned unless a long command is in the way.
  const widestCommand = (isAnywhere: boolean) =>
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
      lines: lines.map((spans, line) => [...keySpans(hasAction && line === 0), ...spans]),
    });
    if (command === '')
      return entry(
        ...wrapText(where, available).map((text) => [
          width(text) > available ? span('Enter shows the rest', 'key') : span(text),
        ]),
      );
    const indent = where === '' ? 0 : placeColumns + 2;
    const place = span(fit(where === steps[index - 1]?.where ? '' : where, indent));
    const room = available - indent;
    if (width(command) > room) return entry([place, span('Enter shows the command', 'key')]);
    const padded = fit(command, Math.max(width(command), Math.min(widestCommand(where === ''), room)));
    const purpose = width(padded) + 3 + width(remark) <= room ? `   ${remark}` : '';
    return entry([place, span(padded, 'bold'), span(purpose, 'dim')]);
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
  const rankOf = (index: number) => (index === 0 ? ranks.firstStep : ranks.laterStep + index);
  return steps.map((step, index) => ({
    ...splitStep(step, look),
    rank: index === at ? rankOf(at) + 0.5 : rankOf(at >= 0 && index > at ? index - 1 : index),
  }));
}
