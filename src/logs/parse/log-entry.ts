import { dayMs } from '../../util/time.ts';
import { findTimestamp, getLocalOffset, inferYear } from './timestamp.ts';

/** A classified log line, without its envelopes. */
export type ServerLogEntry = EtcdEntry | OtherEntry | UnparsedEntry;

export type LogEntryHandler = (entry: ServerLogEntry) => void;

type BaseEntry = {
  /** The pod, container or host, if an envelope names it. */
  readonly source?: string | undefined;
};

/** A line that etcd logged, or its crash output. */
type EtcdEntry = BaseEntry & {
  readonly kind: 'etcd';
  readonly line: LogLine;
  /** A truncated line has its level, time and message, but can lack fields. */
  readonly isTruncated?: boolean | undefined;
};

/** A line from another program, such as systemd, the kernel or the API server. */
export type OtherEntry = BaseEntry & {
  readonly kind: 'other';
  /** A slice of the input, so anything that is kept of it must be copied. */
  readonly text: string;
  /** For example, `systemd`, `kernel` or `k3s`. */
  readonly program?: string | undefined;
  readonly pid?: string | undefined;
  /** Set, with an empty text, for a line of etcd that etcdoc caused. It proves only that etcd logged at this level. */
  readonly probeLevel?: LogLine['level'] | undefined;
  /** Set for a warning, crash or system error that etcd or any other Go program could have written. */
  readonly isUnconfirmed?: true | undefined;
  /** Epoch ms. */
  readonly at?: number | undefined;
  /** Set for a line of the kernel if its log does not show the time zone. */
  readonly isZoneAssumed?: boolean | undefined;
};

/** A line that looks like etcd's but could not be parsed. */
type UnparsedEntry = BaseEntry & {
  readonly kind: 'unparsed';
  readonly reason: UnparsedReason;
  /** 1-based. */
  readonly lineNumber: number;
  readonly at?: number | undefined;
};

/**
 * These values appear in JSON output. `pager` is truncated with a marker, and `cut` without one. `too-long` exceeds the
 * line length limit. `form` is complete, but in an unknown format.
 */
export type UnparsedReason = 'pager' | 'cut' | 'too-long' | 'form';

export type LogLine = {
  /** Epoch ms. Undefined if neither the line nor its envelope has a timestamp. */
  readonly at?: number | undefined;
  readonly level: 'debug' | 'info' | 'warning' | 'error' | 'fatal' | 'unknown';
  readonly message: string;
  /** Empty in the legacy (capnslog) format, which has everything in the message. */
  readonly fields: Readonly<Record<string, string>>;
  /** Set if a program other than etcd logged the line. */
  readonly program?: string | undefined;
  /** The name of the file, if the text has no log format, as in a ticket or a terminal. */
  readonly quotedIn?: string | undefined;
};

/** What the kernel or a supervisor reports about etcd's process. */
export type HostLine = LogLine &
  Pick<OtherEntry, 'isZoneAssumed'> & {
    /**
     * `failure` and `stop` come from a supervisor. `disk` is an error of the kernel that does not name etcd, and
     * `mention` is a line about etcd whose meaning is unknown. These two only rule out OK.
     */
    readonly report: 'kernel' | 'failure' | 'stop' | 'disk' | 'mention';
    /** `NAMESPACE/NAME`, where the namespace can be empty. */
    readonly pod?: string | undefined;
    /** Set if it repeats the previous line with one more detail. */
    readonly isUpdate?: boolean | undefined;
  };

export const isProbeEntry = (entry: ServerLogEntry): boolean =>
  entry.kind === 'other' && entry.probeLevel !== undefined;

/** Parses the first timestamp to epoch ms. Assumes the local zone and the last twelve months where unspecified. */
export function parseLogTime(text: string, now = Date.now()): number | undefined {
  const timestamp = findTimestamp(text);
  if (timestamp === undefined) return undefined;
  const clockMs = inferYear(timestamp, now - 182 * dayMs);
  return clockMs - (timestamp.offsetMs ?? getLocalOffset(clockMs));
}
