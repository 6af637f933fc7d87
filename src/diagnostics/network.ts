import { isDenied } from '../collector/wire/grpc/rpc-error-text.ts';
import { formatSeconds, plural } from '../model/basics/format.ts';
import type { Level } from '../model/basics/severity.ts';
import { withLevel } from '../model/metrics/read-metric.ts';
import { boundsOf } from '../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { answerWithin } from '../system/deadline.ts';
import { errorMessage } from '../text/errors.ts';
import type { Conclusion, Diagnostic, DiagnosticContext } from './diagnostic.ts';
import { eachMember, type MemberAnswer } from './each-member.ts';

/** Durations of the Status calls, and of the fastest read through the leader; learners refuse such reads. */
type RoundTrips = {
  readonly seconds: readonly number[];
  readonly read?: number | undefined;
  readonly error?: string | undefined;
  /** Whether the member has answered and rejected our user. */
  readonly refused?: boolean | undefined;
};

const rounds = 5;
const reads = 3;

/** Measures round trips from here to each member, and shows those that the members measured between each other. */
export const network: Diagnostic = {
  id: 'network',
  title: 'Network latency',
  effect: 'read',
  needs: 'members',
  help: `Sends each member ${rounds} Status calls and ${reads} linearizable reads (one round of heartbeats each; no key is read), and shows the peer RTTs that the members measured.`,
  async *run(context) {
    const started = context.view.members.filter((member) => member.role !== 'unstarted');
    const inTurn = createTurns();
    const answers = yield* eachMember(started, context, (member) => measure(member, context, inTurn));
    return answers && conclude(answers, context.view);
  },
};

type RunInTurn = <T>(work: () => Promise<T>) => Promise<T>;

/** Runs one task after the other: reads through the leader that run at the same time would delay each other. */
function createTurns(): RunInTurn {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const turn = last.then(work);
    last = turn.catch(() => undefined);
    return turn;
  };
}

async function measure(member: MemberView, context: DiagnosticContext, inTurn: RunInTurn): Promise<RoundTrips> {
  const { client, deadlineMs, signal } = context;
  const isServed = member.role !== 'learner' && context.view.leader.id !== undefined;
  const seconds: number[] = [];
  let read: number | undefined;
  try {
    // The first call also opens the connection, so it is not counted.
    for (let round = 0; round <= rounds; round += 1) {
      const answer = await answerWithin(client(member.id).status(deadlineMs, signal), deadlineMs, signal);
      if (round > 0) seconds.push(answer.status.rttSeconds);
    }
    if (isServed)
      await inTurn(async () => {
        for (let round = 0; round < reads; round += 1) {
          const asked = client(member.id).read('linearizable', deadlineMs, signal);
          const { seconds: took } = await answerWithin(asked, deadlineMs, signal);
          read = Math.min(read ?? took, took);
        }
      }).catch((error) => {
        // With authentication on, etcd answers Status without a user but refuses the read: the network is fine.
        if (!isDenied(error)) throw error;
      });
    return { seconds, read };
  } catch (error) {
    return { seconds, read, error: errorMessage(error), refused: isDenied(error) };
  }
}

function conclude(answers: readonly MemberAnswer<RoundTrips>[], view: ClusterView): Conclusion {
  const voters = answers.map(({ member }) => member);
  const links = linksToLeader(answers);
  const slowest = [...links, ...peerLinks(view, voters)].toSorted((a, b) => b.seconds - a.seconds)[0];
  const failed = answers.filter(({ value }) => value.error !== undefined);
  return {
    verdict: verdictOf(answers, failed.length, view, links),
    summary: summaryOf(answers, failed, slowest),
    table: {
      columns: ['MEMBER', 'MIN', 'MEDIAN', 'MAX', 'LEADER', ...voters.map((member) => `>${member.label}`)],
      rows: answers.map(({ member, value }) => [
        member.label,
        ...minMedianMax(value.seconds).map(cell),
        cell(links.find(({ from }) => from === member.label)?.seconds),
        ...voters.map((peer) => (peer.id === member.id ? '' : cell(view.rtt[member.id]?.[peer.id]?.value))),
      ]),
    },
    notes: [
      `MIN, MEDIAN and MAX are from ${rounds} Status calls from this host. LEADER is the current RTT between the member and the leader; for the leader, it is the RTT to the nearest quorum.`,
      '>NAME is the RTT that the member last recorded for that peer. It records one every 30 seconds, so use --window 35 to see it.',
      ...failed.map(({ member, value }) => `${member.label}: ${value.error}`),
    ],
    data: answers.map(({ member, value }) => ({
      member: member.id,
      name: member.label,
      statusSeconds: value.seconds,
      leaderSeconds: links.find(({ from }) => from === member.label)?.seconds ?? null,
      error: value.error ?? null,
      peerRttP99Seconds: Object.fromEntries(
        Object.entries(view.rtt[member.id] ?? {}).map(([peer, reading]) => [peer, reading.value ?? null]),
      ),
    })),
  };
}

const cell = (seconds: number | undefined) => (seconds === undefined ? '-' : formatSeconds(seconds));

/** Minimum, median and maximum. */
function minMedianMax(seconds: readonly number[]): (number | undefined)[] {
  const sorted = seconds.toSorted((a, b) => a - b);
  return [sorted[0], sorted[Math.floor(sorted.length / 2)], sorted.at(-1)];
}

/** A link between members, by their labels. */
type Link = { readonly from: string; readonly to: string; readonly seconds: number };

/**
 * A read through the leader takes three round trips: from here to the member, from the member to the leader, and from
 * the leader to a quorum. Status gives the first, the leader's own read the last; the rest is the second.
 */
function linksToLeader(answers: readonly MemberAnswer<RoundTrips>[]): Link[] {
  const beyond = ({ value }: MemberAnswer<RoundTrips>) =>
    value.read === undefined ? undefined : Math.max(0, value.read - Math.min(...value.seconds));
  const leader = answers.find(({ member }) => member.role === 'leader');
  const quorum = leader && beyond(leader);
  if (leader === undefined || quorum === undefined) return [];
  return answers.flatMap((answer) => {
    const seconds = beyond(answer);
    if (seconds === undefined) return [];
    const from = answer.member.label;
    return answer === leader
      ? [{ from, to: 'its nearest peers', seconds: quorum }]
      : [{ from, to: leader.member.label, seconds: Math.max(0, seconds - quorum) }];
  });
}

/** The round trips that the members report themselves. */
function peerLinks(view: ClusterView, members: readonly MemberView[]): Link[] {
  return members.flatMap((from) =>
    members.flatMap((to): Link[] => {
      const seconds = view.rtt[from.id]?.[to.id]?.value;
      return seconds === undefined || from.id === to.id ? [] : [{ from: from.label, to: to.label, seconds }];
    }),
  );
}

/** Uses the levels of the view, so the configured bounds apply. */
function verdictOf(
  answers: readonly MemberAnswer<RoundTrips>[],
  failed: number,
  view: ClusterView,
  ways: readonly Link[],
): Level {
  if (answers.every(({ value }) => value.seconds.length === 0)) return 'unknown';
  const bounds = boundsOf(view, 'peerRttP99');
  const levels = new Set([
    ...Object.values(view.rtt).flatMap((row) => Object.values(row).map(({ level }) => level)),
    ...ways.map(({ seconds }) => withLevel({ value: seconds }, bounds).level),
  ]);
  if (failed > 0 || levels.has('critical')) return 'critical';
  return levels.has('warning') ? 'warning' : 'ok';
}

function summaryOf(
  answers: readonly MemberAnswer<RoundTrips>[],
  failed: readonly MemberAnswer<RoundTrips>[],
  slowest?: Link,
): string {
  const names = failed.map(({ member }) => member.label).join(', ');
  if (failed.length > 0 && failed.every(({ value }) => value.refused)) return `${names}: unknown, access denied`;
  if (failed.length > 0) return `${names} did not respond to every call`;
  const medians = answers.map(({ value }) => minMedianMax(value.seconds)[1] ?? 0);
  const peers = slowest
    ? `slowest link ${slowest.from} to ${slowest.to}, ${formatSeconds(slowest.seconds)}`
    : 'peer RTT unknown';
  const who = plural(answers, '# member responds', '# members respond');
  return `${who} within ${formatSeconds(Math.max(0, ...medians))} (median); ${peers}`;
}
