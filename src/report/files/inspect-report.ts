import { formatInteger } from '../../model/basics/format.ts';
import type { Level } from '../../model/basics/severity.ts';
import type { Step } from '../../model/basics/step.ts';
import type { Comparison } from '../../model/files/compare.ts';
import { type Inspected, partsOf } from '../../model/files/inspected.ts';
import type { FileJudgement } from '../../model/files/judgement.ts';
import type { ExitCode } from '../../model/summary/verdict.ts';
import { cleanLines, jsonText, type PrintableText } from '../../text/clean.ts';
import { alignedRows } from '../aligned-rows.ts';
import { paragraph, stepParagraph } from '../paragraph.ts';
import { databaseText, type Extent } from './database-text.ts';
import { figuresText } from './figures.ts';
import { logText } from './log-text.ts';

/** The word in front of a verdict on files. */
const fileWords: Readonly<Record<Level, string>> = {
  ok: 'OK',
  warning: 'WARNING',
  critical: 'DAMAGED',
  unknown: 'UNKNOWN',
};

/** The report on one path: the verdict, why, what to do, then figures and tables. */
export function inspectText(inspected: Inspected, judgement: FileJudgement, extent: Extent): PrintableText {
  return cleanLines([judgementText(judgement), '\n', figuresText(inspected), tables(inspected, extent)].join(''));
}

/** The verdict, what is to be known, and what to do, each once. */
function judgementText({ level, headline, notes, steps: first = [] }: FileJudgement): string {
  const steps = [...new Set([...first, ...notes.flatMap((note) => note.steps ?? [])])];
  const labelled = (word: string, texts: readonly Step[]) =>
    texts.map((text, at) => stepParagraph(text, (at === 0 ? word : '').padEnd(6))).join('');
  const more =
    labelled(
      'why',
      notes.map(({ text }) => text),
    ) + labelled('do', steps);
  return paragraph(headline, `${fileWords[level]}  `) + (more === '' ? '' : `\n${more}`);
}

function tables(inspected: Inspected, extent: Extent): string {
  const { database, log } = partsOf(inspected);
  // With both of them, the log tells which keys are written most often.
  const part = { ...extent, brief: database !== undefined && log !== undefined };
  return (database ? databaseText(database, part) : '') + (log ? logText(log, part) : '');
}

/** Which of several files has the newest data, and a line for each of them. */
export function comparisonText({ level, headline, positions }: Comparison): PrintableText {
  const number = (value: number | undefined) => (value === undefined ? '-' : formatInteger(value));
  const areSeveral = new Set(positions.flatMap(({ clusterId }) => clusterId ?? [])).size > 1;
  const rows = positions.map((one) => [
    fileWords[one.level],
    number(one.committed),
    number(one.term),
    number(one.revision),
    ...(areSeveral ? [one.clusterId ?? '-'] : []),
    one.path,
  ]);
  const columns = ['STATE', 'COMMITTED', 'TERM', 'REVISION', ...(areSeveral ? ['CLUSTER'] : []), 'PATH'];
  return cleanLines(`${paragraph(headline, `${fileWords[level]}  `)}\n${alignedRows({ columns, rows })}`);
}

/** What was found under a path, with its verdict. */
export type InspectedFile = { readonly inspected: Inspected; readonly judgement: FileJudgement };

/** All that was found, for scripts: an object per path, and of several which is the newest. */
export function inspectJson(
  found: readonly InspectedFile[],
  comparison: Comparison | undefined,
  at: number,
  exitCode: ExitCode,
): PrintableText {
  const files = found.map(({ inspected, judgement }) => ({ ...inspected, judgement }));
  return jsonText({ schema: 'etcdoc.inspect/v1', at: new Date(at).toISOString(), exitCode, comparison, files }, 2);
}
