import { sumBy } from '../../util/math.ts';
import type { LogEntryHandler, LogLine, ServerLogEntry } from './parse/log-entry.ts';
import { hasEtcdFields, hasEtcdPackage, isEtcdStackOrUsage } from './parse/programs.ts';
import { decisiveMessage } from './quotes.ts';

const etcdMessages = /^(?:slow fdatasync|apply request took too long|starting an etcd server|raft\.node: )/;

/** The format alone proves nothing, because other Go programs log the same JSON and panic the same way. */
export function isProofOfEtcd(entry: ServerLogEntry): boolean {
  if (entry.kind === 'other') return isEtcdStackOrUsage(entry.text);
  if (isNamedAfterEtcd(entry.source ?? '')) return true;
  if (entry.kind === 'unparsed') return false;
  const { fields, message } = entry.line;
  return hasEtcdFields(fields) || hasEtcdPackage(message) || etcdMessages.test(message) || isDecisive(entry.line);
}

const isDecisive = ({ level, message }: LogLine): boolean => level === 'fatal' && decisiveMessage.test(message);

/** Matches `etcd.log` and `kube-system_etcd-cp-1_0a/etcd/0.log`, but not `etcd-backup.log` or `etcd-bundle/x.log`. */
export function isNamedAfterEtcd(name: string): boolean {
  const segments = name.replace(/\/\d+\.log[^/]*$/, '').split('/');
  return /etcd(?!oc|ctl|[-_](?:backup|snapshot|defrag|operator|druid))/.test(segments.at(-1) ?? '');
}

const maxPending = 200;

/**
 * Filters one of several files. Holds back etcd-like entries until the file name or a line proves that etcd wrote them.
 * `onPending` reports whether any are held back.
 */
export function createEtcdFilter(
  name: string,
  emit: LogEntryHandler,
  onPending: (isPending: boolean) => void,
): LogEntryHandler {
  let pending: ServerLogEntry[] | undefined = isNamedAfterEtcd(name) ? undefined : [];
  return (entry) => {
    if (pending !== undefined && isProofOfEtcd(entry)) {
      for (const earlier of pending) emit(earlier);
      pending = undefined;
      onPending(false);
    }
    if (pending === undefined || entry.kind === 'other') return emit(entry);
    if (pending.push(entry) > maxPending) pending.shift();
    onPending(true);
  };
}

const maxBufferedChars = 16_000_000;

/**
 * Selects the entries in the last `spanMs` of a log. They are buffered, because the end is unknown until all is read.
 * On overflow, a file must be read again. For a pipe, the oldest entries are emitted early, and `finish` returns the
 * effective start.
 */
export function createTailWindow<T>(spanMs: number, canReadAgain: boolean, emit: (entry: T) => void, drop: () => void) {
  // Serialized entries have a known size and do not retain larger chunks of the file.
  let buffer: { readonly at: number; readonly text: string }[] = [];
  let [size, end, earliest] = [0, Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  let needsReread = false;
  const shrinkTo = (capacity: number) => {
    const entries = buffer;
    buffer = [];
    size = sumBy(entries, ({ at, text }) => (at < end - spanMs ? 0 : text.length));
    needsReread = canReadAgain && capacity > 0 && size > capacity;
    if (needsReread) return;
    for (const entry of entries)
      if (entry.at < end - spanMs) drop();
      else if (size <= capacity) buffer.push(entry);
      else {
        size -= entry.text.length;
        earliest = Math.min(earliest, entry.at);
        emit(JSON.parse(entry.text) as T);
      }
  };
  return {
    /** Entries without a timestamp are always included. */
    add(entry: T, at: number | undefined): void {
      end = Math.max(end, at ?? end);
      if (needsReread) return;
      const text = JSON.stringify(entry);
      buffer.push({ at: at ?? Number.POSITIVE_INFINITY, text });
      size += text.length;
      if (size > maxBufferedChars) shrinkTo(maxBufferedChars / 2);
    },
    /** If `needsReread` is set, nothing was emitted. */
    finish(): { readonly end: number; readonly since: number; readonly needsReread: boolean } {
      if (!needsReread) shrinkTo(0);
      return { end, since: Math.min(earliest, end - spanMs), needsReread };
    },
  };
}
