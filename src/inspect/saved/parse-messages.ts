import { parseAlarms } from '../../model/sample/alarms.ts';
import { endpointSource } from './line-kinds.ts';
import { type SavedRecord, toHealthRecord } from './records.ts';

/** Parses the reply of `/health`, or a line of `/readyz` or `/livez`. `endpoint` is '' if no command names it. */
export function parseProbeReply(text: string, endpoint: string): readonly SavedRecord[] | undefined {
  const health = /^\{\s*"health": ?"(true|false)"(?:,\s*"reason": ?"(.{0,500})")?\s*\}$/.exec(text);
  const check = /^\[([+-])\](linearizable_read|serializable_read|data_corruption) (?:ok$|failed:? ?(.*))/.exec(text);
  if (health === null && check === null) return undefined;
  // The other checks pass without a leader.
  if (check?.[1] === '+' && check[2] !== 'linearizable_read') return [];
  const isHealthy = health?.[1] === 'true' || check?.[1] === '+';
  const reason = health?.[2] ?? check?.[3] ?? '';
  const alarm = /^(?:ALARM|alarm activated:) (NOSPACE|CORRUPT)/.exec(reason)?.[1];
  return [alarm ? toAlarms(`alarm:${alarm}`) : toHealthRecord(endpoint, isHealthy, '', reason)];
}

const toAlarms = (text: string): SavedRecord => ({ kind: 'alarms', alarms: parseAlarms(text) });

const unhealthy = new RegExp(
  `(${endpointSource}|(?<=member )[\\da-f]{12,16}) is unhealthy\\b:? ?(?:failed to [\\w ]{1,40}: )?([^"\`|\\\\]{0,300})`,
  'g',
);
const alarmText = /(?:\bmemberID: ?(\S{1,30})\s{1,99})?\balarm: ?(NOSPACE|CORRUPT)\b/g;

/** The other ways in which etcd reports an alarm. */
const alarmMessages = [
  [/database space exceeded|(?:Active Alarm\(s\):[ A-Z]{0,20}|\bALARM) NOSPACE/, 'NOSPACE'],
  [/etcdserver: corrupt cluster|(?:Active Alarm\(s\):[ A-Z]{0,20}|\bALARM|alarm activated:) CORRUPT/, 'CORRUPT'],
] as const;

/** Finds the messages that decide a verdict by themselves. The caller knows that the text is output. */
export function findDecisiveMessages(text: string, endpoint = ''): readonly SavedRecord[] {
  const records: SavedRecord[] = [];
  for (const [, id = '', name] of text.matchAll(alarmText))
    if (records.length < 50) records.push(toAlarms(`${/^\d+$/.test(id) ? `memberID:${id}` : ''} alarm:${name}`));
  for (const [regex, name] of alarmMessages) if (regex.test(text)) records.push(toAlarms(`alarm:${name}`));
  if (text.includes(' is unhealthy'))
    for (const [, address = '', error = ''] of text.slice(0, 4000).matchAll(unhealthy))
      records.push(toHealthRecord(address, false, '', error));
  const failure = /etcdserver: no leader|RAFT NO LEADER/.exec(text)?.[0];
  const isFalse = /"health\\?": ?\\?"false/.test(text) && records.length === 0;
  if ((failure !== undefined || isFalse) && !records.some(({ kind }) => kind === 'health'))
    records.push(toHealthRecord(endpoint, false, '', failure ?? ''));
  return records;
}

/** Commands, operators and YAML keys that take a message as their argument. */
const code =
  /\b(?:[ezf]?grep|rg|awk|sed|echo|printf|jq|[cC]ontains|match|search|assert\w*|expect\w*)\b[ (]|[=!]=|[=~|]~|\|=|^\w+=|^(?:\/\/|case |\*)|\*\)|^(?:- )?(?!(?:errors?|stdout|stderr|output|reason):)[a-z_]+:\s(?!mvcc: |no leader|corrupt cl)/;

/** Words of instructions, and of problems that are over. */
const hypothetical =
  /\b(?:if|unless|whenever|in case|should|would|could|might|may|will|means?|indicates?|such as|for example|e\.g|no longer|never|without|used to|avoid|prevent|(?:not|n't) (?:see|show|get|have|report)\w*|no (?:\W?alarm|more))\b|^when\b|\byou\b/i;

const report =
  /\b(?:i|we|our|my|got|get(?:s|ting)?|see(?:ing)?|saw|show(?:s|ed|ing)|says?|return(?:s|ed)|print(?:s|ed)|fail(?:s|ed|ing)|still|now)\b/i;

/** What programs print around a message, or nothing but the message. */
const frame =
  /memberID:|\b(?:Error|error|ERROR|err)\b.{0,9}[:=]|desc = |: etcdserver: |[|\u2502]|[\da-f] is unhealthy|^\W{0,3}(?:[\w.-]{0,60}\d[\w.-]{0,60}: )?(?:etcdserver: |mvcc: |alarm:|Active Alarm|RAFT NO|database space|"health)[^.]{0,40}$|\{\\?"health/;

/** Finds such messages in a line that can be anything: damaged output, a description, a manual or a script. */
export function findReportedMessages(line: string, endpoint: string): readonly SavedRecord[] {
  const records = findDecisiveMessages(line, endpoint);
  if (records.length === 0) return records;
  const head = line.slice(0, 4000);
  // A condition in another sentence does not apply to the message.
  const clause =
    head.split(/(?<=[a-z`)][.?!]) (?=[A-Z])/).find((part) => findDecisiveMessages(part).length > 0) ?? head;
  if (code.test(head) || hypothetical.test(clause)) return [];
  return frame.test(clause) || report.test(clause) ? records : [];
}

/** Finds such messages in the error fields of damaged or unknown JSON, unless it is a log record or a rule. */
export function findJsonMessages(json: string, endpoint: string): readonly SavedRecord[] {
  if (/"(?:@?timestamp|time|ts|at|level|msg|expr|apiVersion)" ?:/.test(json)) return [];
  const values = json.match(
    /"(?:errors?|reason|std(?:out|err)(?:_lines)?)" ?:\s{0,9}(?:\[[^\]]{0,4000}|"(?:[^"\\]|\\.){0,4000})/g,
  );
  return findDecisiveMessages(values?.slice(0, 50).join('\n').replaceAll('\\n', '\n') ?? '', endpoint);
}

/** etcdctl reports most connection errors as a timeout, and logs the reason separately. */
export function parseClientWarning(line: string): readonly SavedRecord[] {
  const start = line.indexOf('retrying of unary invoker failed');
  const warning = start < 0 ? '' : line.slice(start, start + 1500);
  const error = (/transport: ([^"\\]{1,300})/.exec(warning) ??
    /(?:connection|balancer) error: (?:desc = \\?")?(?!.*(?:connection error: |desc = ))([^"\\]{1,300})/.exec(
      warning,
    ))?.[1];
  return error === undefined ? [] : [{ kind: 'client-error', error }];
}
