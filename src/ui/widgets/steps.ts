import { numberSteps } from '../../model/core/number-steps.ts';
import { mapStep, type Step } from '../../model/core/step.ts';
import { layOutStep, type StepLine } from '../../text/step-lines.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import type { Area, Display, Line, Span } from '../pane.ts';
import { row, sanitize, span } from './row.ts';

/** Draws steps in full, so that each command can be pasted. `label` starts the first line. */
export function drawSteps(steps: readonly Step[], label: string, area: Pick<Area, 'columns' | 'display'>): Line[] {
  const { columns, display } = area;
  return numberSteps(sanitizeSteps(steps, display))
    .flatMap((part, index) => {
      const margin = index === 0 ? label : ' '.repeat(label.length);
      return layOutStep({ ...part, label: margin + part.label }, columns);
    })
    .flatMap((line) => breakLine(line, columns))
    .map((line) => row(columns, toStepSpans(line)));
}

export function sanitizeSteps(steps: readonly Step[], display: Display): Step[] {
  const clean = (text: string) => sanitize(text, display);
  return steps.map((step) => mapStep(step, clean, clean));
}

export const toStepSpans = ({ prefix, text, comment, isProse }: StepLine): Span[] => [
  span(prefix, isProse ? 'dim' : 'plain'),
  span(text, isProse ? 'plain' : 'bold'),
  span(comment, 'dim'),
];

/** Splits an overlong word. The rest is not indented, so that a shell can rejoin it. */
function breakLine(line: StepLine, columns: number): StepLine[] {
  const { prefix, text, isProse } = line;
  const available = columns - measureWidth(prefix);
  if (measureWidth(text) <= available) return [line];
  const continuation = isProse ? '' : '\\';
  const part = fitText(text, available - 2 * continuation.length, 'left', '').trimEnd();
  if (part === '') return [line];
  // A backslash is literal inside single quotes, so close them before the break and reopen them after it.
  const quote = !isProse && hasOpenSingleQuote(part) ? "'" : '';
  const rest = { ...line, prefix: '', text: quote + text.slice(part.length) };
  return [{ ...line, text: part + quote + continuation }, ...breakLine(rest, columns)];
}

function hasOpenSingleQuote(line: string): boolean {
  const [, open = ''] = /^(?:[^'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*(.?)/s.exec(line) ?? [];
  return open === "'";
}
