import { formatDuration } from '../../util/format.ts';
import type { Moment } from '../history/moment.ts';
import { getPast, type Past } from '../history/past/past.ts';
import { findLabelById } from '../sample/access.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';

/** How far etcdoc has looked back from its first sample. */
export type PastView = {
  readonly sources: string;
  /** The write rate is known from this wall time on. */
  readonly writesFrom: number | undefined;
};

type Members = Parameters<typeof findLabelById>[0];

export function derivePastView(moment: Moment, members: Members): PastView | undefined {
  const past = getPast(moment);
  if (past === undefined) return undefined;
  return {
    sources: describePastSources(past, findLabelById(members, past.facts.memberId ?? '')).text,
    writesFrom: past.facts.wal?.ticks[0]?.[0],
  };
}

/** "read the last 15m of the log and 2m of the WAL of cp-1". It also says which file is missing, and why. */
export function describePastSources(
  { facts, until, isLogQuiet }: Past,
  localName: string | undefined,
): { text: string; shorter: readonly string[] } {
  const { memberId, wal, log, walProblem } = facts;
  const logProblem = isLogQuiet ? 'it has no lines at the level info, which etcd uses for elections' : facts.logProblem;
  if (memberId === undefined)
    return {
      text: 'used only start times, because no local log or WAL is readable',
      shorter: ['used only start times'],
    };
  const formatReach = (from: number | undefined) => from && formatMinutes((until - from) / 1000);
  const [ofLog, ofWal] = [formatReach(isLogQuiet ? undefined : log?.from), formatReach(wal?.ticks[0]?.[0])];
  const parts =
    ofLog === ofWal
      ? [ofLog && `${ofLog} of the log and the WAL`]
      : [ofLog && `${ofLog} of the log`, ofWal && `${ofWal} of the WAL`];
  const files = parts.filter(Boolean).join(' and ');
  const main = files === '' ? 'used only start times' : `read the last ${files}`;
  const full = files === '' ? main : `${main} of ${localName}`;
  const problems = [logProblem && `log not used: ${logProblem}`, walProblem && `WAL not used: ${walProblem}`];
  return {
    text: [full, ...problems].filter(Boolean).join('; '),
    shorter: [full, main, ...(files === '' ? [] : [`looked back ${ofLog ?? ofWal}`])],
  };
}

/** Rounds down, except for the few seconds between the start of the window and its first entry. */
function formatMinutes(seconds: number): string {
  if (seconds > lookBackSeconds - 15) return `${lookBackSeconds / 60}m`;
  return seconds < 60 ? formatDuration(Math.max(0, Math.floor(seconds))) : `${Math.floor(seconds / 60)}m`;
}
