import type { LogLine } from '../line.ts';

/** What one line of a log turned out to be, once what stands around it is taken off. */
export type LogEntry = EtcdEntry | OtherEntry | UnreadEntry;

type Entry = {
  /** The pod, container or host that it comes from, where what stands around it says so. */
  readonly source?: string | undefined;
};

/** A line of etcd, or what Go or etcd printed as it ended. */
type EtcdEntry = Entry & {
  readonly kind: 'etcd';
  readonly line: LogLine;
  /** Its end is cut off: it has its level, time and message, and may lack fields. */
  readonly isCut?: boolean | undefined;
};

/** A line of another program, such as systemd, the kernel or the API server. */
type OtherEntry = Entry & {
  readonly kind: 'other';
  /** What the program wrote, without what stands around it. */
  readonly text: string;
  /** `systemd`, `kernel`, `k3s`; undefined where nothing names it. */
  readonly program?: string | undefined;
  /** Wall ms. */
  readonly at?: number | undefined;
};

/** A line that looks like one of etcd and was not understood. */
type UnreadEntry = Entry & {
  readonly kind: 'unread';
  readonly why: UnreadWhy;
  /** Counted from 1. */
  readonly lineNumber: number;
  readonly at?: number | undefined;
};

/** `pager`: cut at the width of a screen, with a mark. `cut`: without one. `too-long`: above what is read of a line. `form`: whole, in a form that is not known. */
export type UnreadWhy = 'pager' | 'cut' | 'too-long' | 'form';
