import type { ClusterView } from '../model/view/view.ts';
import { quoteLogText } from '../text/redact-log.ts';
import type { LogLine } from './parse/log-entry.ts';

const peerFields = [
  'remote-peer-id',
  'peer-id',
  'remote-member-id',
  'remote-snapshot-sender-id',
  'removed-remote-peer-id',
];

/** The details that follow the message of an example, and the fields that can hold each. */
const detailFields: readonly (readonly [label: string, fields: readonly string[]])[] = [
  ['took', ['took', 'exceeded-duration', 'time spent', 'clock-drift']],
  ['peer', [...peerFields, 'to', 'follower-peer-id', 'peer-ids']],
  ['client', ['remote-addr', 'remote']],
  ['alarm', ['alarm']],
  ['error', ['error', 'panic']],
];

export const getMessageWithError = ({ message, fields }: LogLine): string =>
  `${message} ${fields.error ?? fields.panic ?? ''}`;

export const getPeerId = ({ message, fields }: LogLine): string | undefined =>
  peerFields.map((name) => fields[name]).find(Boolean) ?? /\b[0-9a-f]{12,16}\b/.exec(message)?.[0];

/** etcd logs these for any error at startup. "discovery failed" rarely has to do with discovery. */
const genericExit =
  /^(?:discovery failed|listener failed|failed to start(?: etcd)?|failed to verify flags|server error|execute job failed)$/;

/** Fields that name what an error is about. Others can hold keys or secrets. */
const subjectField = /(?:^|-)(?:path|dir|file|address|url|flag|variable|version)$/;
const maxSubjects = 3;

/** The message and error of a line, with the files, addresses, variables or versions that it names. */
export function formatExitLine({ message, fields }: LogLine): string {
  const error = fields.error ?? fields.panic ?? fields.reason;
  const parts = error && genericExit.test(message) ? [error] : [message.replace(/^etcdmain: /, ''), error];
  const reason = quoteLogText(parts.filter(Boolean).join(': ')).replace(/(?<!\.)\.$/, '');
  const subjects = Object.entries(fields)
    .filter(([name, value]) => subjectField.test(name) && !reason.includes(value))
    .map(([name, value]) => (name.endsWith('version') ? `${name} ${value}` : value.replace(/^(\w+)=.*/s, '$1')));
  const listed = [...new Set(subjects)].slice(0, maxSubjects).join(', ');
  return listed === '' ? reason : `${reason} (${quoteLogText(listed)})`;
}

/** Formats the message and its key details, and replaces member IDs with names where known. */
export function formatExampleLine({ message, fields }: LogLine, view: ClusterView | undefined): string {
  const details = detailFields.flatMap(([label, names]) => {
    const value = names.map((name) => fields[name]).find((text) => text !== undefined && text !== '');
    return value === undefined ? [] : [`${label} ${value}`];
  });
  const text = [message, ...details]
    .join(', ')
    .replace(/\b[0-9a-f]{12,16}\b/g, (id) => view?.members.find((member) => member.id === id)?.label ?? id);
  return quoteLogText(text);
}
