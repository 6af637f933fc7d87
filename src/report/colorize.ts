import { severityLabels } from '../model/core/severity.ts';
import { badgeLabels, type StateColor } from '../model/summary/state-definition.ts';
import type { PrintableText } from '../text/clean.ts';

const ansiColors: Readonly<Record<StateColor, string>> = {
  red: '31',
  orange: '33',
  green: '32',
  blue: '36',
  gray: '39',
};

const labelColors: Readonly<Record<string, StateColor>> = {
  YES: 'green',
  'NOT YET': 'orange',
  WAIT: 'orange',
  NO: 'red',
  "don't": 'red',
  DAMAGED: 'red',
  WARNING: 'orange',
  [severityLabels.ok]: 'green',
  [severityLabels.critical]: 'red',
  [severityLabels.warning]: 'orange',
  PART: 'orange',
  PASS: 'green',
};
/** These repeat down a list, so they are not bold. */
const listLabels: ReadonlySet<string> = new Set([severityLabels.critical, severityLabels.warning, 'PART', 'PASS']);

const labelPattern = new RegExp(`^((?: {2}(?:\\d+\\. )?)?)(${Object.keys(labelColors).join('|')})(?=[ :,])`, 'gm');
const statePattern = new RegExp(`^(?:${badgeLabels.join('|')})(?=[ :,\\n])`);

/**
 * Colors the labels and makes the section titles bold. `stateColor` is the color of the cluster's state, with which the
 * report starts. Unless it is red, no label is. A report about files has no such state.
 */
export function colorizeReport(report: PrintableText, stateColor?: StateColor): PrintableText {
  const canBeRed = stateColor === undefined || stateColor === 'red';
  const paintLabel = (label: string) => {
    const color = labelColors[label] ?? 'gray';
    return paint(label, color === 'red' && !canBeRed ? 'orange' : color, { isBold: !listLabels.has(label) });
  };
  const text = report
    .replace(statePattern, (label) => paint(label, stateColor ?? 'gray', { isBold: true }))
    .replace(labelPattern, (_, prefix: string, label: string) => prefix + paintLabel(label))
    .replace(/^[A-Z]+(?: [A-Z]+)*$/gm, '\x1b[1m$&\x1b[0m');
  return text as PrintableText;
}

const paint = (text: string, color: StateColor, { isBold }: { readonly isBold: boolean }): string =>
  `\x1b[${isBold ? '1;' : ''}${ansiColors[color]}m${text}\x1b[0m`;
