import { isBreached, type Level, levelRank, severityLabels } from '../../../model/core/severity.ts';
import { verdictLevels } from '../../../model/summary/verdict.ts';
import type { ReportPart } from '../../../report/files/combined-report.ts';
import { wrapLabeled, wrapParagraph } from '../../../report/text-layout.ts';
import { shorten } from '../../../text/shorten.ts';
import { getNested, getOwn, tryParseJson } from '../../../util/json.ts';

type SavedResult = { readonly id: string; readonly level: Level; readonly summary: string; readonly notes: string[] };

const maxItems = 50;

/** Repeats the verdict of a saved `check -o json` or `diagnose -o json`. Returns undefined if the text is neither. */
export function buildReportPart(text: string, name: string, path: string): ReportPart | undefined {
  const report = tryParseJson(text);
  const results = toList(getNested(report, 'results')).flatMap(readDiagnostic).concat(readCheck(report));
  // A diagnostic that could not run on the user's host says nothing about the others.
  const rank = ({ level }: SavedResult) => (level === 'unknown' ? -1 : levelRank[level]);
  const sorted = results.toSorted((a, b) => rank(b) - rank(a));
  const [worst] = sorted;
  if (worst === undefined) return undefined;
  const { level, id, summary } = worst;
  const ran = sorted.filter((result) => result.level !== 'unknown').map((result) => result.id);
  const headline = level === 'ok' ? `No problem was found by ${ran.join(', ')}.` : `${id}: ${summary}`;
  return {
    title: 'Saved report',
    level,
    headline,
    details: sorted.map(formatResult).join('') + wrapLabeled([name], 'Read: '),
    json: [{ path, kind: 'report', report: { name, results }, judgement: { level, headline } }],
  };
}

const formatResult = ({ id, level, summary, notes }: SavedResult): string =>
  wrapParagraph(`${id}: ${summary}`, `  ${severityLabels[level]} `) +
  (isBreached(level) ? notes.map((note) => wrapParagraph(note, '  - ')).join('') : '');

function readDiagnostic(result: unknown): SavedResult[] {
  const [id, level, summary] = ['id', 'verdict', 'summary'].map((key) => toText(getNested(result, key)));
  if (!id || !summary || level === undefined || !Object.hasOwn(levelRank, level)) return [];
  return [{ id, level: level as Level, summary, notes: toList(getNested(result, 'notes')).map(toText) }];
}

function readCheck(report: unknown): SavedResult[] {
  const level = getOwn<Level>(verdictLevels, toText(getNested(report, 'verdict')));
  const summary = toText(getNested(report, 'diagnosis', 'headline'));
  const notes = ['why', 'do'].flatMap((key) => toList(getNested(report, 'diagnosis', key)).map(toText));
  return level === undefined ? [] : [{ id: 'check', level, summary, notes }];
}

const toList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value.slice(0, maxItems) : []);

const toText = (value: unknown): string => (typeof value === 'string' ? shorten(value) : '');
