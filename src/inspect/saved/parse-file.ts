import { stripVTControlCharacters } from 'node:util';
import { hasSavedOutput } from '../../collector/etcd-files/saved-output.ts';
import { redactUrls } from '../../text/clean.ts';
import { shorten } from '../../text/shorten.ts';
import { hasAlarmListName, hasCommandName, type SavedText } from './detect.ts';
import { parseEtcdctlJson } from './parse-json.ts';
import { parseSavedPages, seriesLinePattern } from './parse-pages.ts';
import { parseEtcdctlRow, parseSimpleLine } from './parse-rows.ts';
import type { LocatedRecord, SavedRecord } from './records.ts';

/** The lines that can still be parsed. All files share it, because an archive can hold any number of them. */
type LineBudget = { left: number };

/** Enough for over 100 metrics pages. */
const maxLines = 250_000;

/** Finds all output in the files, between any prompts, prose and Markdown. An unrelated file has no records. */
export function parseSavedFiles(texts: readonly SavedText[]): readonly LocatedRecord[] {
  const budget = { left: maxLines };
  return texts.flatMap((text) => parseSavedFile(text, budget));
}

function parseSavedFile({ name, text: content }: SavedText, budget: LineBudget): readonly LocatedRecord[] {
  const locate = (record: SavedRecord, run = 0): LocatedRecord => ({ ...record, file: name, run });
  if (hasAlarmListName(name) && emptyList.test(content.trim())) return [locate({ kind: 'alarms', alarms: [] })];
  const { lines, numbers, isComplete } = selectLines(content, budget);
  const records = parseSavedPages(lines).map((record) => locate(record));
  for (let [index, run] = [0, 0]; index < lines.length; ) {
    const { found, end, isWhole } = parseBlock(lines, index);
    const block = lines.slice(index, end).join('\n');
    if (found === undefined && isUnreadOutput(block))
      records.push(locate({ kind: 'gap', reason: `line ${numbers[index]} is truncated, wrapped or edited` }));
    for (const record of found ?? []) records.push(locate(record, run));
    if (isWhole || (found === undefined && block !== '')) run += 1;
    index = end;
  }
  if (lines.includes('Error: unhealthy cluster') && !/ is unhealthy: |\bfalse\b/.test(content))
    records.push(
      locate({ kind: 'gap', reason: 'etcdctl reported an unhealthy cluster, but that endpoint is missing' }),
    );
  if (!isComplete) records.push(locate({ kind: 'gap', reason: 'it has too many lines to read in full' }));
  const hasOutput = records.some(({ kind }) => kind !== 'client-error');
  if (hasOutput || !hasCommandName(name)) return hasOutput ? records : [];
  return [...records, locate({ kind: 'gap', reason: 'it has no etcdctl output in table, simple or JSON format' })];
}

const emptyList = /^(?:\{\s*(?:"header":\s*\{[^{}]*\}\s*)?\})?$/;

/** Stands for any number of lines without output. Unlike an empty line, it separates the output of two commands. */
const prose = '...';

/**
 * Returns the trimmed lines that can be output, and the last line, with their line numbers. All other lines are skipped
 * without creating a string for each, and each run of them becomes one line.
 */
function selectLines(text: string, budget: LineBudget) {
  const [lines, numbers]: [string[], number[]] = [[], []];
  // Every line of etcdctl's formats and of a metrics page has one of these characters.
  const punctuation = /[,:_|\u2502"([\]{}]/g;
  let number = 1;
  for (let next = 0; next <= text.length; budget.left -= 1) {
    if (budget.left === 0) return { lines: [...lines, ''], numbers, isComplete: false };
    punctuation.lastIndex = next;
    const found = punctuation.test(text) ? punctuation.lastIndex - 1 : text.length;
    const start = text.lastIndexOf('\n', found - 1) + 1;
    if (start > next) {
      lines.push(/[^\s>]/.test(text.slice(next, start)) ? prose : '');
      numbers.push(number);
      for (; next < start; next += 1) if (text.charCodeAt(next) === 0x0a) number += 1;
    }
    next = text.indexOf('\n', found) + 1 || text.length + 1;
    lines.push(trimLine(text.slice(start, next - 1)));
    numbers.push(number);
    number += 1;
  }
  return { lines, numbers, isComplete: true };
}

/** Removes colors, indentation and Markdown quotes. Browsers and newer etcdctl versions insert no-break spaces. */
const trimLine = (line: string): string =>
  redactUrls(
    stripVTControlCharacters(line)
      .replaceAll('\u00a0', ' ')
      .replace(/^[\s>]+/, '')
      .trimEnd(),
  );

/** A dropped row could be the unhealthy one. */
const isUnreadOutput = (block: string): boolean =>
  /^(?:[|\u2502] *(?:https?:|[\d.]+:\d)|memberID:)| is unhealthy: |alarm:(?:NOSPACE|CORRUPT)/.test(block) ||
  (!seriesLinePattern.test(block) && !/^[|\u2502] *ENDPOINT /.test(block) && hasSavedOutput(block));

/** `end` is the index of the next line. `isWhole` marks the entire output of a command. */
type Block = { readonly found: readonly SavedRecord[] | undefined; readonly end: number; readonly isWhole?: boolean };

function parseBlock(lines: readonly string[], start: number): Block {
  const line = lines[start] ?? '';
  if (/^[|\u2502]/.test(line)) return parseTableRow(lines, start);
  if (line.startsWith('{"level"')) return { found: parseClientWarning(line), end: start + 1 };
  if (!/^[[{] *(?:["{]|$)/.test(line)) return { found: parseSimpleLine(shorten(line)), end: start + 1 };
  const end = findJsonEnd(lines, start);
  return { found: parseEtcdctlJson(lines.slice(start, end).join('\n')), end, isWhole: true };
}

/** etcdctl wraps a long cell onto lines whose first cell is empty. */
function parseTableRow(lines: readonly string[], start: number): Block {
  let end = start + 1;
  while (/^[|\u2502] +[|\u2502]/.test(lines[end] ?? '')) end += 1;
  const rows = lines.slice(start, end).map((line) => line.split(/[|\u2502]/, 30).slice(1, -1));
  const cells = (rows[0] ?? []).map((_, column) => rows.flatMap((row) => row[column]?.trim() || []).join(' '));
  return { found: parseEtcdctlRow(cells.map(shorten)), end };
}

/** Stops at the closing bracket, or before a line that cannot continue the document. */
function findJsonEnd(lines: readonly string[], start: number): number {
  let [end, depth] = [start, 0];
  do {
    for (const [token] of (lines[end] ?? '').matchAll(/"(?:[^"\\]|\\.){0,5000}"?|[[\]{}]/g))
      depth += Number('[{'.includes(token)) - Number(']}'.includes(token));
    end += 1;
  } while (depth > 0 && /^(?:["\]}]|[[{]$)/.test(lines[end] ?? ''));
  return end;
}

/** etcdctl reports most connection errors as a timeout, and logs the reason separately. */
function parseClientWarning(line: string): readonly SavedRecord[] {
  const error = /retrying of unary invoker failed.{0,1000}?transport: ([^"\\]{1,300})/.exec(line)?.[1];
  return error === undefined ? [] : [{ kind: 'client-error', error }];
}
