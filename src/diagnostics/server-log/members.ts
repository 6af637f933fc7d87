import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { LogLine } from './line.ts';
import { copyOf } from './parse/around.ts';

/** Those lines of one pod, host or file that are of one member. It learns its name and id from them. */
export type Writer = {
  readonly origin: string;
  name?: string | undefined;
  id?: string | undefined;
  clusterId?: string | undefined;
  /** Whether etcd wrote any of them, and not only systemd or the kernel. */
  hasLines?: boolean | undefined;
};

/** A member whose lines a log has. */
export type LogMember = {
  /** Its own name, or where its lines come from. */
  readonly label: string;
  readonly id: string | undefined;
  readonly clusterId: string | undefined;
  readonly writers: readonly Writer[];
};

/** Names come from outside, so their number is bounded. */
const mostWriters = 200;
/** Files that were joined go from member to member a few times; lines that were merged do so all the time. */
const mostReturns = 20;

/** Tells the members in a log apart: by where a line comes from, and there by the name and the id that etcd last wrote. */
export function createMembers() {
  const writers: Writer[] = [];
  const current = new Map<string, Writer>();
  const returns = new Map<string, number>();
  const create = (origin: string): Writer => {
    const writer = { origin };
    if (writers.length < mostWriters) writers.push(writer);
    return writers.at(-1) ?? writer;
  };
  const withKey = (writer: Writer, key: 'name' | 'id', value: string | undefined): Writer => {
    if (!value || value === '0' || writer[key] === value) return writer;
    const { origin } = writer;
    const known = writers.find((one) => one.origin === origin && one[key] === value);
    if (known !== undefined && writer[key] !== undefined) returns.set(origin, (returns.get(origin) ?? 0) + 1);
    // A start under a name may be that of another member than the one whose id stood before.
    const isFree = writer[key] === undefined && (key === 'id' || writer.id === undefined);
    const next = isFree ? writer : (known ?? create(origin));
    next[key] = copyOf(value);
    current.set(origin, next);
    return next;
  };
  return {
    /** Who wrote a line of etcd, or whom a line of another program is about. */
    writerOf(from: string, line?: LogLine): Writer {
      const origin = current.size < mostWriters || current.has(from) ? from : 'others';
      const before = getOrCreate(current, origin, () => create(origin));
      if (line === undefined) return before;
      const { fields, message } = line;
      const [, id, clusterId] = namesOwner.exec(message) ?? [];
      const name = message === 'starting an etcd server' ? fields.name : undefined;
      const refused = line.level === 'fatal' ? bootstrapped.exec(fields.error ?? message)?.[1] : undefined;
      const writer = withKey(withKey(before, 'name', name), 'id', readMemberId(line) ?? id ?? refused);
      writer.clusterId = fields['cluster-id'] ?? clusterId ?? writer.clusterId;
      writer.hasLines = true;
      return writer;
    },
    members: (): readonly LogMember[] => membersOf(writers),
    /** Whether lines of several members stand between each other without anything that tells whose each one is. */
    isMixed: (): boolean => [...returns.values()].some((count) => count > mostReturns),
  };
}

/** A few messages log the ID as a decimal number, which JSON parsing rounds. */
function readMemberId({ fields }: LogLine): string | undefined {
  const id = fields['local-member-id'];
  return id !== undefined && /^\d{17,}$/.test(id) ? undefined : id;
}

const namesOwner = /^etcdserver: (?:re)?starting member ([0-9a-f]+) in cluster ([0-9a-f]+)/;
const bootstrapped = /member ([0-9a-f]{1,16}) has already been bootstrapped/;

/** One member for all of a host, and for the writers that are the same one. */
export function memberOf(writers: readonly Writer[]): LogMember {
  const [name, id, clusterId] = (['name', 'id', 'clusterId'] as const).map(
    (key) => writers.findLast((one) => one[key] !== undefined)?.[key],
  );
  return { label: (name === 'default' ? undefined : name) ?? writers[0]?.origin ?? '', id, clusterId, writers };
}

function membersOf(writers: readonly Writer[]): readonly LogMember[] {
  const ofEtcd = writers.filter(({ hasLines }) => hasLines);
  let groups: Writer[][] = [];
  for (const writer of ofEtcd) {
    const isSame = (other: Writer) =>
      (writer.id !== undefined && writer.id === other.id) ||
      (writer.name !== undefined && writer.name === other.name && (writer.name !== 'default' || isNear(other)));
    const isNear = (other: Writer) => other.origin === writer.origin;
    const same = groups.filter((group) => group.some(isSame));
    groups = [...groups.filter((group) => !same.includes(group)), [...same.flat(), writer]];
  }
  // A start that failed has a name and no id yet; the lines before it may have an id and no name.
  for (const group of groups.filter((one) => one.every(({ id }) => id === undefined))) {
    const near = groups.filter((one) => one !== group && one.some(({ origin }) => origin === group[0]?.origin));
    const [only] = near;
    if (near.length === 1 && only?.every(({ name }) => name === undefined)) only.push(...group.splice(0));
  }
  groups = groups.filter((group) => group.length > 0);
  // systemd and the kernel name the host, which the name of a pod or member mostly ends with.
  const [only] = groups.length === 1 ? groups : [];
  for (const writer of writers.filter(({ hasLines }) => !hasLines)) {
    const isThere = ({ origin, name = '' }: Writer) => origin.endsWith(writer.origin) || name.endsWith(writer.origin);
    const group = only ?? groups.find((one) => one.some(isThere));
    if (group === undefined) groups.push([writer]);
    else group.push(writer);
  }
  const members = withShortPaths(groups.map(memberOf));
  const isShared = (label: string) => members.filter((one) => one.label === label).length > 1;
  return members.map((one) => (isShared(one.label) ? { ...one, label: one.id ?? one.label } : one));
}

/** Of those that are called by their files, without the directories and the name that all of them have. */
function withShortPaths(members: readonly LogMember[]): readonly LogMember[] {
  const paths = members.map(({ label }) => label.split('/')).filter((parts) => parts.length > 1);
  const isCommon = (part: string) => paths.length > 0 && paths.every((parts) => parts.includes(part));
  return members.map((one) => {
    const parts = one.label.split('/');
    return { ...one, label: parts.filter((part) => !isCommon(part)).join('/') || (parts.at(-1) ?? '') };
  });
}

/** What the files of one log have in common: without the number or date of a rotation, and for kubelet's `0.log` the pod. */
export function originOfFile(name: string): string {
  const pod = /(?:^|\/)[^/_]+_([^/_]+)_[^/_]+\/[^/]+\/\d+\.log[^/]*$/.exec(name.slice(-500))?.[1];
  return (
    pod ??
    name.replace(/(?:[.-]\d{8}[\d-]{0,9}|\.\d{1,3})?(?:\.(?:gz|zst|xz|bz2|lz4))?$/, '').replace(/\/\d+\.log$/, '')
  );
}
