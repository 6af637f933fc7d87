import { ownServerName } from '../../etcd/transport/server-name.ts';
import { lockKeyName } from '../../model/maintenance/lock.ts';
import { createLineClassifier } from './classify.ts';
import { copyString } from './line-meta.ts';
import type { LogEntryHandler, LogLine } from './log-entry.ts';
import { maskLogKeys } from './mask-log-keys.ts';
import { classifyProgram } from './programs.ts';
import { createTimeResolver, type LogOrigin } from './resolve-time.ts';
import { createRecordSplitter } from './split-records.ts';
import { createUnwrapper } from './unwrap.ts';

export type { LogOrigin };

/** Emits the entries of one log in order, up to any read error. Returns notes on assumed years and time zones. */
export async function readLogEntries(
  text: AsyncIterable<string>,
  origin: LogOrigin,
  emit: LogEntryHandler,
): Promise<readonly string[]> {
  const reader = createEntryReader(origin, emit);
  try {
    for await (const chunk of text) reader.write(chunk);
  } finally {
    reader.end();
  }
  return reader.notes();
}

/** The synchronous pipeline, which splits text into records, strips their envelopes and classifies the lines. */
export function createEntryReader(origin: LogOrigin, emit: LogEntryHandler) {
  const times = createTimeResolver(origin);
  const names = { getProgram: memoize(classifyProgram), internSource: memoize((name) => name) };
  const classifier = createLineClassifier(times, names, blankOwnProbes(maskLogKeys(emit)), origin.needsProof);
  const splitter = createRecordSplitter(createUnwrapper(names.getProgram, classifier.add));
  return {
    write: splitter.write,
    end() {
      splitter.end();
      classifier.end();
    },
    notes: times.notes,
  };
}

/** etcd logs the connections that etcdoc's TLS probes leave, and each of its reads through a distant member as slow. */
const blankOwnProbes =
  (emit: LogEntryHandler): LogEntryHandler =>
  (entry) => {
    if (entry.kind !== 'etcd' || !isOwnProbe(entry.line)) emit(entry);
    else emit({ kind: 'other', text: '', source: entry.source, at: entry.line.at, probeLevel: entry.line.level });
  };

/** The legacy format of etcd 3.4 has no fields. */
const isOwnProbe = ({ message, fields }: LogLine): boolean =>
  (fields['server-name'] ?? message).includes(ownServerName) ||
  (fields.request ?? fields['request content'] ?? fields.detail ?? message).includes(lockKeyName);

const maxCacheSize = 1000;

/** A log has few names and many lines. */
function memoize<Value>(compute: (name: string) => Value): (name: string) => Value {
  const cache = new Map<string, Value>();
  return (name) => {
    const cached = cache.get(name);
    if (cached !== undefined) return cached;
    if (cache.size >= maxCacheSize) cache.clear();
    const copy = copyString(name);
    const value = compute(copy);
    cache.set(copy, value);
    return value;
  };
}
