import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import type { Level } from '../../model/core/severity.ts';
import { withLevel } from '../../model/metrics/read-metric.ts';
import { getMetricLevels } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import { formatSeconds, orDash, plural } from '../../util/format.ts';
import type { Conclusion, Diagnostic, DiagnosticContext } from './diagnostic.ts';
import {
  addUncalledMembers,
  callEachMember,
  joinResultLabels,
  listMembersToCall,
  type MemberResult,
} from './member-calls.ts';

/** The durations of the Status calls, and of the fastest linearizable read (which learners reject). */
type RoundTrips = {
  readonly statusSeconds: readonly number[];
  readonly readSeconds?: number | undefined;
  readonly error?: string | undefined;
  readonly isDenied?: boolean | undefined;
};

type RttResult = MemberResult<RoundTrips>;
type Link = { readonly from: string; readonly to: string; readonly seconds: number };
type Enqueue = <T>(work: () => Promise<T>) => Promise<T>;

const statusCalls = 5;
const readCalls = 3;

type MemberRttData = {
  readonly member: string;
  readonly name: string;
  readonly statusSeconds: readonly number[];
  readonly leaderSeconds: number | null;
  readonly error: string | null;
  /** By member ID of the peer. */
  readonly peerRttP99Seconds: Readonly<Record<string, number | null>>;
};

type NetworkData = readonly MemberRttData[];

export const networkDiagnostic: Diagnostic<NetworkData> = {
  id: 'network',
  title: 'Network latency',
  summary: 'measure the latency to and between the members',
  effect: 'read',
  needs: 'members',
  help: `Sends each member ${statusCalls} Status calls and ${readCalls} linearizable reads (one round of heartbeats each; no key is read), and shows the peer RTTs that the members measured.`,
  examples: [['Measure the round trips', 'etcdoc diagnose network']],
  async *run(context) {
    const started = listMembersToCall(context.view);
    const enqueue = createSerialQueue();
    const results = yield* callEachMember(started, context, (member) => measureRtt(member, context, enqueue));
    return results && addUncalledMembers(conclude(results, context.view), context.view);
  },
};

/** Runs tasks one at a time, because concurrent linearizable reads would delay each other. */
function createSerialQueue(): Enqueue {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    last = result.catch(() => undefined);
    return result;
  };
}

async function measureRtt(member: MemberView, context: DiagnosticContext, enqueue: Enqueue): Promise<RoundTrips> {
  const { client, deadlineMs, signal } = context;
  const canRead = member.role !== 'learner' && context.view.leader.id !== undefined;
  const statusSeconds: number[] = [];
  let readSeconds: number | undefined;
  try {
    // The first call also opens the connection, so it is not counted.
    for (let round = 0; round <= statusCalls; round += 1) {
      const response = await awaitWithTimeout(client(member.id).status(deadlineMs, signal), deadlineMs, signal);
      if (round > 0) statusSeconds.push(response.status.rttSeconds);
    }
    if (canRead)
      await enqueue(async () => {
        for (let round = 0; round < readCalls; round += 1) {
          const request = client(member.id).read('linearizable', deadlineMs, signal);
          const { seconds: elapsed } = await awaitWithTimeout(request, deadlineMs, signal);
          readSeconds = Math.min(readSeconds ?? elapsed, elapsed);
        }
      }).catch((error) => {
        // With auth enabled, etcd serves Status without a user but denies the read. That is not a network problem.
        if (!isDenied(error)) throw error;
      });
    return { statusSeconds, readSeconds };
  } catch (error) {
    return { statusSeconds, readSeconds, error: errorMessage(error), isDenied: isDenied(error) };
  }
}

function conclude(results: readonly RttResult[], view: ClusterView): Conclusion<NetworkData> {
  const members = results.map(({ member }) => member);
  const links = estimateLeaderLinks(results);
  const slowest = [...links, ...listPeerLinks(view, members)].toSorted((a, b) => b.seconds - a.seconds)[0];
  const failed = results.filter(({ value }) => value.error !== undefined);
  return {
    level: decideVerdict(results, view, links),
    isIncomplete: failed.some(({ value }) => value.isDenied) || (slowest === undefined && members.length > 1),
    headline: summarize(results, failed, slowest),
    table: {
      columns: ['MEMBER', 'MIN', 'MEDIAN', 'MAX', 'LEADER', ...members.map((member) => `>${member.label}`)],
      rows: results.map(({ member, value }) => [
        member.label,
        ...getMinMedianMax(value.statusSeconds).map(toCell),
        toCell(links.find(({ from }) => from === member.label)?.seconds),
        ...members.map((peer) => (peer.id === member.id ? '' : toCell(view.rtt[member.id]?.[peer.id]?.value))),
      ]),
    },
    steps: [
      `MIN, MEDIAN and MAX are from ${statusCalls} Status calls from this host. LEADER is the current RTT between the member and the leader; for the leader, it is the RTT to the nearest quorum.`,
      '>NAME is the RTT that the member last recorded for that peer. It records one every 30 seconds, so use --window 35 to see it.',
      ...failed.map(({ member, value }) => `${member.label}: ${value.error}`),
    ],
    data: results.map(({ member, value }) => ({
      member: member.id,
      name: member.label,
      statusSeconds: value.statusSeconds,
      leaderSeconds: links.find(({ from }) => from === member.label)?.seconds ?? null,
      error: value.error ?? null,
      peerRttP99Seconds: Object.fromEntries(
        Object.entries(view.rtt[member.id] ?? {}).map(([peer, reading]) => [peer, reading.value ?? null]),
      ),
    })),
  };
}

const toCell = (seconds: number | undefined) => orDash(seconds, formatSeconds);

function getMinMedianMax(seconds: readonly number[]): (number | undefined)[] {
  const sorted = seconds.toSorted((a, b) => a - b);
  return [sorted[0], sorted[Math.floor(sorted.length / 2)], sorted.at(-1)];
}

/**
 * A linearizable read takes three round trips: client to member, member to leader, and leader to quorum. Status
 * measures the first, and the leader's own read measures the last. The remainder is the second.
 */
function estimateLeaderLinks(results: readonly RttResult[]): Link[] {
  const getReadOverhead = ({ value }: RttResult) =>
    value.readSeconds === undefined ? undefined : Math.max(0, value.readSeconds - Math.min(...value.statusSeconds));
  const leader = results.find(({ member }) => member.role === 'leader');
  const quorum = leader && getReadOverhead(leader);
  if (leader === undefined || quorum === undefined) return [];
  return results.flatMap((result) => {
    const seconds = getReadOverhead(result);
    if (seconds === undefined) return [];
    const from = result.member.label;
    return result === leader
      ? [{ from, to: 'its nearest peers', seconds: quorum }]
      : [{ from, to: leader.member.label, seconds: Math.max(0, seconds - quorum) }];
  });
}

/** The peer RTTs that the members measured themselves. */
function listPeerLinks(view: ClusterView, members: readonly MemberView[]): Link[] {
  return members.flatMap((from) =>
    members.flatMap((to): Link[] => {
      const seconds = view.rtt[from.id]?.[to.id]?.value;
      return seconds === undefined || from.id === to.id ? [] : [{ from: from.label, to: to.label, seconds }];
    }),
  );
}

/** Uses the levels of the view, so that configured thresholds apply. */
function decideVerdict(results: readonly RttResult[], view: ClusterView, links: readonly Link[]): Level {
  if (results.every(({ value }) => value.statusSeconds.length === 0)) return 'unknown';
  const thresholds = getMetricLevels(view, 'peerRttP99');
  const levels = new Set([
    ...Object.values(view.rtt).flatMap((row) => Object.values(row).map(({ level }) => level)),
    ...links.map(({ seconds }) => withLevel({ value: seconds }, thresholds).level),
  ]);
  if (results.some(({ value }) => value.error !== undefined && !value.isDenied) || levels.has('critical'))
    return 'critical';
  return levels.has('warning') ? 'warning' : 'ok';
}

function summarize(results: readonly RttResult[], failed: readonly RttResult[], slowest?: Link): string {
  const names = joinResultLabels(failed);
  if (failed.length > 0 && failed.every(({ value }) => value.isDenied)) return `${names}: unknown, access denied`;
  if (failed.length > 0) return `${names} did not respond to every call`;
  const medians = results.map(({ value }) => getMinMedianMax(value.statusSeconds)[1] ?? 0);
  const peers = slowest
    ? `slowest link ${slowest.from} to ${slowest.to}, ${formatSeconds(slowest.seconds)}`
    : 'peer RTT unknown';
  const subject = plural(results, '# member responds', '# members respond');
  return `${subject} within ${formatSeconds(Math.max(0, ...medians))} (median); ${peers}`;
}
