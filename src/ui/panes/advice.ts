import { insertExportsStep } from '../../model/commands/etcdctl.ts';
import { trimPeriod } from '../../model/core/message.ts';
import { numberSteps, type StepPart } from '../../model/core/number-steps.ts';
import { formatComment, isPresent, toShortStep } from '../../model/core/step.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import { layOutCommand, layOutStep, type StepLine } from '../../text/step-lines.ts';
import { measureWidth, wrapText } from '../../text/width.ts';
import { joinNames, plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { joinFirstFew } from '../../util/strings.ts';
import type { Area, Line, PaneContext, Span, Tone } from '../pane.ts';
import { measureSpans, row, sanitize, span } from '../widgets/row.ts';
import { sanitizeSteps, toStepSpans } from '../widgets/steps.ts';

export type Advice = Pick<Diagnosis, 'why' | 'do' | 'exports' | 'dont'> & {
  /** The headlines of the other problems. */
  readonly others: readonly string[];
  /** The entries of `others` that name a cause. The rest repeat an alert. */
  readonly otherCauses: readonly string[];
  readonly canAct: boolean;
};

type Rows = readonly (readonly Span[])[];

/** A sentence, or a command with its setup. It is shown whole or not at all. */
type StepEntry = { readonly parts: readonly StepPart[]; readonly number: number; readonly rows: Rows };

const labelColumns = 6;

/** Later steps get only the rows that nothing else needs. */
export const mainSteps = 3;

export function selectAdvice({ diagnosis, canAct = false }: PaneContext): Advice {
  const { why, do: steps, exports, dont, others } = diagnosis;
  // A standing condition already has its row among the alerts.
  const current = others.filter(({ isStanding }) => !isStanding);
  const otherCauses = current.flatMap(({ headline, certainty }) => (certainty ? headline : []));
  return { why, do: steps, exports, dont, others: current.map(({ headline }) => headline), otherCauses, canAct };
}

/** Returns the rows of the first step, of the advice up to the main steps, and of all advice. */
export function countAdviceRows(advice: Advice, area: Area): Readonly<Record<'first' | 'main' | 'all', number>> {
  const entries = listStepEntries(advice, area);
  const count = (maxSteps: number) => fitAdvice(advice, entries, { ...area, rows: Infinity }, maxSteps).length;
  return { first: entries[0]?.rows.length ?? 0, main: count(mainSteps), all: count(Infinity) };
}

/** Draws `why`, `do` and `don't` in at most `area.rows` lines. */
export const drawAdvice = (advice: Advice, area: Area, maxSteps = Infinity): Line[] =>
  fitAdvice(advice, listStepEntries(advice, area), area, maxSteps).map((spans) => row(area.columns, spans));

/** Hands out the rows in order of importance. Nothing is truncated. */
function fitAdvice(
  advice: Advice,
  entries: readonly StepEntry[],
  { columns, rows, display }: Area,
  maxSteps: number,
): Rows {
  let remaining = rows;
  const take = (wanted: Rows): Rows => {
    if (wanted.length > remaining) return [];
    remaining -= wanted.length;
    return wanted;
  };
  const takeText = (text: string | undefined, tone?: Tone): Rows =>
    take(wrapText(sanitize(text, display), columns - labelColumns).map((line) => [indent, span(line, tone)]));

  const [first, ...later] = entries;
  const steps = [...take(first === undefined ? [] : fitFirstStep(first, columns, rows))];
  const isFirstWhole = first !== undefined && first.rows.length <= rows;
  const why = takeText(advice.why[0]);
  const dont = takeText(advice.dont);
  const others = takeText(joinFirstFew(advice.others.map(trimPeriod), 3, '; '));
  // A later step can be wrong without the one before it. One row is kept to say that more follows.
  const hidden = later.find((entry, index) => {
    const rest = sumBy(later.slice(index), ({ rows }) => rows.length);
    const isLeftOut = entry.number > maxSteps || (rest > remaining && entry.rows.length >= remaining);
    if (!isFirstWhole || isLeftOut) return true;
    steps.push(...take(entry.rows));
    return false;
  });
  if (hidden !== undefined) {
    const shown = isFirstWhole ? (entries[entries.indexOf(hidden) - 1]?.number ?? 0) : 1;
    const count = (entries.at(-1)?.number ?? 0) - shown;
    const rest = [hidden.number === shown && `the rest of step ${shown}`, count > 0 && plural(count, '# more step')];
    const hint = `Enter: ${joinNames(rest.filter(isPresent))}`;
    if (remaining > 0) steps.push(...takeText(hint, 'dim'));
    else steps.push(...appendHint(steps.pop(), [hint, 'Enter: more'], columns));
  }
  const moreWhy = takeText(advice.why[1], 'dim');
  return [
    ...addLabel(span('why', 'dim'), [...why, ...moreWhy]),
    ...addLabel(span('do', 'bold'), steps),
    ...addLabel(span("don't", 'warning'), dont),
    ...addLabel(span('also', 'dim'), others),
  ];
}

/** After a command, the hint is part of its comment, so that the line can still be pasted. */
function appendHint(spans: readonly Span[] | undefined, hints: readonly string[], columns: number): Rows {
  if (spans === undefined) return [];
  const comment = spans[2]?.text;
  const wrap = (hint: string) => {
    if (spans[0] === indent) return `  (${hint})`;
    return comment ? `, ${hint}` : `  # ${hint}`;
  };
  const text = hints.map(wrap).find((one) => measureSpans(spans) + measureWidth(one) <= columns);
  return [text === undefined ? spans : [...spans, span(text, 'dim')]];
}

/** Starts every row of prose. Only such a row can take a label, because a label would break a pasted command. */
const indent = span(' '.repeat(labelColumns));

function addLabel({ text, tone }: Span, rows: Rows): Rows {
  const [[start, ...rest] = [], ...later] = rows;
  return start === indent ? [[span(text.padEnd(labelColumns), tone), ...rest], ...later] : rows;
}

/** If rows are short, the line above a command becomes its comment. */
function fitFirstStep({ parts, rows }: StepEntry, columns: number, maxRows: number): Rows {
  if (rows.length <= maxRows) return rows;
  const heading = formatComment(parts[0]?.text.replace(/:$/, '') ?? '');
  const command = parts.flatMap((part) => part.command ?? []).join(' && ');
  const comment = [heading, parts.at(-1)?.comment].filter(Boolean).join(': ');
  const forms = [comment, heading].map((text) => layOutCommand(command, text, labelColumns, columns));
  const fitting = forms.find(({ length }) => length <= maxRows);
  if (command === '' || measureWidth(command) > columns || fitting === undefined)
    return [[indent, span('Enter shows the steps', 'key')]];
  return fitting.map(toStepSpans);
}

function listStepEntries({ do: advised, exports, canAct }: Advice, { columns, display }: Area): StepEntry[] {
  const { steps } = insertExportsStep(advised, exports, (command) => measureWidth(command) <= columns);
  const parts = numberSteps(sanitizeSteps(steps.map(toShortStep), display), canAct ? 'X' : undefined);
  return parts.flatMap((part, index) => {
    if (part.isSetup) return [];
    const own = parts.slice(parts[index - 1]?.isSetup ? index - 1 : index, index + 1);
    return { parts: own, number: part.number, rows: own.flatMap((one) => drawPart(one, columns)) };
  });
}

/** A command that needs more than one line is left to the overlay. */
function drawPart(part: StepPart, columns: number): Rows {
  const label = indent.text + part.label;
  if (part.command === undefined || measureWidth(part.command) <= columns)
    return layOutStep({ ...part, label }, columns).map((line) => drawStepLine(line, columns));
  const hint = span(part.isSetup ? 'Enter shows the exports to run first' : 'Enter shows the command', 'key');
  const heading = layOutStep({ label, text: part.text }, columns).map((line) => drawStepLine(line, columns));
  const last = heading.at(-1);
  if (last !== undefined && sumBy([...last, hint], ({ text }) => measureWidth(text)) < columns)
    return heading.with(-1, [...last, span(' '), hint]);
  return [...heading, [span(' '.repeat(label.length + 2)), hint]];
}

function drawStepLine(line: StepLine, columns: number): readonly Span[] {
  if (!line.isProse) return toStepSpans(line);
  const isCut = measureWidth(line.prefix + line.text) > columns;
  return [indent, span(line.prefix.slice(labelColumns)), isCut ? span('Enter shows the rest', 'key') : span(line.text)];
}
