import type { ClusterView } from '../../model/view/view.ts';
import { redactUrls } from '../../text/clean.ts';
import type { LogLine } from './parse/log-entry.ts';

/** Statistics for the lines that match one pattern. */
export type LineStats = {
  readonly count: number;
  readonly first?: number | undefined;
  readonly last?: number | undefined;
  readonly longestSeconds?: number | undefined;
  /** The line with the longest duration, or else the newest. */
  readonly example: LogLine;
};

export function toLineStats(line: LogLine, longestSeconds?: number): LineStats {
  return { count: 1, first: line.at, last: line.at, longestSeconds, example: line };
}

export function mergeLineStats(current: LineStats | undefined, added: LineStats): LineStats {
  if (current === undefined) return added;
  const isLonger = (added.longestSeconds ?? 0) > (current.longestSeconds ?? 0);
  const isNewer = current.longestSeconds === undefined && (added.last ?? 0) >= (current.last ?? 0);
  return {
    count: current.count + added.count,
    first: minDefined(current.first, added.first),
    last: maxDefined(current.last, added.last),
    longestSeconds: isLonger ? added.longestSeconds : current.longestSeconds,
    example: isLonger || isNewer ? added.example : current.example,
  };
}

const minDefined = (a: number | undefined, b: number | undefined) =>
  a === undefined || b === undefined ? (a ?? b) : Math.min(a, b);
const maxDefined = (a: number | undefined, b: number | undefined) =>
  a === undefined || b === undefined ? (a ?? b) : Math.max(a, b);

const peerFields = ['remote-peer-id', 'peer-id', 'remote-member-id', 'remote-snapshot-sender-id'];

/** The details that follow the message of an example, and the fields that can hold each. */
const detailFields: readonly (readonly [label: string, fields: readonly string[]])[] = [
  ['took', ['took', 'exceeded-duration', 'time spent', 'clock-drift']],
  ['peer', [...peerFields, 'to', 'follower-peer-id', 'peer-ids']],
  ['client', ['remote-addr', 'remote']],
  ['alarm', ['alarm']],
  ['error', ['error']],
];

export const getMessageWithError = ({ message, fields }: LogLine): string => `${message} ${fields.error ?? ''}`;

/** etcd logs these for any error at startup. "discovery failed" rarely has to do with discovery. */
const genericExit = /^(?:discovery failed|listener failed|failed to start etcd|failed to verify flags|server error)$/;

/** The reason in a fatal line, with the file, address or variable that it names. */
export function formatExitLine({ message, fields }: LogLine): string {
  const { error } = fields;
  const parts = error && genericExit.test(message) ? [error] : [message.replace(/^etcdmain: /, ''), error];
  const reason = parts.filter(Boolean).join(': ');
  const names = [
    ...['path', 'dir', 'data-dir', 'wal-dir', 'file', 'address', 'url', 'flag'].map((name) => fields[name]),
    fields['environment-variable']?.split('=', 1)[0],
  ].filter((value) => value && !reason.includes(value));
  const text = redactUrls(names.length === 0 ? reason : `${reason} (${names.join(', ')})`).replace(/\.$/, '');
  return truncate(text);
}

/** Formats the message and its key details, and replaces member IDs with names where known. */
export function formatExampleLine({ message, fields }: LogLine, view: ClusterView | undefined): string {
  const details = detailFields.flatMap(([label, names]) => {
    const value = names.map((name) => fields[name]).find((text) => text !== undefined && text !== '');
    return value === undefined ? [] : [`${label} ${value}`];
  });
  const text = redactUrls([message, ...details].join(', ')).replace(
    /\b[0-9a-f]{12,16}\b/g,
    (id) => view?.members.find((member) => member.id === id)?.label ?? id,
  );
  return truncate(text);
}

const maxLength = 240;
const truncate = (text: string) => (text.length > maxLength ? `${text.slice(0, maxLength)}...` : text);
