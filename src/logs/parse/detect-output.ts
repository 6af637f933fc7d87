import { basename } from 'node:path';
import { isLogLine, isOutputStart, serverFamilyPattern, stripLinePrefixes } from './line-kinds.ts';

/** `name` is for display, such as `etcd/alarmlist in bundle.tar.gz`. `entry` is the path inside the archive, if any. */
export type SavedFile = { readonly name: string; readonly entry?: string | undefined };

/** `firstLine` is the number of the line at which `text` starts in the file. */
export type SavedText = SavedFile & { readonly text: string; readonly firstLine?: number };

/** Whether a file is worth parsing as saved output. `text` can be one chunk of the file. */
export const isLikelySavedOutput = (text: string, path: string): boolean =>
  hasCommandName(path) || (/metrics/i.test(basename(path)) && text.startsWith('# HELP ')) || hasOutputMarker(text);

/** Parts of output that survive any prefix and most wrapping. The parser decides whether they are output. */
const markers = [
  new RegExp(`\\b${serverFamilyPattern.source.replace('\\w+', '\\w{1,200}')}(?:\\{.{0,500}\\})? +-?\\d`),
  /ENDPOINT[\s|\u2502]|DB SIZE|RAFT (?:TERM|INDEX|NO LEADER)|PEER (?:ADDRS|URLS)|NODE\s{1,60}MEMBER|MEMBER\s{1,40}ALARM/,
  /started ?[,|\u2502](?<=[\da-fxX*>] {0,20}[,|\u2502] {1,9}(?:un)?started ?.)/,
  /[,|\u2502] {1,9}\d\.\d{1,2}\.\d{1,3}[-\w.]{0,20} ?[,|\u2502]|B \(\d{1,3}\.\d\d%\)|B {0,9}[,|\u2502] {1,9}(?:true|false)/,
  /:\d{2,5}(?:, | {1,40}[|\u2502] {1,9})(?:\d{5}|true|false|[\da-f]{12})/,
  / is (?:healthy: s|unhealthy)|Failed to get the (?:status|hash)|Error: (?:etcdserver|unhealthy cluster)/,
  /memberID"?:|alarm: ?(?:NOSPACE|CORRUPT)|Active Alarm/,
  /\[\{"[Ee]ndpoint":|"(?:Status|HashKV)": ?\{|"(?:peerURLs|raftIndex|alarms)":|"health": ?"?(?:true|false)/,
  /"(?:ClusterID|Endpoint|DBSize|PeerURL|AlarmType)" : |\](?:linearizable_read|serializable_read|data_corruption) /,
];

const marker = new RegExp(markers.map(({ source }) => source).join('|'));

/** Logs quote the same words, and do not count. */
export function hasOutputMarker(text: string): boolean {
  const rows = text.split('\n').filter((row) => !isLogLine(row));
  // Wrapping can split the only marker of a short paste.
  return marker.test(rows.join('\n')) || (text.length <= 4096 && marker.test(rows.join('')));
}

/** Whether the line is a row or a metric, which the parser of saved output handles. A command's error is neither. */
export function isParsedOutput(line: string): boolean {
  const { text } = stripLinePrefixes(line.replace(/^[\s`]+/, ''));
  return text.startsWith('# HELP ') || (isOutputStart(text) && !text.startsWith('Error: ') && hasOutputMarker(text));
}

/** Collectors name a file after its command. Only the name identifies an empty list or a failed command. */
export const hasCommandName = (path: string): boolean =>
  /(?:endpoint[-_]?(?:status|health|hashkv)|(?:member|alarm)[-_]?list)(?:\.(?:txt|json|out))?$/i.test(path);

export const hasAlarmListName = (path: string): boolean => /alarm(?:s|[-_]?list)?(?:\.(?:txt|json|out))?$/i.test(path);

export const hasDisarmName = (path: string): boolean => /disarm/i.test(basename(path));

/** Identifies the folder of a file, including the archive that contains it. */
export const getFolderKey = ({ name, entry = name }: SavedFile): string => name.replace(basename(entry), '');
