import { wrapParagraph } from '../../../report/text-layout.ts';
import { clean } from '../../../text/clean.ts';
import { getReportWidth } from '../../../text/report-width.ts';
import { capitalize } from '../../../util/strings.ts';
import type { RescueStep } from '../model/steps/step-record.ts';
import { splitCommands, wrapShellLine } from './shell-layout.ts';

type StepStyle = {
  /** Omits the effect and the undo, where the text before the step says as much. */
  readonly isBrief?: boolean;
};

/** Each command gets a line of its own, so that a block can be read before it is pasted. */
export const formatRescueSteps = (steps: readonly RescueStep[], indent: string, style: StepStyle = {}): string =>
  steps.map((step) => formatRescueStep(step, indent, style)).join('');

function formatRescueStep(step: RescueStep, indent: string, { isBrief = false }: StepStyle): string {
  if (typeof step === 'string') return wrapParagraph(capitalize(step) + (step.endsWith('.') ? '' : '.'), indent);
  const { where, remark, command } = step;
  const isGuarded = 'statements' in step;
  const description = isGuarded && !isBrief ? `${step.effect} Undo: ${uncapitalize(step.undo)}` : '';
  const title = `${capitalize(where ?? 'run here')}${remark === undefined ? '' : ` (${remark})`}:`;
  const { setup, statements } = isGuarded ? step : { setup: [], statements: [command] };
  const lines = [...setup.map(clean), ...splitCommands(clean(statements.join(' ')))];
  const block = setup.length > 0 ? ['(', ...lines, ')'] : lines;
  const wrapped = block.flatMap((line) => wrapShellLine(`${indent}  ${line}`, getReportWidth()));
  const intro = [description, title].filter(Boolean).map((text) => wrapParagraph(text, indent));
  return `${intro.join('')}${wrapped.join('\n')}\n`;
}

const uncapitalize = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);
