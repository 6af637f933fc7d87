import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import type { PastSample } from '../../src/model/sample/past-sample.ts';
import type { MemberSample } from '../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { describeLastIncident } from '../../src/model/summary/recent-past.ts';
import { leaderChangeThreshold } from '../../src/model/view/leadership.ts';
import type { TimelineEntry } from '../../src/model/view/timeline-entry.ts';
import { blankView, type ClusterView } from '../../src/model/view/view.ts';
import { labIgnoredReasons } from '../cluster/ignored-reasons.ts';
import { formatUtcTime } from '../samples/watch-recording.ts';
import type { OracleScore } from './judge.ts';
import { findInventions, isDuring, listBlamed, restarts } from './past-statements.ts';
import { type AppliedFault, readTruth, type Truth, toOpeningFile } from './truth.ts';

/** Removes evidence from the facts of a sample, as on a host without Kubernetes, without a log, or without a member. */
const pastVariants: Readonly<Record<string, (past: PastSample) => PastSample>> = {
  'log and WAL': (past) => past,
  'only the log': ({ wal, ...past }) => past,
  'only the WAL': ({ log, ...past }) => past,
  'only start times': () => ({}),
};

const withWarning = 'an active warning';

type OpeningScore = {
  /** The faults that caused an election, a restart or an outage, once for each member that etcdoc was opened beside. */
  readonly expected: number;
  /** Those whose member or time no entry has. */
  readonly missed: readonly string[];
  /** Statements that no fault supports, and verdicts other than HEALTHY. */
  readonly invented: readonly string[];
};

/** Nothing is invented from any evidence. With all of it, at least 9 of 10 faults are named, also beside a warning. */
export async function judgePastRun(directory: string): Promise<OracleScore> {
  const errors: string[] = [];
  let [samples, hasPassed] = [0, true];
  for (const variant of [...Object.keys(pastVariants), withWarning]) {
    const { expected, missed, invented } = await judgeOpenings(directory, variant);
    const isFull = variant === 'log and WAL' || variant === withWarning;
    errors.push(...invented.map((text) => `${variant}: invents ${text}`));
    if (isFull) errors.push(...missed.map((text) => `${variant}: misses ${text}`));
    if (isFull) samples += expected;
    hasPassed &&= invented.length === 0 && (!isFull || missed.length <= expected / 10);
  }
  return { samples, errors, hasPassed };
}

async function judgeOpenings(directory: string, variant: string): Promise<OpeningScore> {
  const truth = readTruth(directory);
  const [missed, invented]: [string[], string[]] = [[], []];
  let expected = 0;
  const openings = truth.faults.flatMap((fault) => (truth.openedOn ?? []).map((member) => ({ fault, member })));
  for (const { fault, member } of openings) {
    const file = join(directory, toOpeningFile(fault, member));
    // A repeated fault has openings only after its last round.
    if (!existsSync(file)) continue;
    const view = await replayOpening(file, variant);
    const entries = (view.timeline ?? []).filter(({ source }) => source !== undefined);
    const context = `${formatUtcTime(fault.startedAt)} ${fault.kind} ${fault.members}, opened on ${member}`;
    const wrong = [...judgeState(view, truth, variant), ...entries.flatMap((entry) => findInventions(entry, truth))];
    invented.push(...wrong.map((text) => `${context}: ${text}`));
    // The last member has no files from before it joined.
    const hasTrace = fault.kind === 'growth' ? member !== fault.members.at(-1) : fault.hadElection;
    if (!hasTrace && !restarts.includes(fault.kind)) continue;
    expected += 1;
    const near = entries.filter(({ at, endedAt = at }) => isDuring({ at, endedAt }, fault));
    if (!namesFault(view, near, fault, member === truth.quietMember))
      missed.push(`${context}: ${near.map(({ at, text }) => `${formatUtcTime(at)} ${text}`).join(' | ')}`);
  }
  return { expected, missed, invented };
}

function judgeState(view: ClusterView, truth: Truth, variant: string): readonly string[] {
  const { badge, headline } = getDiagnosis(view);
  if (variant === withWarning) return badge.label === 'HEALTHY' ? ['a healthy cluster'] : [];
  const { changes, coveredSeconds } = view.leader;
  const earlier = truth.faults.filter(({ startedAt }) => startedAt < view.at);
  const elections = earlier.filter((one) => one.hadElection && one.startedAt > view.at - coveredSeconds * 1000);
  // Only the log shows that an election was a transfer.
  const isLogged = view.past?.sources.includes('of the log');
  const suspects = earlier.filter(
    ({ kind, hadElection, startedAt }) =>
      hadElection &&
      startedAt > view.at - leaderChangeThreshold.seconds * 1000 &&
      (kind !== 'move-leader' || !isLogged),
  );
  // A `top` that had watched these would still report them.
  const isStillDue =
    (/fsync stalled/.test(headline) && earlier.some(({ kind }) => kind === 'hung-disk')) ||
    (/leader (keeps changing|changed)/.test(headline) && suspects.length >= leaderChangeThreshold.count);
  return [
    ...(badge.label === 'HEALTHY' || isStillDue ? [] : [`${badge.label} ${headline}`]),
    ...(changes < elections.length ? [`${changes} leader changes in ${coveredSeconds} s`] : []),
  ];
}

/** The database fills 85% of the default quota. */
const addWarning = ({ status, ...member }: MemberSample): MemberSample => ({
  ...member,
  status: status && { ...status, dbSizeBytes: 1.83e9, dbInUseBytes: 1.83e9 },
});

export async function replayOpening(file: string, variant: string): Promise<ClusterView> {
  // The proxies between the peers really delay etcd's RTT probes.
  const monitor = createMonitor({
    ...screenOptions,
    waitsForAlerts: variant !== withWarning,
    ignoredReasons: labIgnoredReasons,
    thresholds: { checks: { 'peer-rtt-p99': false } },
  });
  for await (const raw of readSamples(file)) {
    const sample = variant === withWarning ? { ...raw, members: raw.members.map(addWarning) } : raw;
    const past = sample.diagnostics?.past && pastVariants[variant]?.(sample.diagnostics.past);
    monitor.push(past ? { ...sample, diagnostics: { ...sample.diagnostics, past } } : sample);
  }
  return monitor.latest ?? blankView;
}

/** A quiet log and the WAL show an election, but not the member that caused it. A failure must be in the incident row. */
function namesFault(view: ClusterView, near: readonly TimelineEntry[], fault: AppliedFault, isQuiet: boolean): boolean {
  const { kind, members } = fault;
  const isAnonymous = kind === 'move-leader' || kind === 'growth' || (isQuiet && !restarts.includes(kind));
  if (isAnonymous) return near.some(({ events }) => events.some(({ category }) => category === 'leader'));
  const named = near.flatMap(({ text, source }) => listBlamed(text.replace(` (${source})`, '')));
  const row = describeLastIncident(view)?.text ?? '';
  const isInRow = kind === 'planned-reboot' || near.some(({ recap }) => recap && row.includes(recap.text));
  return isInRow && members.every((name) => named.includes(name));
}
