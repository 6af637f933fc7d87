import { dayMs, hostOffset, shownNear, stampIn } from './parse/stamp.ts';

/** One line of etcd's own log. */
export type LogLine = {
  /** Wall ms; undefined where neither the line nor what stands before it says a time. */
  readonly at?: number | undefined;
  readonly level: 'debug' | 'info' | 'warning' | 'error' | 'fatal' | 'unknown';
  readonly message: string;
  /** What stands beside the message, as text; none in the older form, which has it all in the message. */
  readonly fields: Readonly<Record<string, string>>;
};

/** The first time in a text that stands by itself, wall ms. Without a zone it is of this host, and without a year of the last twelve months. */
export function timeOf(text: string, now = Date.now()): number | undefined {
  const stamp = stampIn(text);
  if (stamp === undefined) return undefined;
  const shown = shownNear(stamp, now - 182 * dayMs);
  return shown - (stamp.offset ?? hostOffset(shown));
}
