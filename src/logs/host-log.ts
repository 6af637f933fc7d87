import { dirname } from 'node:path';
import { hourMs } from '../util/time.ts';
import { exitKinds } from './exits.ts';
import { formatExitLine } from './format-line.ts';
import { type LineStats, mergeLineStats, toLineStats } from './line-stats.ts';
import type { MemberLogSummary } from './member-tally.ts';
import type { LogMember, LogWriter } from './members.ts';
import type { HostLine, LogLine } from './parse/log-entry.ts';
import { kernelMemoryPattern, kernelPatterns, otherKernelKind, supervisorKind } from './patterns/host.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import type { LogReadResult } from './read.ts';

/** `origin` is a host or a file, and `order` is the position in reading order. */
type LinePlace = { readonly origin: string; readonly log: string; readonly order: number };
type HostRow = LinePlace &
  Pick<HostLine, 'report' | 'pod' | 'isZoneAssumed'> & { readonly kind: LogKind; readonly stats: LineStats };
type Member = MemberLogSummary & Pick<LogMember, 'writers'>;

type HostEvidence = {
  readonly kinds: readonly (readonly [LogKind, LineStats])[];
  readonly logs: readonly string[];
  /** The failures that etcd outlived, or that are another etcd's. */
  readonly ignored: readonly LogLine[];
  /** Set for a line whose meaning, disk or time is uncertain. It rules out OK without raising a warning. */
  readonly doubt: string | undefined;
};

type HostLog = {
  readonly addLine: (line: HostLine, place: LinePlace) => void;
  readonly finish: (members: readonly Member[], read: LogReadResult) => HostEvidence;
};

/** Names are untrusted input. Further hosts and pods share a row, which is compared with every member. */
const maxRows = 1000;

/** Counts what the kernel and the supervisors report, unless etcd's own log shows that it ran afterwards. */
export function createHostLog(): HostLog {
  const rows = new Map<string, HostRow>();
  return {
    addLine(line, place) {
      const { report, at, isZoneAssumed, isUpdate } = line;
      const kind = classifyHostLine(line);
      const [origin, pod] = rows.size < maxRows ? [place.origin, line.pod] : [''];
      const key = `${origin} ${pod} ${report} ${kind.title} ${at === undefined}`;
      const stats = mergeLineStats(rows.get(key)?.stats, { ...toLineStats(line), count: isUpdate ? 0 : 1 });
      rows.set(key, { ...place, origin, pod, report, isZoneAssumed, kind, stats });
    },
    finish(members, read) {
      const all = [...rows.values()];
      // One report of the kernel has many lines that name the process.
      const isDetail = ({ kind, origin, stats }: HostRow) =>
        kind === otherKernelKind &&
        all.some((row) => row.report === 'kernel' && row.kind !== kind && row.origin === origin && isNear(row, stats));
      const {
        counted = [],
        ignored = [],
        doubtful = [],
      } = Object.groupBy(all, (row) =>
        isDetail(row) ? 'dropped' : weighRow(row, findMembers(row, members, read), read),
      );
      return {
        kinds: counted.map(({ kind, stats }) => [kind, stats]),
        logs: [...counted, ...doubtful].map(({ log }) => log),
        ignored: ignored.map(({ stats }) => stats.example),
        doubt: counted.length === 0 ? doubtful.map(describeDoubt)[0] : undefined,
      };
    },
  };
}

function describeDoubt({ report, stats }: HostRow): string {
  if (report === 'mention')
    return `${stats.example.program} mentions etcd after its last log line (${formatExitLine(stats.example)})`;
  const problem =
    report === 'disk'
      ? "an error on a disk that could be etcd's"
      : "a failure without a time zone, possibly after etcd's last line";
  return `the kernel reports ${problem} (${formatExitLine(stats.example)})`;
}

function classifyHostLine({ report, message }: HostLine): LogKind {
  if (report !== 'kernel' && report !== 'disk') return supervisorKind;
  return kernelPatterns.find(({ regex }) => regex.test(message)) ?? otherKernelKind;
}

/** The lines about one failure, including etcd's last ones, are logged within this time. */
const sameFailureMs = 5000;

const isNear = ({ stats }: HostRow, { last = 0 }: LineStats): boolean =>
  Math.abs((stats.last ?? 0) - last) <= sameFailureMs;

/** The members that a row can be about. There are none if their logs are known to be from other hosts or pods. */
function findMembers(row: HostRow, members: readonly Member[], { fileOrigins }: LogReadResult): readonly Member[] {
  const select = (test: (writer: LogWriter) => boolean) => members.filter(({ writers }) => writers.some(test));
  const selectByName = (wanted: string) =>
    select(({ origin, name = '' }) => [origin, name].some((text) => hasName(text, wanted)));
  const inPod = row.pod === undefined ? [] : selectByName(row.pod.replace(/.*\//, ''));
  if (inPod.length > 0) return inPod;
  // A log that names no member, host or pod probably belongs to the status that came with it.
  const isAnonymous = ({ origin, name }: LogWriter) => !name && fileOrigins.has(origin) && !/etcd-[^/]*$/.test(origin);
  if (isTenant(row)) return row.stats.example.quotedIn === undefined ? [] : select(isAnonymous);
  const isFile = fileOrigins.has(row.origin);
  const candidates = [
    selectByName(isFile ? row.origin : row.origin.replace(/\.\D.*/, '')),
    select(({ origin }) => origin.startsWith(`${dirname(row.log)}/`)),
    // The name of a file, pod or container need not reveal its host.
    select(({ origin }) => isFile || fileOrigins.has(origin) || origin.includes('etcd')),
  ];
  return candidates.find(({ length }) => length > 0) ?? [];
}

const delimit = (text: string): string => `-${text.replace(/[\W_]/g, '-')}-`;
const hasName = (text: string, name: string): boolean => delimit(text).includes(delimit(name));

/** Applications run their own etcd on the same nodes. */
const isTenant = ({ pod }: HostRow): boolean =>
  pod !== undefined && !/^(?:kube-system|openshift-etcd)?\/etcd/.test(pod);

const maxZoneLagMs = 12 * hourMs;

type Weight = 'counted' | 'doubtful' | 'ignored' | 'dropped';

function weighRow(row: HostRow, members: readonly Member[], { lines, fileOrigins }: LogReadResult): Weight {
  const { report, stats } = row;
  const silent = members.filter((member) => !hasOutlived(member, row));
  const hasSilentLog = lines > 0 && silent.length > 0;
  if (report === 'disk') return hasSilentLog ? 'doubtful' : 'dropped';
  if (silent.length > 0 && silent.every((member) => repeatsExit(row, member))) return 'dropped';
  if (report === 'mention') return hasSilentLog ? 'doubtful' : 'dropped';
  if (report === 'stop' && stats.example.quotedIn === undefined) return hasSilentLog ? 'counted' : 'dropped';
  if (members.length === 0) return lines > 0 && isTenant(row) ? 'ignored' : 'counted';
  if (silent.length > 0) return 'counted';
  // A container logs in UTC, and the kernel in local time.
  const couldBeSilent = ({ lastAt, writers }: Member) =>
    lastAt < (stats.last ?? 0) + maxZoneLagMs && writers.every(({ origin }) => fileOrigins.has(origin));
  return row.isZoneAssumed && members.some(couldBeSilent) ? 'doubtful' : 'ignored';
}

/** kubeadm's value. */
const probeTimeoutMs = 15_000;

function hasOutlived({ lastAt, servingAt, lastStart }: Member, { stats: { last, example }, order }: HostRow): boolean {
  const isStartBelow = (lastStart?.order ?? 0) > order && lastStart?.at === last && example.quotedIn === undefined;
  if (isStartBelow || last === undefined) return isStartBelow;
  // The result of a probe arrives after its timeout, when etcd can already be serving.
  if (/probeType="(?:Startup|Readiness)/.test(example.message) && last < servingAt + probeTimeoutMs) return true;
  return lastAt > last + sameFailureMs || Math.max(servingAt, lastStart?.at ?? 0) > last;
}

/** The row of the exit already has its reason. */
function repeatsExit({ kind, report }: HostRow, { finalExit }: Member): boolean {
  if (finalExit === undefined) return false;
  if (report === 'kernel') return kind === kernelMemoryPattern && finalExit.kind === exitKinds.outOfMemory;
  return report !== 'failure' || finalExit.kind !== exitKinds.stopped;
}
