import { endpointSource } from '../../../logs/parse/line-kinds.ts';
import { isAboutEtcd } from '../../../logs/patterns/about-etcd.ts';
import { alarmMessages, etcdErrors } from '../../../model/core/etcd-errors.ts';
import { parseAlarms } from '../../../model/sample/alarms.ts';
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
  return [alarm ? toAlarms(`alarm:${alarm}`) : toHealthRecord(endpoint, { isHealthy, error: reason })];
}

const toAlarms = (text: string): SavedRecord => ({ kind: 'alarms', alarms: parseAlarms(text) });

const unhealthy = new RegExp(
  `(${endpointSource}|(?<=member )[\\da-f]{12,16}) is unhealthy\\b:? ?(?:failed to [\\w ]{1,40}: )?([^"\`|\\\\]{0,300})`,
  'g',
);
const alarmRow = /(?:\bmemberID: ?(\S{1,30})\s{1,99}|^)alarm: ?(NOSPACE|CORRUPT)\b/g;

/** Finds the rows of `alarm list`, `endpoint health` and `/health` in a line that can have anything around them. */
export function findEmbeddedRows(text: string, endpoint = ''): SavedRecord[] {
  const records: SavedRecord[] = [];
  for (const [, id = '', name] of text.matchAll(alarmRow))
    if (records.length < 50) records.push(toAlarms(`${/^\d+$/.test(id) ? `memberID:${id}` : ''} alarm:${name}`));
  if (text.includes(' is unhealthy') && isAboutEtcd(text))
    for (const [, address = '', error = ''] of text.slice(0, 4000).matchAll(unhealthy))
      records.push(toHealthRecord(address, { isHealthy: false, error }));
  return /"health\\?": ?\\?"false/.test(text) ? [...records, toHealthRecord(endpoint, { isHealthy: false })] : records;
}

/** Also finds etcd's errors, in text that is known to be output. In any other text, the log reader quotes them. */
export function findDecisiveMessages(text: string, endpoint = ''): readonly SavedRecord[] {
  const records = findEmbeddedRows(text, endpoint);
  for (const [name, regex] of Object.entries(alarmMessages))
    if (regex.test(text) || text.includes(`alarm:${name}`)) records.push(toAlarms(`alarm:${name}`));
  const [failure] = etcdErrors.noLeader.exec(text) ?? [];
  if (failure === undefined || records.some(({ kind }) => kind === 'health')) return records;
  return [...records, toHealthRecord(endpoint, { isHealthy: false, error: failure })];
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
