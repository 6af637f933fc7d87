import { incrementCount } from '../util/collections.ts';
import { copyString } from './parse/line-meta.ts';
import type { LogLine } from './parse/log-entry.ts';

/** One member's lines from one pod, host or file. The name and IDs are learned from those lines. */
export type LogWriter = {
  readonly origin: string;
  name?: string | undefined;
  id?: string | undefined;
  /** The latest cluster ID, and when it was logged. */
  clusterId?: string | undefined;
  clusterAt?: number | undefined;
  /** False if only systemd or the kernel wrote lines. */
  hasLines?: boolean | undefined;
};

export type LogMember = {
  /** The member's name, or else the origin of its lines. */
  readonly label: string;
  readonly id: string | undefined;
  readonly clusterId: string | undefined;
  readonly writers: readonly LogWriter[];
};

/** Names are untrusted input, so the number of writers is capped. */
const maxWriters = 200;
const limitNote = `Only ${maxWriters} pods, hosts or files are tracked separately, so some lines can be attributed to the wrong member. Pass fewer logs.`;
/** Concatenated logs switch back to a member only a few times. Interleaved logs do so constantly. */
const maxSwitches = 20;

/** Attributes lines to members, first by origin and then by the name and ID that etcd last logged. */
export function createMemberTracker() {
  const writers: LogWriter[] = [];
  const current = new Map<string, LogWriter>();
  const switches = new Map<string, number>();
  let isOverLimit = false;
  const create = (origin: string): LogWriter => {
    const writer = { origin };
    if (writers.length < maxWriters) writers.push(writer);
    else isOverLimit = true;
    return writers.at(-1) ?? writer;
  };
  const identify = (writer: LogWriter, key: 'name' | 'id', value: string | undefined): LogWriter => {
    if (!value || value === '0' || writer[key] === value) return writer;
    const { origin } = writer;
    const existing = writers.find((other) => other.origin === origin && other[key] === value);
    if (existing !== undefined && writer[key] !== undefined) incrementCount(switches, origin);
    // A start with a name can belong to a different member than the ID logged before it.
    const isUnassigned = writer[key] === undefined && (key === 'id' || writer.id === undefined);
    const next = isUnassigned ? writer : (existing ?? create(origin));
    next[key] = copyString(value);
    current.set(origin, next);
    return next;
  };
  return {
    /** Returns the writer of an etcd line. Without `line`, returns the origin's current writer. */
    getWriter(from: string, line?: LogLine): LogWriter {
      const origin = current.size < maxWriters || current.has(from) ? from : 'others';
      const previous = current.getOrInsertComputed(origin, () => create(origin));
      if (line === undefined) return previous;
      const { fields, message } = line;
      const start = message.startsWith('etcdserver: ') ? legacyStart.exec(message) : null;
      const name = message === 'starting an etcd server' ? fields.name : legacyName.exec(message)?.[1];
      const rejectedId = line.level === 'fatal' ? bootstrapped.exec(fields.error ?? message)?.[1] : undefined;
      const writer = identify(identify(previous, 'name', name), 'id', readMemberId(line) ?? start?.[1] ?? rejectedId);
      setCluster(writer, fields['cluster-id'] ?? start?.[2], line.at);
      writer.hasLines = true;
      return writer;
    },
    members: (): readonly LogMember[] => groupWriters(writers),
    listLimitNotes: (): readonly string[] => (isOverLimit ? [limitNote] : []),
    isMixed: (): boolean => [...switches.values()].some((count) => count > maxSwitches),
  };
}

/** A starting member logs 0 until it has read its WAL. */
function setCluster(writer: LogWriter, clusterId: string | undefined, at = 0): void {
  if (clusterId === undefined || clusterId === '0' || at < (writer.clusterAt ?? 0)) return;
  writer.clusterId = clusterId;
  writer.clusterAt = at;
}

/** A few messages log the ID as a decimal number, which JSON parsing rounds. */
export function readMemberId({ fields }: LogLine): string | undefined {
  const id = fields['local-member-id'];
  return id !== undefined && id.length > 16 && /^\d+$/.test(id) ? undefined : id;
}

const legacyStart = /^etcdserver: (?:re)?starting member ([0-9a-f]+) in cluster ([0-9a-f]+)/;
const legacyName = /^(?:embed|etcdserver): name = (\S+)$/;
const bootstrapped = /member ([0-9a-f]{1,16}) has already been bootstrapped/;

/** Merges writers that are known to be the same member. */
export function toLogMember(writers: readonly LogWriter[]): LogMember {
  const [name, id, clusterId] = (['name', 'id', 'clusterId'] as const).map(
    (key) => writers.findLast((writer) => writer[key] !== undefined)?.[key],
  );
  return { label: (name === 'default' ? undefined : name) ?? writers[0]?.origin ?? '', id, clusterId, writers };
}

function groupWriters(writers: readonly LogWriter[]): readonly LogMember[] {
  const etcdWriters = writers.filter(({ hasLines }) => hasLines);
  let groups: LogWriter[][] = [];
  for (const writer of etcdWriters) {
    const isSame = (other: LogWriter) =>
      (writer.id !== undefined && writer.id === other.id) ||
      (writer.name !== undefined && writer.name === other.name && (writer.name !== 'default' || hasSameOrigin(other)));
    const hasSameOrigin = (other: LogWriter) => other.origin === writer.origin;
    const same = groups.filter((group) => group.some(isSame));
    groups = [...groups.filter((group) => !same.includes(group)), [...same.flat(), writer]];
  }
  // A failed start has a name but no ID yet, and the lines before it can have an ID but no name.
  for (const group of groups.filter((other) => other.every(({ id }) => id === undefined))) {
    const sameOrigin = groups.filter(
      (other) => other !== group && other.some(({ origin }) => origin === group[0]?.origin),
    );
    const [only] = sameOrigin;
    if (sameOrigin.length === 1 && only?.every(({ name }) => name === undefined)) only.push(...group.splice(0));
  }
  groups = groups.filter((group) => group.length > 0);
  // systemd and the kernel log the host name, which is usually a suffix of the pod or member name.
  const [only] = groups.length === 1 ? groups : [];
  for (const writer of writers.filter(({ hasLines }) => !hasLines)) {
    const isOnHost = ({ origin, name = '' }: LogWriter) =>
      origin.endsWith(writer.origin) || name.endsWith(writer.origin);
    const group = only ?? groups.find((other) => other.some(isOnHost));
    if (group === undefined) groups.push([writer]);
    else group.push(writer);
  }
  const members = shortenPaths(groups.map(toLogMember));
  const isAmbiguous = (label: string) => members.filter((member) => member.label === label).length > 1;
  return members.map((member) =>
    isAmbiguous(member.label) ? { ...member, label: member.id ?? member.label } : member,
  );
}

/** Removes the path segments that all file-based labels share. */
function shortenPaths(members: readonly LogMember[]): readonly LogMember[] {
  const paths = members.map(({ label }) => label.split('/')).filter((parts) => parts.length > 1);
  const isCommon = (part: string) => paths.length > 0 && paths.every((parts) => parts.includes(part));
  return members.map((member) => {
    const parts = member.label.split('/');
    return { ...member, label: parts.filter((part) => !isCommon(part)).join('/') || (parts.at(-1) ?? '') };
  });
}

/** Maps the rotated files of a log to one origin. For kubelet's `0.log`, that is the pod name. */
export function getFileOrigin(name: string): string {
  const pod = /(?:^|\/)[^/_]+_([^/_]+)_[^/_]+\/[^/]+\/\d+\.log[^/]*$/.exec(name.slice(-500))?.[1];
  if (pod !== undefined) return pod;
  return name.replace(/(?:[.-]\d{8}[\d-]{0,9}|\.\d{1,3})?(?:\.(?:gz|zst|xz|bz2|lz4))?$/, '').replace(/\/\d+\.log$/, '');
}
