import { stripVTControlCharacters } from 'node:util';
import { hasSavedOutput } from '../../collector/etcd-files/saved-output.ts';
import { redactUrls } from '../../text/clean.ts';
import { shorten } from '../../text/shorten.ts';
import { hasAlarmListName, hasCommandName, type SavedText } from './detect.ts';
import { parseEtcdctlJson } from './parse-json.ts';
import { parseSavedPages, seriesLinePattern } from './parse-pages.ts';
import { parseEtcdctlRow, parseSimpleLine } from './parse-rows.ts';
import type { LocatedRecord, SavedRecord } from './records.ts';

/** Finds all output in a file, between any prompts, prose and Markdown. Returns no records for an unrelated file. */
export function parseSavedFile({ name, text: content }: SavedText): readonly LocatedRecord[] {
  const locate = (record: SavedRecord, run = 0): LocatedRecord => ({ ...record, file: name, run });
  if (hasAlarmListName(name) && emptyList.test(content.trim())) return [locate({ kind: 'alarms', alarms: [] })];
  const lines = stripVTControlCharacters(content).split('\n').map(trimLine);
  const records = parseSavedPages(lines).map((record) => locate(record));
  for (let [index, run] = [0, 0]; index < lines.length; ) {
    const { found, end, isWhole } = parseBlock(lines, index);
    const block = lines.slice(index, end).join('\n');
    if (found === undefined && isUnreadOutput(block))
      records.push(locate({ kind: 'gap', reason: `line ${index + 1} is truncated, wrapped or edited` }));
    for (const record of found ?? []) records.push(locate(record, run));
    if (isWhole || (found === undefined && block !== '')) run += 1;
    index = end;
  }
  if (lines.includes('Error: unhealthy cluster') && !/ is unhealthy: |\bfalse\b/.test(content))
    records.push(
      locate({ kind: 'gap', reason: 'etcdctl reported an unhealthy cluster, but that endpoint is missing' }),
    );
  const hasOutput = records.some(({ kind }) => kind !== 'client-error');
  if (hasOutput || !hasCommandName(name)) return hasOutput ? records : [];
  return [...records, locate({ kind: 'gap', reason: 'it has no etcdctl output in table, simple or JSON format' })];
}

const emptyList = /^(?:\{\s*(?:"header":\s*\{[^{}]*\}\s*)?\})?$/;

/** Removes indentation and Markdown quotes. Browsers and newer etcdctl versions insert no-break spaces. */
const trimLine = (line: string): string =>
  redactUrls(
    line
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
