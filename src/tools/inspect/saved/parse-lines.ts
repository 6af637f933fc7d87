import { endpointSource, isBorderLine, isCommandLine, isOutputStart } from '../../../logs/parse/line-kinds.ts';
import { createNesting, findJsonToken } from '../../../system/input/lines/json-nesting.ts';
import { shorten } from '../../../util/shorten.ts';
import type { PastedLine } from './join-rows.ts';
import { createRowGap } from './parse-cells.ts';
import { isFieldLine, parseFieldLines } from './parse-fields.ts';
import { parseEtcdctlJson } from './parse-json.ts';
import { findDecisiveMessages, findEmbeddedRows, parseClientWarning, parseProbeReply } from './parse-messages.ts';
import { seriesLinePattern } from './parse-pages.ts';
import { parseSimpleLine } from './parse-rows.ts';
import {
  hasTableBars,
  isCellContinuation,
  parseBarredRow,
  parseEtcdTableHeader,
  parseSpacedRow,
  type TableHeader,
} from './parse-table.ts';
import type { SavedRecord } from './records.ts';
import { maxRowLength } from './select-rows.ts';

/** `isLoose` marks a message that was found in text that could not be parsed. */
export type FoundRecord = { readonly record: SavedRecord; readonly run: number; readonly isLoose: boolean };

/** What the earlier lines say about the next one. */
type Context = {
  header?: TableHeader | undefined;
  /** The command whose output follows. */
  command: string;
  /** A blank line after the output of `alarm disarm` can be its end. */
  disarm?: 'printing' | 'over' | undefined;
};

/** `end` is the index of the next line. `isWhole` marks the entire output of a command. */
type Block = {
  readonly found: readonly SavedRecord[] | undefined;
  readonly loose?: readonly SavedRecord[];
  readonly end?: number;
  readonly isWhole?: boolean;
};

/** Parses everything but metrics. `command` is what the name of the file says about its first lines. */
export function* parsePastedLines(lines: readonly PastedLine[], command: string): Generator<FoundRecord, void> {
  const context: Context = { command };
  let [index, run, writer] = [0, 0, ''];
  for (let line = lines[0]; line !== undefined; line = lines[index]) {
    if (line.writer !== writer && line.text !== '' && !line.isLog) [writer, run] = [line.writer, run + 1];
    if (line.text === '') context.disarm &&= 'over';
    const { found, loose = [], end = index + 1, isWhole } = parseBlock(line, lines, index, context);
    for (const record of dropDisarmed(found ?? [], context, line)) yield { record, run, isLoose: false };
    for (const record of dropDisarmed(loose, context, line)) yield { record, run, isLoose: true };
    if (isWhole || found === undefined) run += 1;
    index = end;
  }
}

/** `alarm disarm` prints the alarms that it has ended, in the format of `alarm list`. */
function dropDisarmed(
  records: readonly SavedRecord[],
  context: Context,
  { number }: PastedLine,
): readonly SavedRecord[] {
  if (records.length === 0 || !/\balarm\s+disarm\b/.test(context.command)) return records;
  if (records.some(({ kind }) => !['alarms', 'cluster', 'client-error'].includes(kind))) {
    context.command = '';
    return records;
  }
  const gap: SavedRecord = { kind: 'gap', reason: `the alarm in line ${number} is either listed or disarmed` };
  if (!records.some(({ kind }) => kind === 'alarms')) return [];
  context.disarm ??= 'printing';
  return context.disarm === 'over' || /\balarm\s+list\b/.test(context.command) ? [gap] : [];
}

function parseBlock(line: PastedLine, lines: readonly PastedLine[], index: number, context: Context): Block {
  const { text } = line;
  const place = `line ${line.number}`;
  if (line.isLog) return { found: line.isSyslog ? [] : parseClientWarning(text) };
  if (text === '' || /^\w{1,12}$/.test(text) || seriesLinePattern.test(text)) return { found: [] };
  if (isBorderLine(text) || ansibleHeading.test(text)) return { found: undefined };
  if (context.header !== undefined && omission.test(text)) return { found: [createRowGap(place)] };
  if (isCommandLine(text)) return parseCommand(text, context);
  if (/^[[{] *(?:["{]|$)/.test(text)) return parseJson(lines, index, context);
  if (isFieldLine(text)) return parseFields(lines, index);
  const header = parseEtcdTableHeader(text);
  if (header !== undefined) {
    context.header = header;
    return { found: undefined };
  }
  let end = index + 1;
  while (hasTableBars(text) && end < index + 50 && isCellContinuation(lines[end]?.text ?? '')) end += 1;
  // Ansible prints each line of output as a string.
  const rows = lines.slice(index, end).map((row) => shorten(row.text).replace(/^"(.*?) ?",?$/, '$1'));
  const found = parseRows(rows, place, context);
  if (found === undefined) return { ...parseOtherText(line, rows.join(' '), context), end };
  const isUnread = found.some(({ kind }) => kind === 'gap');
  return { found, loose: isUnread ? findDecisiveMessages(rows.join(' ')) : [], end };
}

const ansibleHeading = /^\S{1,253} \| [A-Z]{6,7} \| rc=\d{1,3} >>$/;
const omission = /^[[<(]?(?:\.{3,9}|\u2026|snip|truncated)[\]>)]?$/;

function parseRows(rows: readonly string[], place: string, context: Context): readonly SavedRecord[] | undefined {
  const [text = ''] = rows;
  const { header, command } = context;
  if (hasTableBars(text))
    return parseBarredRow(rows, /^[|\u2502]|\|.*\|/.test(text) || header?.kind === 'hash' ? header : undefined, place);
  return parseSimpleLine(text, place) ?? parseProbeReply(text, findUrl(command)) ?? parseSpacedRow(text, header, place);
}

function parseCommand(text: string, context: Context): Block {
  [context.header, context.disarm, context.command] = [undefined, undefined, shorten(text)];
  // Markdown joins a command and its output if they are not in a code block.
  return { found: undefined, loose: findEmbeddedRows(context.command) };
}

const findUrl = (command: string): string =>
  /https?:\/\/[^\s/'"$]+(?=\/(?:health|readyz|livez))/.exec(command)?.[0] ?? '';

function parseOtherText({ text: whole, number, isSyslog }: PastedLine, text: string, context: Context): Block {
  const endpoint = findUrl(context.command);
  const isRow = unreadOutput.test(text) || (context.header !== undefined && rowStart.test(text));
  context.header = isRow ? context.header : undefined;
  // The end of a long command can be on a line of its own.
  if (!/^(?:output|result|returns|prints)\W*$/i.test(text))
    context.command = /(?:^|--.* )alarm disarm$/.test(text) ? text : '';
  if (failedCommand.test(text)) {
    const loose = findDecisiveMessages(text);
    const isGap = loose.length === 0 && !isSyslog && !text.startsWith('Error: unhealthy cluster');
    if (!isGap) return { found: undefined, loose };
    const gap: SavedRecord = { kind: 'gap', reason: `a command failed (${text})` };
    const error = /etcdserver: .*|x509: .*|tls: .*/.exec(text)?.[0];
    return { found: error === undefined ? [gap] : [{ kind: 'client-error', error }, gap], loose };
  }
  const findMessages = isOutputStart(text) ? findDecisiveMessages : findEmbeddedRows;
  if (!isRow) return { found: undefined, loose: findMessages(whole, endpoint) };
  return {
    found: [createRowGap(`line ${number}`)],
    loose: findDecisiveMessages(whole.length > text.length ? whole : text, endpoint),
  };
}

const failedCommand =
  /^(?:Error: |error (?:getting (?:status|members|alarms)|from node )|WARNING: \d+ errors? occurred)/;
const rowStart = new RegExp(`^(?:${endpointSource}|[\\d.]{7,15}|[\\da-f]{12,16})(?:\\s|$)`);

/** A dropped row could be the unhealthy one. */
const unreadOutput = new RegExp(
  [
    String.raw`^[|\u2502] *(?:https?:\S{1,300}|[\d.]{7,15}:\d{2,5}) *(?:[|\u2502] *(?:[\da-f]{1,16}|true|false)? *(?:[|\u2502] *(?:\d\.|$)|$)|$)`,
    String.raw`^memberID:(?!\S{1,30}\s+alarm:\w+\s+\w)|^Failed to get the (?:status|hash)|^${endpointSource}(?: is (?:un)?h\w*:?(?: [sf]\w*)?$|, [\da-f]{1,16}(?:,|$))`,
    String.raw`[,|\u2502](?<=[\da-f]{12} ?.) +(?:(?:un)?started|\d\.\d+\.\d)|\d [kMG]?B *[,|\u2502] +(?:true|false)\b`,
    String.raw`^[\d.]{7,15} {2,40}[\da-f]{16}(?: |$)`,
    String.raw`"(?:Status|HashKV)\\?": ?\{|"(?:raftIndex|raftTerm|peerURLs)\\?":|"health\\?": ?(?:true|false)`,
  ].join('|'),
);

function parseFields(lines: readonly PastedLine[], start: number): Block {
  const fields: string[] = [];
  let end = start;
  for (let line = lines[end]; line !== undefined && line.writer === lines[start]?.writer; line = lines[++end]) {
    if (isFieldLine(line.text)) fields.push(line.text);
    else if (line.text !== '') break;
  }
  return { found: parseFieldLines(fields, `the output from line ${lines[start]?.number}`), end, isWhole: true };
}

/** A loop around curl prints its responses in one line. */
const maxDocuments = 50;

function parseJson(lines: readonly PastedLine[], start: number, context: Context): Block {
  const { documents, end } = readJsonDocuments(lines, start);
  const place = `line ${lines[start]?.number}`;
  const [found, loose]: [SavedRecord[], SavedRecord[]] = [[], []];
  const endpoint = findUrl(context.command);
  for (const json of documents) {
    const records = parseDocument(json, place, context.command);
    found.push(...(records ?? []));
    if (records?.some(({ kind }) => kind === 'gap') !== false) loose.push(...findDecisiveMessages(json, endpoint));
  }
  if (found.length > 0 && documents.length > maxDocuments)
    found.push({ kind: 'gap', reason: `${place} has more than ${maxDocuments} JSON documents` });
  return { found, loose, end, isWhole: true };
}

function parseDocument(json: string, place: string, command: string): readonly SavedRecord[] | undefined {
  if (/\balarm\s+list\b/.test(command) && isEmptyAlarmList(json)) return [{ kind: 'alarms', alarms: [] }];
  const reply = parseProbeReply(json, findUrl(command));
  // A query can turn off the checks for a leader and for alarms.
  if (reply !== undefined) return command.includes('/health?') && json.includes('"true"') ? [] : reply;
  return parseEtcdctlJson(json, place) ?? (unreadJson.test(json) ? [createRowGap(place)] : undefined);
}

const unreadJson =
  /^[[\s]{0,99}\{\s*(?:"[Ee]ndpoint": ?"[^"]{0,300}"?,?\s*(?:"(?:Status|HashKV|health)"|$)|(?:"header": ?\{[^{}]{0,500}\},\s*)?"(?:members|alarms)": ?\[\s*\{\s*"(?:ID|memberID|alarm)")/;

export const isEmptyAlarmList = (text: string): boolean => /^(?:\{\s*(?:"header":\s*\{[^{}]*\}\s*)?\})?$/.test(text);

/** Reads to the closing bracket, or to a line that cannot continue the document. curl prints several in one line. */
function readJsonDocuments(lines: readonly PastedLine[], start: number): { documents: string[]; end: number } {
  const documents: string[] = [];
  const nesting = createNesting();
  let [end, open] = [start, ''];
  do {
    const text = lines[end]?.text ?? '';
    let from = 0;
    for (let at = findJsonToken(text, 0, nesting); at >= 0; at = findJsonToken(text, at + 1, nesting)) {
      if (nesting.depth > 0 || documents.length > maxDocuments) continue;
      documents.push((open + text.slice(from, at + 1)).trim());
      [from, open] = [at + 1, ''];
    }
    if (nesting.depth > 0) open += `${text.slice(from)}\n`;
    end += 1;
  } while (nesting.depth > 0 && open.length < maxRowLength && /^(?:["\]}]|[[{]$|$)/.test(lines[end]?.text ?? '.'));
  return { documents: open === '' ? documents : [...documents, open], end };
}
