import { wrapParagraph } from '../../report/text-layout.ts';
import { clean } from '../../text/clean.ts';
import { getReportWidth } from '../../text/report-width.ts';
import { tokenizeCommand, wrapCommand } from '../../text/step-lines.ts';
import { measureWidth } from '../../text/width.ts';
import { capitalize } from '../../util/strings.ts';
import type { RescueStep } from '../model/steps/step-record.ts';

type StepStyle = {
  /** Saves rows: the commands of a block share a line where they fit. */
  readonly isDense?: boolean;
  /** Omits the effect and the undo, where the text before the step says as much. */
  readonly isBrief?: boolean;
};

/** A command gets lines of its own, so that it can be selected and pasted as a whole. */
export const formatRescueSteps = (steps: readonly RescueStep[], indent: string, style: StepStyle = {}): string =>
  steps.map((step) => formatRescueStep(step, indent, style)).join('');

function formatRescueStep(step: RescueStep, indent: string, { isDense = false, isBrief = false }: StepStyle): string {
  if (typeof step === 'string') return wrapParagraph(capitalize(step) + (step.endsWith('.') ? '' : '.'), indent);
  const { where, remark, command } = step;
  const isGuarded = 'body' in step;
  const description = isGuarded && !isBrief ? `${step.effect} Undo: ${uncapitalize(step.undo)}` : '';
  const title = `${capitalize(where ?? 'run here')}${remark === undefined ? '' : ` (${remark})`}:`;
  const intro = isDense ? [`${description} ${title}`] : [description, title].filter(Boolean);
  const { prelude, body } = isGuarded ? step : { prelude: [], body: [command] };
  const statements = [...prelude, ...(isDense ? packLines(body, `${indent}  `) : body)];
  const lines = statements.map((text) => formatStatement(text, `${indent}  `));
  return intro.map((text) => wrapParagraph(text, indent)).join('') + lines.join('');
}

const uncapitalize = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

/** Prefers the line breaks that need no backslash. */
function formatStatement(statement: string, indent: string): string {
  const continued = `${indent}  `;
  const [first = '', ...rest] = packLines(clean(statement).match(clausePattern) ?? [], indent, continued);
  return wrapLine(first, indent) + rest.map((line) => wrapLine(line, continued)).join('');
}

/** The terminal has to wrap an argument that is too long anyway, so line breaks around it would only add rows. */
function wrapLine(command: string, indent: string): string {
  const isTooLong = tokenizeCommand(command).some(({ text }) => measureWidth(indent + text) > getReportWidth());
  const lines = isTooLong ? [command] : wrapCommand(command, getReportWidth() - indent.length);
  return lines.map((line) => `${indent}${line}\n`).join('');
}

function packLines(parts: readonly string[], indent: string, continued = indent): string[] {
  const lines: string[] = [];
  for (const part of parts.map((text) => text.trim())) {
    const joined = `${lines.at(-1)} ${part}`;
    const width = getReportWidth() - (lines.length > 1 ? continued : indent).length;
    if (lines.length > 0 && measureWidth(joined) <= width) lines[lines.length - 1] = joined;
    else lines.push(part);
  }
  return lines;
}

/** Matches up to and including the next unquoted `&&`, `||`, `|` or `;`, after which a line can end. */
const clausePattern = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^'"\\])+?(?:&& |\| |; |$)/g;
