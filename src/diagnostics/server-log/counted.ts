import type { ClusterView } from '../../model/view/view.ts';
import { withoutSecrets } from '../../text/clean.ts';
import type { LogLine } from './line.ts';

/** The lines of one pattern. */
export type Counted = {
  readonly count: number;
  readonly first?: number | undefined;
  readonly last?: number | undefined;
  /** The longest duration that one of them tells. */
  readonly seconds?: number | undefined;
  /** The line with that duration, or the newest. */
  readonly example: LogLine;
};

export const oneLine = (line: LogLine, seconds?: number): Counted => ({
  count: 1,
  first: line.at,
  last: line.at,
  seconds,
  example: line,
});

/** Those so far and some more. */
export function together(before: Counted | undefined, more: Counted): Counted {
  if (before === undefined) return more;
  const isLonger = (more.seconds ?? 0) > (before.seconds ?? 0);
  const isNewer = before.seconds === undefined && (more.last ?? 0) >= (before.last ?? 0);
  return {
    count: before.count + more.count,
    first: least(before.first, more.first),
    last: most(before.last, more.last),
    seconds: isLonger ? more.seconds : before.seconds,
    example: isLonger || isNewer ? more.example : before.example,
  };
}

const least = (a: number | undefined, b: number | undefined) =>
  a === undefined || b === undefined ? (a ?? b) : Math.min(a, b);
const most = (a: number | undefined, b: number | undefined) =>
  a === undefined || b === undefined ? (a ?? b) : Math.max(a, b);

/** ★ What an example tells beside the message: a word for it, and the fields that may hold it. */
const told: readonly (readonly [word: string, fields: readonly string[]])[] = [
  ['took', ['took', 'exceeded-duration', 'time spent', 'clock-drift']],
  [
    'peer',
    [
      ...['remote-peer-id', 'peer-id', 'remote-member-id', 'remote-snapshot-sender-id', 'to'],
      ...['follower-peer-id', 'peer-ids'],
    ],
  ],
  ['client', ['remote-addr', 'remote']],
  ['alarm', ['alarm']],
  ['error', ['error']],
];

/** Message and error of a line, for matching. */
export const joinError = ({ message, fields }: LogLine): string => `${message} ${fields.error ?? ''}`;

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
  const text = withoutSecrets(names.length === 0 ? reason : `${reason} (${names.join(', ')})`).replace(/\.$/, '');
  return text.length > longest ? `${text.slice(0, longest)}...` : text;
}

const longest = 240;

/** A line for people: its message and the figures beside it, with the names of the members where the view knows them. */
export function exampleText({ message, fields }: LogLine, view: ClusterView | undefined): string {
  const figures = told.flatMap(([word, names]) => {
    const value = names.map((name) => fields[name]).find((text) => text !== undefined && text !== '');
    return value === undefined ? [] : [`${word} ${value}`];
  });
  const text = withoutSecrets([message, ...figures].join(', ')).replace(
    /\b[0-9a-f]{12,16}\b/g,
    (id) => view?.members.find((member) => member.id === id)?.label ?? id,
  );
  return text.length > longest ? `${text.slice(0, longest)}...` : text;
}
