import { knownAlarms, parseAlarms } from '../../model/sample/alarms.ts';
import { shorten } from '../../text/shorten.ts';
import { getNested, isRecord, tryParseJson } from '../../util/json.ts';
import { type SavedRecord, toHealthRecord } from './records.ts';

/** Parses the JSON of etcdctl or of etcd's HTTP gateway. Returns undefined if any part of it is something else. */
export function parseEtcdctlJson(json: string): readonly SavedRecord[] | undefined {
  // Ids have 64 bits, which a JavaScript number would round.
  const exact = json.replace(
    /("(?:ID|memberID|member_id|cluster_id|leader)":\s*)(\d{1,20})(?=\s*[,}])/g,
    (_, key: string, digits: string) => `${key}"0x${BigInt(digits).toString(16)}"`,
  );
  try {
    return [tryParseJson(exact)].flat().flatMap(parseResponse);
  } catch {
    return undefined;
  }
}

function parseResponse(value: unknown): readonly SavedRecord[] {
  const { Endpoint, Status, endpoint, health, took, error, header, members, alarms } = toObject(value);
  if (Status !== undefined) return parseStatus(toText(Endpoint), toObject(Status));
  if (typeof health === 'boolean' && endpoint !== undefined)
    return [toHealthRecord(toText(endpoint), health, toText(took), toText(error))];
  // The gateway quotes all 64-bit numbers. etcdctl quotes only the ids of --hex.
  const isDecimal = typeof getNested(header, 'raft_term') === 'string';
  if (Array.isArray(members))
    return [...members.map((member) => parseMember(member, isDecimal)), ...parseCluster(header, isDecimal)];
  if (Array.isArray(alarms)) return [{ kind: 'alarms', alarms: alarms.flatMap(parseAlarm) }];
  throw new TypeError('not an etcd response');
}

function parseStatus(endpoint: string, fields: Readonly<Record<string, unknown>>): readonly SavedRecord[] {
  const header = toObject(fields.header);
  const quota = Number(toInteger(fields.dbSizeQuota));
  const leaderId = toId(fields.leader ?? '0');
  const status = {
    version: toText(fields.version),
    leaderId: leaderId === '0' ? undefined : leaderId,
    term: toInteger(fields.raftTerm),
    raftIndex: toInteger(fields.raftIndex),
    appliedIndex: toInteger(fields.raftAppliedIndex ?? fields.raftIndex),
    revision: toInteger(header.revision),
    dbSizeBytes: Number(toInteger(fields.dbSize)),
    dbInUseBytes: Number(toInteger(fields.dbSizeInUse)),
    quotaBytes: Math.max(0, quota),
    hasNoQuota: quota < 0,
    downgradeTo: toText(getNested(fields.downgradeInfo, 'targetVersion')) || undefined,
    learner: fields.isLearner === true,
    errors: toTexts(fields.errors),
    rttSeconds: 0,
  };
  return [{ kind: 'status', id: toId(header.member_id), endpoint, status, isExact: true }, ...parseCluster(header)];
}

function parseMember(value: unknown, isDecimal: boolean): SavedRecord {
  // etcdctl 3.5 misspells the key with --hex.
  const { ID, name, peerURLs, clientURLS, clientURLs = clientURLS, isLearner } = toObject(value);
  const urls = { peerUrls: toTexts(peerURLs), clientUrls: toTexts(clientURLs) };
  return { kind: 'member', id: toId(ID, isDecimal), name: toText(name), ...urls, learner: isLearner === true };
}

function parseAlarm(value: unknown) {
  const { memberID = '0', alarm = 0 } = toObject(value);
  const name = typeof alarm === 'number' ? (['NONE', ...knownAlarms][alarm] ?? alarm) : toText(alarm);
  return parseAlarms(`memberID:${BigInt(`0x${toId(memberID, true)}`)} alarm:${name}`);
}

function parseCluster(header: unknown, isDecimal = false): readonly SavedRecord[] {
  const id = getNested(header, 'cluster_id');
  return id === undefined ? [] : [{ kind: 'cluster', clusterId: toId(id, isDecimal) }];
}

function toId(value: unknown, isDecimal = false): string {
  const digits = toText(value);
  return BigInt(digits.startsWith('0x') || (isDecimal && /^\d+$/.test(digits)) ? digits : `0x${digits}`).toString(16);
}

function toObject(value: unknown): Readonly<Record<string, unknown>> {
  if (!isRecord(value)) throw new TypeError('not an object');
  return value;
}

/** etcdctl omits fields that are 0. */
const toInteger = (value: unknown): bigint => BigInt(Number(value ?? 0));
const toText = (value: unknown): string => (typeof value === 'string' ? shorten(value) : '');
const toTexts = (value: unknown): readonly string[] => (Array.isArray(value) ? value.map(toText) : []);
