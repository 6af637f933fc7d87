import { parseAlarms } from '../../../model/sample/alarms.ts';
import { knownAlarms } from '../../../model/sample/field-values.ts';
import { createNesting, findJsonToken } from '../../../system/input/lines/json-nesting.ts';
import { getNested, isRecord, tryParseJson } from '../../../util/json.ts';
import { shorten, shortenAll } from '../../../util/shorten.ts';
import { createRowGap, parseRowCells } from './parse-cells.ts';
import { type SavedRecord, toHealthRecord } from './records.ts';

type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Parses the JSON of etcdctl or of etcd's HTTP gateway. A damaged array gives its intact elements and a gap. Returns
 * undefined if no part is such a response.
 */
export function parseEtcdctlJson(json: string, place: string): readonly SavedRecord[] | undefined {
  if (!/"(?:[Ee]ndpoint|members|alarms|header)"/.test(json)) return undefined;
  const { elements, isWhole } = splitElements(json);
  const parsed = elements.map((element) => parseElement(element, place));
  if (parsed.every((records) => records === undefined)) return undefined;
  const records = parsed.flatMap((found) => found ?? []);
  return isWhole && !parsed.includes(undefined) ? records : [...records, createRowGap(place)];
}

const maxElements = 1000;

function splitElements(json: string): { elements: string[]; isWhole: boolean } {
  if (!json.startsWith('[')) return { elements: [json], isWhole: true };
  const elements: string[] = [];
  const nesting = createNesting();
  let start = 1;
  for (let at = findJsonToken(json, 0, nesting); at > -1; at = findJsonToken(json, at + 1, nesting)) {
    if (nesting.depth !== 1 || elements.length === maxElements) continue;
    if (json[at] === '}') elements.push(json.slice(start, at + 1));
    start = at + 1;
  }
  return { elements, isWhole: nesting.depth === 0 && elements.length < maxElements };
}

function parseElement(json: string, place: string): readonly SavedRecord[] | undefined {
  // Ids have 64 bits, which a JavaScript number would round. A masked id is not valid JSON.
  const exact = json.replace(
    /("(?:ID|memberID|member_id|cluster_id|leader)" ?:\s{0,9})([^\s",{}[\]]{1,40})(?=\s{0,99}[,}])/g,
    (_, key: string, id: string) => `${key}"${/^\d{1,20}$/.test(id) ? `0x${BigInt(id).toString(16)}` : '?'}"`,
  );
  const value = tryParseJson(exact);
  return isRecord(value) ? parseResponse(value, place) : undefined;
}

function parseResponse(value: JsonObject, place: string): readonly SavedRecord[] | undefined {
  const { Endpoint, Status, HashKV, endpoint, health, took, error, header, members, alarms } = value;
  if (isRecord(Status)) return parseStatus(toText(Endpoint), Status, place);
  if (isRecord(HashKV)) return parseHash(toText(Endpoint), HashKV, place);
  if (typeof health === 'boolean' && endpoint !== undefined)
    return [toHealthRecord(toText(endpoint), { isHealthy: health, took: toText(took), error: toText(error) })];
  if (isRecord(header) && value.raftIndex !== undefined) return parseStatus('', value, place);
  if (Array.isArray(members) && members.length <= maxElements && members.every((member) => hasKey(member, 'ID')))
    return [...members.flatMap((member) => parseMember(member, isDecimal(header), place)), ...parseCluster(header)];
  if (Array.isArray(alarms) && alarms.every((alarm) => hasKey(alarm, 'alarm') || hasKey(alarm, 'memberID')))
    return [{ kind: 'alarms', alarms: alarms.slice(0, maxElements).flatMap(parseAlarm) }];
  return undefined;
}

const hasKey = (value: unknown, key: string): value is JsonObject => isRecord(value) && value[key] !== undefined;

/** The gateway quotes all 64-bit numbers. etcdctl quotes only the ids of --hex. */
const isDecimal = (header: unknown): boolean => typeof getNested(header, 'raft_term') === 'string';

/** etcdctl omits a field that is 0, false or empty. That is so only if the fields that it always prints are there. */
function parseStatus(endpoint: string, fields: JsonObject, place: string): readonly SavedRecord[] {
  const { header, errors, leader } = fields;
  const isWhole = [header, fields.version, fields.dbSize, fields.raftIndex].every((field) => field !== undefined);
  const omitted = (value: string) => (isWhole ? value : undefined);
  const cells = {
    endpoint,
    id: toId(getNested(header, 'member_id'), { isDecimalId: isDecimal(header) }),
    version: toText(fields.version),
    leader: leader === undefined ? omitted('0') : toId(leader, { isDecimalId: isDecimal(header) }),
    term: toCell(fields.raftTerm) ?? omitted('0'),
    raftIndex: toCell(fields.raftIndex),
    appliedIndex: toCell(fields.raftAppliedIndex) ?? omitted(toCell(fields.raftIndex) ?? ''),
    revision: toCell(getNested(header, 'revision')),
    dbSize: toCell(fields.dbSize),
    inUse: toCell(fields.dbSizeInUse),
    quota: toCell(fields.dbSizeQuota),
    downgradeTo: toText(getNested(fields.downgradeInfo, 'targetVersion')),
    learner: toCell(fields.isLearner) ?? omitted('false'),
    errors: Array.isArray(errors) ? toTexts(errors).join(', ') : omitted(''),
  };
  return [...parseRowCells('status', cells, { place, isExact: true }), ...parseCluster(header)];
}

function parseHash(endpoint: string, fields: JsonObject, place: string): readonly SavedRecord[] {
  const { header } = fields;
  const cells = {
    endpoint,
    id: toId(getNested(header, 'member_id')),
    hash: toCell(fields.hash),
    revision: toCell(fields.hash_revision ?? getNested(header, 'revision')),
    compactRevision: toCell(fields.compact_revision),
  };
  return [...parseRowCells('hash', cells, { place }), ...parseCluster(header)];
}

function parseMember(member: JsonObject, isDecimalId: boolean, place: string): readonly SavedRecord[] {
  // etcdctl 3.5 misspells the key with --hex.
  const { ID, name, peerURLs, clientURLS, clientURLs = clientURLS, isLearner } = member;
  const urls = { peerUrls: toTexts(peerURLs).join(), clientUrls: toTexts(clientURLs).join() };
  const cells = { id: toId(ID, { isDecimalId }), name: toText(name), ...urls, learner: String(isLearner === true) };
  return parseRowCells('member', cells, { place });
}

function parseAlarm({ memberID, alarm = 0 }: JsonObject) {
  const name = typeof alarm === 'number' ? (['NONE', ...knownAlarms][alarm] ?? alarm) : toText(alarm);
  return parseAlarms(`memberID:${BigInt(`0x${toId(memberID, { isDecimalId: true }) ?? 0}`)} alarm:${name}`);
}

function parseCluster(header: unknown): readonly SavedRecord[] {
  const clusterId = toId(getNested(header, 'cluster_id'), { isDecimalId: isDecimal(header) });
  return clusterId === undefined ? [] : [{ kind: 'cluster', clusterId }];
}

/** Returns undefined for a masked id. */
function toId(value: unknown, { isDecimalId = false } = {}): string | undefined {
  const digits = toText(value);
  if (isDecimalId && /^\d{1,20}$/.test(digits)) return BigInt(digits).toString(16);
  return /^(?:0x)?0*([\da-f]{1,16})$/.exec(digits)?.[1];
}

const toCell = (value: unknown): string | undefined =>
  value === undefined || typeof value === 'object' ? undefined : shorten(String(value));
const toText = (value: unknown): string => (typeof value === 'string' ? shorten(value) : '');
const toTexts = (value: unknown): readonly string[] => (Array.isArray(value) ? shortenAll(value.map(toText)) : []);
