import { getOrCreate, rememberRecent } from '../basics/get-or-create.ts';
import { timings } from '../basics/timings.ts';
import { answered, hasConnectedPeer, isHostUnreachable } from '../sample/access.ts';
import type { MemberSample, SampleError } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import { restartsOf } from './member-history.ts';
import type { ColumnDefinition, Moment } from './moment.ts';
import { localStartTime, startedAt } from './process-start.ts';

/** Ends of the process of a member that have followed each other closely. */
export type Ends = {
  /** Those that were seen while we looked; none where it is well. */
  readonly seen: readonly End[];
  /** Those of them that ended a new start. */
  readonly again: readonly End[];
  /** Whether they are so many that it does not recover by itself. */
  readonly areMany: boolean;
  /** Whether the next one is to be expected: it has neither run nor stayed away for much longer than before. */
  readonly goOn: boolean;
};

export type End = {
  /** Monotonic ms. */
  readonly mono: number;
  /** What has shown that it ran: its answers, the connections of its peers, or only that its address stopped refusing for a moment. */
  readonly by: 'answers' | 'peers' | 'address';
  readonly ranSeconds: number;
};

/** Kubelet waits five minutes at most before the next start. */
const longestPauseSeconds = 330;
const shortestPatienceSeconds = 30;
/** Each pause of kubelet is twice as long as the one before. */
const pauseGrowth = 2.5;
/** A process that has run for this long has recovered: its end is the first one. */
const recoverySeconds = 100;
/** The end of a longer run may have been meant, and counts half. */
const shortRunSeconds = 20;
/** Two restarts in a row are part of many upgrades. */
const manyEnds = 3;

const none: Ends = { seen: [], again: [], areMany: false, goOn: false };
const known = rememberRecent<Moment, Map<string, Ends>>(() => new Map());

/** How the process of a member has ended lately, also where no sample has met it while it ran. */
export function endsOf(moment: Moment, id: string): Ends {
  // This fills the column while the sample is unpacked.
  moment.column(startColumn, id);
  const access = moment.memberChanges(id, 'access').at(-1);
  const changes = [access, moment.memberChanges(id, 'run').at(-1)];
  const isSettled = changes.every((one) => !one?.sampleNumber || moment.secondsSince(one) > recoverySeconds);
  if (access?.value !== 'down' && isSettled && !isYoung(moment, id, recoverySeconds)) return none;
  return getOrCreate(known(moment), id, () => judged(moment, id));
}

/** Whether the process of a member ends soon after each start. */
export function keepsRestarting(moment: Moment, id: string): boolean {
  const { areMany, goOn } = endsOf(moment, id);
  return areMany && goOn;
}

/** The peer that has lost a member most often since its own start, where that is much more often than it has lost any other. */
export function lostOftenBy({ at, sample: { members } }: Moment, id: string) {
  const counts = members.flatMap((peer) => {
    const others = members.flatMap((other) => (other.id === id ? [] : (lossesOf(peer, other.id) ?? 0)));
    const times = peer.id === id ? 0 : (lossesOf(peer, id) ?? 0);
    return times - Math.max(...others) >= manyEnds
      ? [{ peer, times, everySeconds: (uptimeOf(at, peer) ?? Number.POSITIVE_INFINITY) / times }]
      : [];
  });
  return counts.toSorted((a, b) => b.times - a.times)[0];
}

function judged(moment: Moment, id: string): Ends {
  const { seen, run, found } = followed(moment, id);
  const last = seen.at(-1);
  const wasFoundEnded = found?.isGone === true;
  const again = wasFoundEnded ? seen : seen.slice(1);
  const weights = again.map(({ by, ranSeconds }) => (by === 'address' || ranSeconds >= shortRunSeconds ? 0.5 : 1));
  // The counters of its peers tell of the time before we looked.
  const lost = found && lostOftenBy(moment, id);
  const hasEndedBefore = wasFoundEnded && last?.by === 'peers' && lost !== undefined;
  const isFoundInLoop =
    found !== undefined &&
    (lostOftenBy(found.at, id)?.everySeconds ?? Number.POSITIVE_INFINITY) < recoverySeconds &&
    (wasFoundEnded ? last !== undefined || run?.by === 'answers' : isYoung(found.at, id, timings.startSeconds));
  const areMany = isFoundInLoop || weights.reduce((sum, one) => sum + one, hasEndedBefore ? 2 : 1) >= manyEnds;
  if (run !== undefined) {
    const usual = Math.max(timings.startSeconds, ...again.map(({ ranSeconds }) => 2 * ranSeconds));
    return { seen, again, areMany, goOn: moment.secondsSince(run.from) < Math.min(usual, recoverySeconds) };
  }
  if (last === undefined) return none;
  const before = seen.findLast(({ mono }) => mono < last.mono);
  const pause = before === undefined ? longestPauseSeconds : (last.mono - before.mono) / 1000;
  const patience = Math.min(Math.max(shortestPatienceSeconds, pause * pauseGrowth), longestPauseSeconds);
  return { seen, again, areMany, goOn: moment.secondsSince(last) < patience + moment.sample.intervalSeconds };
}

type Run = { readonly by: End['by']; readonly from: Moment; to: Moment };

/** Goes through the samples: the ends since it last ran for long, the run that goes on, and how we found it, if it has not run for long since. */
function followed(moment: Moment, id: string) {
  const moments = moment.past(manyEnds * longestPauseSeconds);
  const restarts = new Set(restartsOf(moment, id).map(({ sampleNumber }) => sampleNumber));
  let seen: End[] = [];
  let run: Run | undefined;
  let found: { readonly at: Moment; readonly isGone: boolean } | undefined;
  let before: Sign | undefined;
  let lastStart: number | undefined;
  const starts = moment.column(startColumn, id);
  for (const then of moments) {
    const { sampleNumber } = then;
    // Most samples only extend the current run, and need not be unpacked.
    if (run?.by === 'answers' && before?.by === 'answers' && !restarts.has(sampleNumber)) {
      const start = starts.at(sampleNumber);
      if (start !== undefined && start === starts.at(sampleNumber - 1)) {
        run.to = then;
        continue;
      }
    }
    const sign = signAt(then, id);
    // The same process as before: it was the way to it that had ended.
    if (run === undefined && sign.startedAt !== undefined && sign.startedAt === lastStart) seen = [];
    lastStart = sign.startedAt ?? lastStart;
    // Earlier releases recorded "no route" as a closed port, so a host that was off looks like a port that flaps.
    if (sign.by === 'answers') seen = seen.filter(({ by }) => by !== 'address');
    const isGone = sign.by === undefined && (sign.port === 'refuses' || sign.port === 'resets');
    const isReplaced = run?.by === 'answers' && restarts.has(sampleNumber);
    const unseen = isGone && before?.by === undefined ? lossesBetween(before, sign) : 0;
    // An address that was silent for long was that of a host that was off.
    const isDoubtful =
      run?.by === 'address' &&
      (unseen > 0 || sign.port === 'unreachable' || run.to.secondsSince(run.from) > timings.startSeconds);
    if (isDoubtful) run = undefined;
    if (run !== undefined && (isReplaced || (isGone && (run.by !== 'address' || sign.port === 'refuses')))) {
      const ranSeconds = run.to.secondsSince(run.from);
      if (ranSeconds >= recoverySeconds) [seen, found] = [[], undefined];
      // The last page of a process that ends may look like the first of a new one.
      const isSameEnd = isGone && ranSeconds === 0 && seen.at(-1)?.mono === run.from.mono;
      if (!isSameEnd) seen.push({ mono: then.mono, by: run.by, ranSeconds });
      run = undefined;
    }
    for (let count = 0; count < unseen; count++) seen.push({ mono: then.mono, by: 'peers', ranSeconds: 0 });
    if (before === undefined) found = { at: then, isGone };
    const by =
      sign.by ??
      (before?.port === 'refuses' && (sign.port === 'silent' || sign.port === 'resets') ? 'address' : undefined);
    if (run !== undefined) run = { by: run.by === 'answers' ? run.by : (sign.by ?? run.by), from: run.from, to: then };
    else if (by !== undefined) run = { by, from: then, to: then };
    before = sign;
  }
  return { seen, run, found };
}

/** When a member's process started, 0 if that is not known, and undefined if the member did not respond. */
const startColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  return member && answered(member) ? ((member.metrics && startedAt(member.metrics.set)) ?? 0) : undefined;
};

/** What one sample shows of a process. */
type Sign = {
  readonly by: 'answers' | 'peers' | undefined;
  readonly port: 'refuses' | 'resets' | 'silent' | 'unreachable';
  readonly startedAt?: number | undefined;
  /** How often each of the others has lost it, by their ids. */
  readonly losses: ReadonlyMap<string, number>;
};

const answers: Sign = { by: 'answers', port: 'silent', losses: new Map() };

function signAt({ sample: { members } }: Moment, id: string): Sign {
  const member = members.find((one) => one.id === id);
  if (member !== undefined && answered(member))
    return { ...answers, startedAt: member.metrics && startedAt(member.metrics.set) };
  const peers = members.filter((peer) => peer.id !== id && peer.metrics !== undefined);
  return {
    by: hasConnectedPeer(members, id) ? 'peers' : undefined,
    port: classifyPort(member?.statusError),
    losses: new Map(peers.map((peer) => [peer.id, lossesOf(peer, id) ?? 0])),
  };
}

function classifyPort(error: SampleError | undefined): Sign['port'] {
  if (error?.kind === 'reset') return 'resets';
  if (error?.code === 'port-closed') return 'refuses';
  return isHostUnreachable(error) ? 'unreachable' : 'silent';
}

/** The counter comes from outside. */
const mostBetweenSamples = 100;

/** Nobody was connected to it at either moment: each loss between them is a start and an end. Not every peer sees a short run. */
function lossesBetween(before: Sign | undefined, now: Sign): number {
  const grown = [...now.losses].map(([peer, count]) => count - (before?.losses.get(peer) ?? count));
  return Math.min(mostBetweenSamples, Math.max(0, ...grown));
}

function isYoung(moment: Moment, id: string, seconds: number): boolean {
  const uptime = uptimeOf(moment.at, moment.member(id));
  return uptime !== undefined && uptime < seconds;
}

function uptimeOf(at: number, member: MemberSample | undefined): number | undefined {
  const start = localStartTime(member?.metrics);
  return start === undefined || start > at ? undefined : (at - start) / 1000;
}

const lossesOf = ({ metrics }: MemberSample, id: string): number | undefined =>
  metrics && total(metrics.set, 'etcd_network_disconnected_peers_total', { Remote: id });
