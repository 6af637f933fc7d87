import {
  getFolderKey,
  hasAlarmListName,
  hasCommandName,
  hasDisarmName,
  hasOutputMarker,
  type SavedText,
} from '../../../logs/parse/detect-output.ts';
import { isBorderLine } from '../../../logs/parse/line-kinds.ts';
import { isAboutEtcd } from '../../../logs/patterns/about-etcd.ts';
import { etcdErrors } from '../../../model/core/etcd-errors.ts';
import { noMemberId } from '../../../model/sample/alarms.ts';
import { listSavedAlarms } from './build-sample.ts';
import { guessWrapWidths, joinPastedRows, type PastedLine, stripRowPrefixes } from './join-rows.ts';
import { type FoundRecord, isEmptyAlarmList, parsePastedLines } from './parse-lines.ts';
import { parseSavedPages } from './parse-pages.ts';
import { hasTableBars, parseEtcdTableHeader } from './parse-table.ts';
import type { LocatedRecord, SavedRecord } from './records.ts';
import { type PastedRow, selectRows } from './select-rows.ts';

/** What can still be parsed. All files share it, because an archive can hold any number of them. */
type Budget = { rows: number; records: number; retryChars: number };

/** Finds all output in the files, between any prompts, prose, logs and Markdown. An unrelated file has no records. */
export function parseSavedFiles(texts: readonly SavedText[]): readonly LocatedRecord[] {
  // Enough for over 100 metrics pages.
  const budget = { rows: 250_000, records: 20_000, retryChars: 16 * 2 ** 20 };
  return texts.flatMap((text) => parseSavedFile(text, budget));
}

function parseSavedFile({ name, entry, text, firstLine }: SavedText, budget: Budget): readonly LocatedRecord[] {
  const path = entry ?? name;
  const folder = getFolderKey({ name, entry });
  const locate = (record: SavedRecord, run = 0): LocatedRecord => ({ ...record, file: name, folder, run });
  const locateGap = (reason: string) => locate({ kind: 'gap', reason });
  if (hasAlarmListName(path) && isEmptyAlarmList(text.trim())) return [locate({ kind: 'alarms', alarms: [] })];
  const { rows, rest } = selectRows(text, budget, firstLine);
  const { lines, found, isComplete } = readBestWay(rows, hasDisarmName(path) ? 'alarm disarm' : '', budget);
  budget.records -= found.length;
  const records = [
    ...parseSavedPages(lines.map((line) => (line.isLog ? '' : line.text))).map((record) => locate(record)),
    ...dropRepeats(found).map(({ record, run }) => locate(record, run)),
  ];
  const hasFailure = records.some((record) => record.kind === 'health' && record.error !== '');
  if (!hasFailure && lines.some((line) => line.text === 'Error: unhealthy cluster' && !line.isLog))
    records.push(locateGap('etcdctl reported an unhealthy cluster, but that endpoint is missing'));
  if (endsInCutRow(lines)) records.push(locateGap('its last line is truncated'));
  if (hasOpenTable(lines)) records.push(locateGap('a table is truncated before its bottom border'));
  const hasOutput = records.some(({ kind }) => kind !== 'client-error');
  if (!isComplete || (rest !== '' && (hasOutput || hasOutputMarker(rest))))
    return [...records, locateGap('it has too many lines to read in full')];
  if (hasCommandName(path))
    return hasOutput
      ? records
      : [...records, locateGap('it has no etcdctl output in table, simple, fields or JSON format')];
  // Any command can fail with a TLS error.
  const hasRows = records.some(({ kind }) => kind !== 'client-error' && kind !== 'gap');
  return hasRows || (hasOutput && isAboutEtcd(text)) ? records : records.filter(({ kind }) => kind === 'gap');
}

/** Whether the last line lacks its newline and starts like the row above it, but is too short to be read. */
function endsInCutRow(lines: readonly PastedLine[]): boolean {
  const [row, last] = lines.slice(-2);
  if (row === undefined || !last?.text || last.isLog || !row.text.startsWith(last.text.slice(0, 4))) return false;
  const countRecords = (line: PastedLine) => [...parsePastedLines([line], '')].length;
  return countRecords(row) > 0 && countRecords(last) === 0;
}

/** Whether a table has etcdctl's border below its header, but none below its rows. Markdown has other borders. */
function hasOpenTable(lines: readonly PastedLine[]): boolean {
  const tableLines = lines.filter(({ text }) => isBorderLine(text) || hasTableBars(text));
  return Map.groupBy(tableLines, ({ writer }) => writer)
    .values()
    .some((own) => openTable.test(own.map(classifyTableLine).join('')));
}

/** A header, a border and rows, followed by the end or by the next table's top border and header. */
const openTable = /H\+r*(?:$|\+?H)/;

function classifyTableLine({ text }: PastedLine): 'H' | '+' | 'r' {
  if (isBorderLine(text) && !/^[|:-]/.test(text)) return '+';
  return parseEtcdTableHeader(text) === undefined ? 'r' : 'H';
}

type Reading = {
  readonly lines: readonly PastedLine[];
  readonly found: readonly FoundRecord[];
  readonly isComplete: boolean;
};

/** A few rows do not reveal whether and where they were wrapped, so each guess is parsed and the best result wins. */
function readBestWay(rows: readonly PastedRow[], command: string, budget: Budget): Reading {
  let best = readRows(rows, undefined, command, budget);
  const length = countChars(rows);
  // A row costs as much as about 100 characters.
  const cost = length + 100 * rows.length;
  if (cost > budget.retryChars / 4) return best;
  const unprefixed = stripRowPrefixes(rows);
  const guesses = [
    ...guessWrapWidths(rows).map((guess) => ({ rows, ...guess })),
    ...(countChars(unprefixed) < length
      ? guessWrapWidths(unprefixed).map((guess) => ({ rows: unprefixed, ...guess }))
      : []),
  ];
  for (const guess of guesses) {
    if (cost > budget.retryChars) break;
    budget.retryChars -= cost;
    const reading = readRows(guess.rows, guess.width, command, budget);
    if (isBetterReading(reading, best, guess.isLikely)) best = reading;
  }
  return best;
}

const countChars = (rows: readonly PastedRow[]): number => rows.reduce((sum, { text }) => sum + text.length, 0);

function readRows(rows: readonly PastedRow[], width: number | undefined, command: string, budget: Budget): Reading {
  const lines = joinPastedRows(rows, width);
  const found: FoundRecord[] = [];
  for (const item of parsePastedLines(lines, command)) {
    if (found.length < budget.records) found.push(item);
    else return { lines, found: [...found, ...findLastAlarms(lines, command)], isComplete: false };
  }
  return { lines, found, isComplete: true };
}

/** An alarm counts even beyond the budget. */
function findLastAlarms(lines: readonly PastedLine[], command: string): readonly FoundRecord[] {
  const candidates = lines.filter(({ text }) => /alarm/i.test(text)).slice(-20);
  return [...parsePastedLines(candidates, command)]
    .filter(({ record }) => listSavedAlarms(record).length > 0)
    .slice(0, 20);
}

/** A wrong guess can hide a gap, so an unlikely one must make more output readable. */
function isBetterReading(reading: Reading, best: Reading, isLikely: boolean): boolean {
  const [next, last] = [rateReading(reading), rateReading(best)];
  const gain = next.readable - next.damaged - (last.readable - last.damaged);
  if (!isLikely) return gain > 0 && next.readable > last.readable;
  return gain > 0 || (gain === 0 && reading.lines.length < best.lines.length);
}

function rateReading({ found }: Reading): { readable: number; damaged: number } {
  let [readable, damaged] = [0, 0];
  for (const { record, isLoose } of found) {
    if (isDamaged(record)) damaged += 2;
    else if (!isLoose && record.kind !== 'partial-status') {
      const hasEnd = listSavedAlarms(record).length > 0 || (record.kind === 'health' && record.seconds !== undefined);
      readable += hasEnd ? 2 : 1;
    }
  }
  return { readable, damaged };
}

const alarmError = /^(?:memberID:\d+\s+)?alarm:(?:NOSPACE|CORRUPT)$/;

const isDamaged = (record: SavedRecord): boolean =>
  record.kind === 'gap' ||
  (record.kind === 'status' &&
    record.status.errors.some((error) => !alarmError.test(error) && !etcdErrors.noLeader.test(error))) ||
  listSavedAlarms(record).some(({ type }) => type === 'UNKNOWN');

/** A message that names no member adds nothing to a row that has it too, and would count as another member. */
function dropRepeats(found: readonly FoundRecord[]): readonly FoundRecord[] {
  const named = found
    .flatMap(({ record }) => listSavedAlarms(record))
    .filter(({ memberId }) => memberId !== noMemberId);
  const types = new Set(named.map(({ type }) => type));
  const statuses = found.flatMap(({ record }) =>
    record.kind === 'status' || record.kind === 'partial-status' ? record.status : [],
  );
  const seen = new Set<string>(statuses.flatMap(({ errors }) => errors ?? []));
  // A passed health reply without an endpoint would also count as another member.
  if (statuses.length > 0) seen.add('');
  return found.filter(({ record, isLoose }) => {
    if (record.kind === 'alarms' && isLoose)
      return record.alarms.some(({ memberId, type }) => memberId !== noMemberId || !types.has(type));
    if (record.kind !== 'health' || record.endpoint !== '') return true;
    const isNew = !seen.has(record.error);
    seen.add(record.error);
    return isNew;
  });
}
