/** How much of a file's start is searched. Pasted output can follow a description of the problem. */
export const savedOutputHeadLength = 64 * 1024;

/** The families that only an etcd server exposes. The API server has `etcd_` metrics too. */
export const serverFamilyPattern = /etcd_(?:server|disk|mvcc|debugging|network|cluster)_\w+/;

/** These are anchored to the start of a line, because logs and alert rules quote the same words. */
const lineStarts = [
  new RegExp(`${serverFamilyPattern.source}(?:\\{.{0,500}\\})? +-?\\d`),
  /ENDPOINT +[|\u2502] +(?:ID|HEALTH) /,
  /\S{1,300} *[,|\u2502] +[0-9a-f]{1,16} *[,|\u2502] +\d\.\d+\.\d/,
  /[0-9a-f]{1,16} *[,|\u2502] +(?:un)?started *[,|\u2502]/,
  /\S{1,300} is (?:healthy: successfully|unhealthy: failed to) co/,
  /Failed to get the status of endpoint /,
  /(?:(?:\S{1,99} +)?memberID:\d+\s+alarm:\w+|alarm:(?:NOSPACE|CORRUPT))\s*$/,
  /(?:\[\s*)?\{\s*"[Ee]ndpoint": *"[^"]*",\s*"(?:Status|health)":/,
  /\{\s*(?:"header": *\{[^{}]*\},\s*)?"(?:members|alarms)": *\[\s*\{\s*"(?:ID|memberID|alarm)":/,
];

const pattern = new RegExp(
  `^[ \\t>|\u2502]{0,200}(?![ \\t>|\u2502])(?:${lineStarts.map(({ source }) => source).join('|')})`,
  'm',
);

/** Rules out most files of a bundle much faster than `pattern`. */
const keywords = /etcd_|ENDPOINT|ndpoint|started|healthy:|alarm|"members"|[,|\u2502] +\d\.\d+\.\d/;

/** Whether the start of a text probably has etcd's metrics, or etcdctl's status, health, member or alarm list. */
export function hasSavedOutput(text: string): boolean {
  const head = text.slice(0, savedOutputHeadLength);
  return keywords.test(head) && pattern.test(head);
}
