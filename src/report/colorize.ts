import { severityLabels } from '../model/core/severity.ts';
import type { PrintableText } from '../text/clean.ts';

const ansiCodes: Readonly<Record<string, string>> = {
  UNHEALTHY: '1;31',
  DEGRADED: '1;33',
  HEALTHY: '1;32',
  UNKNOWN: '1;35',
  MAINTENANCE: '1;36',
  NOTICE: '1;36',
  GO: '1;32',
  WAIT: '1;33',
  STOP: '1;31',
  'AT RISK': '1;33',
  'NO WRITES': '1;31',
  'NO ANSWER': '1;31',
  "don't": '1;31',
  DAMAGED: '1;31',
  WARNING: '1;33',
  [severityLabels.ok]: '1;32',
  [severityLabels.critical]: '31',
  [severityLabels.warning]: '33',
  PART: '33',
  PASS: '32',
};
const labelPattern = new RegExp(`^((?: {2}(?:\\d+\\. )?)?)(${Object.keys(ansiCodes).join('|')})(?=[ :,])`, 'gm');

/** Colors the severity labels and makes the section titles bold. */
export function colorizeReport(report: PrintableText): PrintableText {
  const text = report
    .replace(labelPattern, (_, prefix: string, label: string) => `${prefix}\x1b[${ansiCodes[label]}m${label}\x1b[0m`)
    .replace(/^[A-Z]+(?: [A-Z]+)*$/gm, '\x1b[1m$&\x1b[0m');
  return text as PrintableText;
}
