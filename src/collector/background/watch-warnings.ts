import { type LogFollower, openLogFollower } from '../../logs/sources/follow-log.ts';
import { genericProfile, getDistributionProfile } from '../../model/commands/distributions.ts';
import { countRestarts } from '../../model/sample/access.ts';
import type { AutoDiagnostics } from '../../model/sample/auto-diagnostics.ts';
import type { LoggedWarning } from '../../model/sample/log-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { AdvisedError } from '../../util/advised-error.ts';
import { shorten } from '../../util/shorten.ts';
import type { FindServers, LocalServer } from './local-servers.ts';
import type { WarningTally } from './tally-warnings.ts';
import { createProblemBackoff, type Watcher } from './watcher.ts';

const windowMs = 60_000;
/** The time between two reads. A log with many new warnings is `busy`. A few are read sooner, to notice their end. */
const delayMs = { short: 4000, normal: 10_000, busy: 20_000, journal: 60_000 };
const busyLines = 60;
/** Fewer warnings per read are kept unparsed, so that a healthy member never loads the parser. */
const minLines = 5;

/** Lines at level warn or error in etcd's JSON, console and legacy formats. 3.4 writes no level to the journal. */
const warningMark = /"level":"(?:warn|error)"|\t(?:warn|error)\t| [WE] \| | etcd\[\d+\]: [a-z]/g;
/** These fill the log of every loaded member, and the checks measure the same. */
const slowRequest = /request took too long|"request stats"|took too long \(/;

type FollowedLog = {
  readonly server: LocalServer;
  readonly follower: LogFollower;
  /** A log whose location is a guess counts only once it has named the member. */
  isOwn: boolean;
  unparsed: string[];
  /** Whether the last read had any warning, even a slow request. */
  hasNews?: boolean;
  tally?: WarningTally;
  /** Undefined if the last read failed. */
  warnings?: readonly LoggedWarning[] | undefined;
  error?: string | undefined;
};

/**
 * Follows the log of each local etcd, and reports the warnings that it keeps repeating. `onNews` is called when a
 * log has gained a warning, or a member has stopped or started.
 */
export function watchWarnings(findServers: FindServers, onNews: () => void = () => {}): Watcher {
  let servers: readonly LocalServer[] = [];
  let logs: readonly FollowedLog[] = [];
  let result: AutoDiagnostics | undefined;
  const getProblemPause = createProblemBackoff();
  let searchedFor: string | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let waitMs = 0;

  /** Keeps the position in each log that is still the newest. */
  async function openLogs(): Promise<readonly FollowedLog[]> {
    const opened: FollowedLog[] = [];
    for (const server of servers) {
      const { location, memberId } = server;
      const locations = location.logs ?? getDistributionProfile(location.distribution).logs;
      const follower = await openLogFollower(locations, location, windowMs);
      const known = logs.find((log) => log.follower.name === follower?.name && log.server.memberId === memberId);
      if (follower) opened.push(known ?? { server, follower, isOwn: locations !== genericProfile.logs, unparsed: [] });
    }
    return opened;
  }

  return {
    observe(sample) {
      const pauseMs = Math.min(waitMs, getProblemPause(sample) ?? waitMs);
      if (describeRuns(sample, servers) !== searchedFor) return sample.mono >= lastRunMono + delayMs.short;
      return servers.length > 0 && sample.mono >= lastRunMono + pauseMs;
    },
    async run(sample, signal) {
      lastRunMono = sample.mono;
      waitMs = delayMs.normal;
      const isServing = ({ server }: FollowedLog) =>
        sample.members.some(({ id, status }) => id === server.memberId && status !== undefined);
      const hasChanged = describeRuns(sample, servers) !== searchedFor;
      const isFirst = searchedFor === undefined;
      if (hasChanged) servers = await findServers(sample);
      searchedFor = describeRuns(sample, servers);
      if (hasChanged || logs.length === 0 || logs.some((log) => !log.warnings || !isServing(log)))
        logs = await openLogs();
      const waits: number[] = [];
      for (const log of logs) waits.push(pickDelay(log, await readWarnings(log, signal), isServing(log)));
      if (!isFirst && (hasChanged || logs.some(({ hasNews }) => hasNews))) onNews();
      waitMs = Math.min(delayMs.journal, ...waits);
      result = summarize(logs);
    },
    report: () => result,
  };
}

function summarize(logs: readonly FollowedLog[]): AutoDiagnostics | undefined {
  const read = logs.filter(({ isOwn, warnings }) => isOwn && warnings !== undefined);
  if (read.length > 0) return { warnings: read.flatMap(({ warnings = [] }) => warnings) };
  const logError = logs.find(({ error }) => error)?.error;
  return logError === undefined ? undefined : { logError };
}

/** Changes when a local member stops or restarts, which starts a new log file. Until one is known, any can be local. */
function describeRuns(sample: ClusterSample, servers: readonly LocalServer[]): string {
  const isLocal = (id: string) => servers.length === 0 || servers.some(({ memberId }) => memberId === id);
  const serving = sample.members.filter(({ id, status }) => status !== undefined && isLocal(id));
  // Without a WAL, a server has no member ID until the sample names the local member.
  return [sample.localEtcd?.memberId, ...serving.map(({ id }) => `${id} ${countRestarts(sample, id)}`)].join();
}

/** Returns the number of new warnings. */
async function readWarnings(log: FollowedLog, signal: AbortSignal): Promise<number> {
  const readAt = Date.now();
  const { memberId } = log.server;
  log.error = undefined;
  const chunks = await log.follower.read(signal).catch((error: Error) => {
    // `etcdoc diagnose logs` prints the advice.
    log.error = shorten(error instanceof AdvisedError ? error.problem.text : error.message);
    return undefined;
  });
  log.hasNews = chunks?.some(({ text }) => text.search(warningMark) >= 0) === true;
  let count = 0;
  for (const { text, followsGap } of chunks ?? []) {
    log.isOwn ||= memberId !== undefined && text.includes(memberId);
    const lines = extractWarnings(text);
    count += lines.length;
    log.unparsed.push(...lines);
    if (log.tally === undefined && log.unparsed.length < minLines) continue;
    log.tally ??= (await import('./tally-warnings.ts')).createWarningTally(memberId);
    log.tally.add(log.unparsed.splice(0), followsGap);
  }
  log.warnings = chunks && (log.tally?.list(readAt, windowMs) ?? []);
  return count;
}

function extractWarnings(text: string): string[] {
  const lines: string[] = [];
  warningMark.lastIndex = 0;
  for (let match = warningMark.exec(text); match !== null; match = warningMark.exec(text)) {
    const end = text.indexOf('\n', match.index);
    const line = text.slice(text.lastIndexOf('\n', match.index) + 1, end);
    if (!slowRequest.test(line)) lines.push(line);
    warningMark.lastIndex = end < 0 ? text.length : end;
  }
  return lines;
}

function pickDelay({ follower, warnings }: FollowedLog, newLines: number, isServing: boolean): number {
  if (warnings === undefined) return delayMs.journal;
  if (follower.isJournal) return isServing && warnings.length === 0 ? delayMs.journal : delayMs.busy;
  if (newLines > busyLines) return delayMs.busy;
  return isServing && !warnings.some(({ finding }) => finding) ? delayMs.normal : delayMs.short;
}
