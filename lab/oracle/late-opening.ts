import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import type { PastSample } from '../../src/model/sample/past-sample.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { leaderChangeThreshold } from '../../src/model/view/leadership.ts';
import type { TimelineEntry } from '../../src/model/view/timeline-entry.ts';
import { blankView, type ClusterView } from '../../src/model/view/view.ts';
import { labIgnoredReasons } from '../cluster/ignored-reasons.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { formatUtcTime } from '../samples/watch-recording.ts';
import { sleep } from '../wait.ts';
import type { OracleScore } from './judge.ts';
import { type AppliedFault, type FaultKind, readTruth, type Truth, toOpeningFile } from './truth.ts';

const openAfterMs = 60_000;

/** A minute after a fault, opens a new etcdoc beside each member, and records its first samples. */
export async function recordOpenings(
  { members }: LabCluster,
  fault: AppliedFault,
  { program, directory }: { readonly program: string; readonly directory: string },
): Promise<void> {
  await sleep(fault.recoveredAt + openAfterMs - Date.now());
  for (const { name, clientUrl, dataDir } of members) {
    const file = join(directory, toOpeningFile(fault, name));
    await promisify(execFile)(program, [
      'record',
      file,
      '--count',
      '3',
      '--endpoints',
      clientUrl,
      '--data-dir',
      dataDir,
    ]);
  }
}

/** Removes evidence from the facts of a sample, as on a host without Kubernetes, without a log, or without a member. */
const pastVariants: Readonly<Record<string, (past: PastSample) => PastSample>> = {
  'log and WAL': (past) => past,
  'only the log': ({ wal, ...past }) => past,
  'only the WAL': ({ log, ...past }) => past,
  'only start times': () => ({}),
};

type OpeningScore = {
  /** The faults that caused an election, a restart or an outage, once for each member that etcdoc was opened beside. */
  readonly expected: number;
  /** Those whose member or time no entry has. */
  readonly missed: readonly string[];
  /** Statements that no fault supports, and verdicts other than HEALTHY. */
  readonly invented: readonly string[];
};

const toleranceMs = 10_000;
const restarts: readonly FaultKind[] = ['planned-reboot', 'restart', 'kill', 'crash', 'quorum-lost'];

/** Nothing is invented from any evidence, and with all of it, at least 9 of 10 faults are named. */
export async function judgePastRun(directory: string): Promise<OracleScore> {
  const errors: string[] = [];
  let [samples, hasPassed] = [0, true];
  for (const variant of Object.keys(pastVariants)) {
    const { expected, missed, invented } = await judgeOpenings(directory, variant);
    const isFull = variant === 'log and WAL';
    errors.push(...invented.map((text) => `${variant}: invents ${text}`));
    if (isFull) errors.push(...missed.map((text) => `misses ${text}`));
    if (isFull) samples = expected;
    hasPassed &&= invented.length === 0 && (!isFull || missed.length <= expected / 10);
  }
  return { samples, errors, hasPassed };
}

async function judgeOpenings(directory: string, variant: string): Promise<OpeningScore> {
  const truth = readTruth(directory);
  const [missed, invented]: [string[], string[]] = [[], []];
  let expected = 0;
  for (const fault of truth.faults) {
    for (const member of truth.openedOn ?? []) {
      const view = await replayOpening(join(directory, toOpeningFile(fault, member)), variant);
      const entries = (view.timeline ?? []).filter(({ source }) => source !== undefined);
      const context = `${formatUtcTime(fault.startedAt)} ${fault.kind} ${fault.members}, opened on ${member}`;
      invented.push(...listInventions(view, entries, truth).map((text) => `${context}: ${text}`));
      if (!fault.hadElection && !restarts.includes(fault.kind)) continue;
      expected += 1;
      const near = entries.filter(({ at }) => at > fault.startedAt - 60_000);
      if (!entries.some((entry) => namesFault(entry, fault)))
        missed.push(`${context}: ${near.map(({ at, text }) => `${formatUtcTime(at)} ${text}`).join(' | ')}`);
    }
  }
  return { expected, missed, invented };
}

function listInventions(view: ClusterView, entries: readonly TimelineEntry[], truth: Truth): readonly string[] {
  const { badge, headline } = getDiagnosis(view);
  const { changes, coveredSeconds } = view.leader;
  const elections = truth.faults.filter(
    ({ hadElection, startedAt }) => hadElection && startedAt > view.at - coveredSeconds * 1000 && startedAt < view.at,
  );
  // A `top` that had watched these would still report them.
  const isStillDue =
    (/fsync stalled/.test(headline) &&
      truth.faults.some(({ kind, startedAt }) => kind === 'hung-disk' && startedAt < view.at)) ||
    (/leader keeps changing/.test(headline) && elections.length >= leaderChangeThreshold.count);
  return [
    ...(badge.label === 'HEALTHY' || isStillDue ? [] : [`${badge.label} ${headline}`]),
    ...entries.filter((entry) => !isSupported(entry, truth)).map(({ at, text }) => `${formatUtcTime(at)} ${text}`),
    ...(changes < elections.length ? [`${changes} leader changes in ${coveredSeconds} s`] : []),
  ];
}

export async function replayOpening(file: string, variant: string): Promise<ClusterView> {
  // The proxies between the peers really delay etcd's RTT probes.
  const monitor = createMonitor({
    ...screenOptions,
    ignoredReasons: labIgnoredReasons,
    thresholds: { checks: { 'peer-rtt-p99': false } },
  });
  for await (const sample of readSamples(file)) {
    const past = sample.diagnostics?.past && pastVariants[variant]?.(sample.diagnostics.past);
    monitor.push(past ? { ...sample, diagnostics: { ...sample.diagnostics, past } } : sample);
  }
  return monitor.latest ?? blankView;
}

/** Leaves out the source, which names the local member. */
const getStatement = ({ text, source }: TimelineEntry): string => text.replace(` (${source})`, '');

/** The time must be that of the fault. An entry about a start without a duration has the time of that start. */
function namesFault(entry: TimelineEntry, fault: AppliedFault): boolean {
  const statement = getStatement(entry).replace(/leader moved to \S+|\S+ was elected/, '');
  const isStart = !/down \d|lost for/.test(statement) && /restarted/.test(statement);
  const times = [fault.startedAt, fault.appliedAt ?? fault.startedAt, ...(isStart ? [fault.removedAt] : [])];
  return (
    times.some((at) => Math.abs(entry.at - at) <= toleranceMs) &&
    fault.members.every((name) => statement.includes(name))
  );
}

function isSupported(entry: TimelineEntry, { faults, acknowledgedAt }: Truth): boolean {
  const { at, endedAt = at } = entry;
  const statement = getStatement(entry);
  const fault = faults.find(
    ({ startedAt, recoveredAt }) => at >= startedAt - toleranceMs && endedAt <= recoveredAt + toleranceMs,
  );
  if (fault === undefined) return at < (faults[0]?.startedAt ?? 0) && /\d started$|members started$/.test(statement);
  const blamed = statement.replace(/leader (moved|changed).*|\S+ was elected/, '').match(/cp-\d/g) ?? [];
  const pauseSeconds = Number(/(?:no writes|lost) for (\d+)s/.exec(statement)?.[1] ?? 0);
  const isTrueOfAll = fault.kind === 'quorum-lost' && /^\S+ was without a leader/.test(statement);
  return (
    (isTrueOfAll || blamed.every((name) => fault.members.includes(name))) &&
    (!/restarted|started/.test(statement) || restarts.includes(fault.kind)) &&
    (!/quorum/.test(statement) || fault.kind === 'quorum-lost') &&
    (!/leader changed|leader moved|elected/.test(statement) || fault.hadElection === true) &&
    (entry.kind !== 'maintenance' || fault.kind === 'planned-reboot') &&
    pauseSeconds * 1000 <= measureLongestPause(acknowledgedAt, fault) + toleranceMs / 2
  );
}

function measureLongestPause(acknowledgedAt: readonly number[], { startedAt, recoveredAt }: AppliedFault): number {
  const times = acknowledgedAt.filter((at) => at > startedAt - 2000 && at < recoveredAt + 2000).sort((a, b) => a - b);
  return Math.max(0, ...times.slice(1).map((at, index) => at - (times[index] ?? at)));
}
