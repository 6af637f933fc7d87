import type { LogAdviceId } from '../../model/commands/log-advice.ts';
import { parseDuration } from '../../util/duration.ts';
import { getMessageWithError } from '../format-line.ts';
import type { LogLine } from '../parse/log-entry.ts';
import { parseSlowRequest } from '../slow-requests.ts';
import { matchClientPattern } from './clients.ts';
import { findRejectionPattern, matchFallback } from './fallbacks.ts';
import type { LogKind, LogPattern } from './log-pattern.ts';
import { logPatterns } from './server.ts';

/** Returns undefined for a routine line. */
export function matchLogPattern(line: LogLine): LogPattern | undefined {
  const { message, fields, level, program } = line;
  // Debug lines are harmless and include every request, so only slow requests are kept.
  if (level === 'debug' && parseSlowRequest(line) === undefined) return undefined;
  if (message === 'request stats' && maintenanceCall.test(fields['response type'] ?? '')) return undefined;
  let text = message;
  if (fields.alarm) text += ` ${fields.alarm}`;
  if (fields.reason) text += ` ${fields.reason}`;
  if (fields.error) text += ` ${fields.error}`;
  if (fields.panic) text += ` ${fields.panic}`;
  if (program !== undefined) return matchClientPattern(text, line);
  const cached = cache.get(text);
  if (cached?.level === level) return cached.pattern;
  const pattern = logPatterns.find(({ regex }) => regex.test(text)) ?? matchFallback(text, level);
  if (cache.size >= maxCacheSize) cache.clear();
  cache.set(text, { level, pattern });
  return pattern;
}

/** These calls are expected to take long. */
const maintenanceCall = /\/(?:MoveLeader|Defragment)$/;

/** Most lines of a long log repeat a few messages. */
const cache = new Map<string, { readonly level: LogLine['level']; readonly pattern: LogPattern | undefined }>();
const maxCacheSize = 200;

/** The advice for the exact error that a client got comes before that for its pattern. */
export function pickAdvice({ variants, advice }: LogKind, example: LogLine): LogAdviceId {
  const text = getMessageWithError(example);
  const rejection =
    example.program !== undefined && text.includes('etcdserver: ') ? findRejectionPattern(text) : undefined;
  return rejection?.advice ?? variants?.find(({ regex }) => regex.test(text))?.advice ?? advice;
}

export function extractLoggedSeconds({ duration }: LogKind, { message, fields }: LogLine): number | undefined {
  if (duration === undefined) return undefined;
  const toSeconds = (text: string | undefined) => {
    if (text === undefined) return undefined;
    // Nearly all durations in a long log are in ms, which needs no regex.
    const seconds = ((text.endsWith('ms') && +text.slice(0, -2)) || (parseDuration(text) ?? Number.NaN)) / 1000;
    return seconds >= (duration.minSeconds ?? 0) && Number.isFinite(seconds) ? seconds : undefined;
  };
  for (const name of duration.fields) {
    const seconds = toSeconds(fields[name]);
    if (seconds !== undefined) return seconds;
  }
  return toSeconds(duration.text?.exec(message)?.[1]);
}
