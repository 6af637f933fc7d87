import { basename } from 'node:path';
import { bundleFiles } from '../../../logs/sources/bundle-layout.ts';
import type { Report } from '../../../model/core/report.ts';
import { isBreached, type Level, levelRank, severityLabels } from '../../../model/core/severity.ts';
import { formatStep } from '../../../model/core/step.ts';
import { verdictLevels } from '../../../model/summary/verdict.ts';
import { wrapLabeled, wrapParagraph } from '../../../report/text-layout.ts';
import type { ReportPart } from '../../../tools/inspect/report/combined-report.ts';
import { getNested, getOwn, tryParseJson } from '../../../util/json.ts';
import { shorten } from '../../../util/shorten.ts';

type SavedResult = Report & { readonly id: string };

/** A saved `check -o json` or `diagnose -o json`. `path` is the file or archive on disk. */
export type SavedJsonReport = {
  readonly name: string;
  /** The path inside the archive, if any. */
  readonly entry: string | undefined;
  readonly path: string;
  readonly results: readonly SavedResult[];
};

const maxItems = 50;

/** Returns no results if the text is not such a report. */
export function parseJsonReport(text: string): readonly SavedResult[] {
  const report = tryParseJson(text);
  return toList(getNested(report, 'results')).flatMap(readDiagnostic).concat(readCheck(report));
}

/** Repeats the verdict of a report. `logLevel` is the verdict on the logs that came with it. */
export function buildReportPart(report: SavedJsonReport, logLevel: Level | undefined): ReportPart | undefined {
  const { name, entry, path, results } = report;
  // A bundle runs every diagnostic. Some do not apply to its host, and missing backups are not ill health.
  const isBundle = basename(entry ?? name) === bundleFiles.diagnosticsJson;
  const logs = results.find(({ id }) => id === 'logs');
  const isRepeated = ({ id, level }: SavedResult) => {
    // Up to 0.18, `clients` warned about slow requests that `logs` knew to be usual.
    if (id === 'clients') return isBundle && level === 'warning' && logLevel === 'ok' && logs?.level === 'ok';
    return id === 'logs' && logLevel !== undefined && (level === 'unknown' || levelRank[level] <= levelRank[logLevel]);
  };
  const isAside = ({ id, level }: SavedResult) => isBundle && (level === 'unknown' || id === 'backup');
  const shown = results
    .filter((result) => !isRepeated(result))
    .toSorted((a, b) => levelRank[b.level] - levelRank[a.level]);
  const counted = shown.filter((result) => !isAside(result));
  const [worst] = counted;
  if (worst === undefined) return undefined;
  const { level, steps } = worst;
  const asides = shown.filter((result) => isAside(result) && isBreached(result.level));
  const main = level === 'ok' ? `No problem was found by ${counted.map(({ id }) => id).join(', ')}` : describe(worst);
  const headline = [main, ...asides.map((result) => `${describe(result)} (not part of the verdict)`)].join('; ');
  return {
    title: 'Saved report',
    level,
    headline,
    isIncomplete: counted.some((result) => result.level === 'unknown' || (result.isIncomplete && !isBundle)),
    steps,
    details: shown.map(formatResult).join('') + wrapLabeled([name], 'Read: '),
    json: [
      { path, kind: 'report', report: { name, results: results.map(toResultJson) }, judgement: { level, headline } },
    ],
  };
}

const describe = ({ id, headline }: SavedResult): string => `${id}: ${headline}`;

const toResultJson = ({ id, level, headline, steps, isIncomplete }: SavedResult) => ({
  id,
  level,
  summary: headline,
  notes: steps.map(formatStep),
  ...(isIncomplete && { isIncomplete }),
});

const formatResult = (result: SavedResult): string =>
  wrapParagraph(describe(result), `  ${severityLabels[result.level]} `) +
  (isBreached(result.level) ? result.steps.map((step) => wrapParagraph(formatStep(step), '  - ')).join('') : '');

function readDiagnostic(result: unknown): SavedResult[] {
  const [id, level, headline] = ['id', 'verdict', 'summary'].map((key) => toText(getNested(result, key)));
  if (!id || !headline || level === undefined || !Object.hasOwn(levelRank, level)) return [];
  const steps = toList(getNested(result, 'notes')).map(toText);
  const isIncomplete = getNested(result, 'isIncomplete') === true;
  return [{ id, level: level as Level, headline, steps, isIncomplete }];
}

function readCheck(report: unknown): SavedResult[] {
  const level = getOwn<Level>(verdictLevels, toText(getNested(report, 'verdict')));
  const headline = toText(getNested(report, 'diagnosis', 'headline'));
  const steps = ['why', 'do'].flatMap((key) => toList(getNested(report, 'diagnosis', key)).map(toText));
  return level === undefined ? [] : [{ id: 'check', level, headline, steps }];
}

const toList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value.slice(0, maxItems) : []);

const toText = (value: unknown): string => (typeof value === 'string' ? shorten(value) : '');
