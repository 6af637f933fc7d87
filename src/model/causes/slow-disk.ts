import type { CheckId } from '../basics/check-id.ts';
import { formatSeconds, namesOf } from '../basics/format.ts';
import type { Optional } from '../basics/step.ts';
import { onHost } from '../basics/step.ts';
import { pickHealthySuccessor } from '../maintenance/successor.ts';
import { registry } from '../metrics/registry.ts';
import type { Confidence } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { findOutlierBaseline } from '../view/member-differences.ts';
import { otherVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, type PossibleCause, slowLeader, slowRequests } from './cause-row.ts';
import { findingsOf, highestReading, highestWithinBounds, isOutOfBounds, readingTexts } from './evidence.ts';

export const diskChecks: readonly CheckId[] = ['wal-fsync-p99', 'backend-commit-p99'];

/** What a slow disk does to its own member. */
export const memberConsequences = [
  ...slowRequests,
  ...(['apply-backlog', 'follower-lag', 'revision-lag', 'heartbeat-failures', 'linearizable-read'] as const),
];

/**
 * A disk that is slow to make writes durable. Round trips rule out the network, the disks of other members the load.
 */
export const slowDisk: CauseRow = {
  id: 'slow-disk',
  title: 'slow disk',
  diagnostic: 'disk',
  reads: 'walFsyncP99, backendCommitP99, peerRttP99 of all members',
  chart: 'fsync',
  find: (context) => {
    const slow = context.view.members.filter(({ id }) => findingsOf(context, diskChecks, id).length > 0);
    const measured = context.view.members.filter(({ readings }) => readings.walFsyncP99.value !== undefined);
    if (slow.length > 1 && slow.length === measured.length && !hasOutlier(slow)) return [allDisks(context, slow)];
    return [
      ...slow.toSorted((a, b) => fsyncOf(b) - fsyncOf(a)).map((member) => diskOf(context, member, measured)),
      ...diskWithoutMetrics(context),
    ];
  },
};

/** A commit also needs CPU time, so a slow commit alone does not prove a slow disk. */
const hasFastFsync = ({ readings }: MemberView): boolean => readings.walFsyncP99.level === 'ok';

const fsyncOf = ({ readings }: MemberView): number => readings.walFsyncP99.value ?? 0;

const hasOutlier = (slow: readonly MemberView[]): boolean =>
  slow.some((member) => findOutlierBaseline(member, slow, 'walFsyncP99') !== undefined);

function diskOf(context: CauseContext, member: MemberView, measured: readonly MemberView[]): PossibleCause {
  const support = findingsOf(context, diskChecks, member.id);
  const others = highestWithinBounds(
    measured.filter(({ id }) => id !== member.id && findingsOf(context, diskChecks, id).length === 0),
    'walFsyncP99',
  );
  const [fsync, commit] = [isOutOfBounds(member, 'walFsyncP99'), isOutOfBounds(member, 'backendCommitP99')];
  const rtt = member.readings.peerRttP99;
  const ruledOut = [
    rtt.level === 'ok' && rtt.value !== undefined ? `the network (RTT ${formatSeconds(rtt.value)})` : undefined,
    others && 'the load (the other members keep up)',
  ].filter((one) => one !== undefined);
  const leads = member.role === 'leader';
  const successor = leads ? pickHealthySuccessor(context.view) : undefined;
  return {
    about: member,
    confidence: confidenceOf(member, fsync, commit),
    severity: isFewWrites(member) ? 'info' : undefined,
    canBeCpu: hasFastFsync(member) && 'slow commits',
    ...(isOnlyBeyondOwnLimit(support)
      ? ownLimitWords(`The disk of ${member.label} is`)
      : {
          headline: hasFastFsync(member)
            ? `${member.label} commits slowly, although its fsync is fast.`
            : `${member.label} ${confidenceOf(member, fsync, commit) === 'low' && commit !== fsync ? 'possibly ' : ''}has a slow disk.`,
          effect: slowDiskEffect(context, member),
          dont: dontDrain(context, member),
        }),
    support,
    ownConsequences: memberConsequences,
    consequences: leads || ledRecently(context, member) ? slowLeader : [],
    evidence: [
      slowText(member, others?.value),
      ...readingTexts(member, ['walFsyncP99', 'backendCommitP99']).map(detail),
      detail(writeCountText(member)),
    ],
    against: ruledOut.length === 0 ? undefined : `not ${ruledOut.join(', not ')}`,
    steps: [
      successor && context.commands.moveLeader(successor, 'takes this disk out of the write path'),
      {
        ...onHost(member, 'etcdoc diagnose disk', 'shows disk utilization and other writers'),
        byHand: [
          onHost(member, 'iostat -x 1', "await and %util of etcd's disk"),
          onHost(member, 'pidstat -d 1', 'shows other writers'),
        ],
      },
      detail(`Move other I/O off the disk of ${member.label}, or give etcd a faster disk`),
    ],
  };
}

/** Whether the disks are as fast as etcd needs them, and only the configuration wants more. */
const isOnlyBeyondOwnLimit = (support: readonly Finding[]): boolean =>
  support.every(({ check, value = 0, isOwnLimit }) => {
    const usual = registry[check === 'wal-fsync-p99' ? 'walFsyncP99' : 'backendCommitP99'].levels?.warning ?? 0;
    return isOwnLimit === true && value <= usual;
  });

const ownLimitWords = (disksAre: string) => ({
  headline: `${disksAre} slower than your threshold.`,
  effect: 'Reads and writes work.',
});

/** With fewer than five writes the p99 is just the slowest of them. */
function isFewWrites({ readings }: MemberView): boolean {
  const { observations } = readings.walFsyncP99;
  return observations !== undefined && observations < 5;
}

function confidenceOf(member: MemberView, fsync: boolean, commit: boolean): Confidence {
  const observations = member.readings.walFsyncP99.observations ?? 0;
  if (!fsync || isFewWrites(member)) return 'low';
  return commit && observations >= 20 && member.readings.peerRttP99.level !== 'warning' ? 'high' : 'medium';
}

function allDisks(context: CauseContext, slow: readonly MemberView[]): PossibleCause {
  const worst = highestReading(slow, 'walFsyncP99');
  const support = findingsOf(context, diskChecks);
  const disksAre = slow.length === 2 ? 'Both disks are' : `All ${slow.length} disks are`;
  return {
    confidence: 'medium',
    ...(isOnlyBeyondOwnLimit(support)
      ? ownLimitWords(disksAre)
      : {
          headline: slow.every(hasFastFsync)
            ? 'The members commit slowly, although fsync is fast.'
            : `${disksAre} slow.`,
          canBeCpu: slow.every(hasFastFsync) && 'slow commits',
          effect: 'Reads and writes work, but every write is slow.',
          dont: 'take a voter down until the disks recover',
        }),
    support,
    consequences: [...memberConsequences, ...slowLeader],
    evidence: [
      ...slow.map(
        (member) => `${member.label}: ${readingTexts(member, ['walFsyncP99', 'backendCommitP99']).join(', ')}`,
      ),
      detail('likely causes: shared storage, a shared host, or too many writes'),
    ],
    steps: [
      onHost(`on each host, ${worst?.member.label ?? 'the slowest'} first`, 'iostat -x 1'),
      'Check what the volumes share: a datastore, a backup window or a snapshot job',
    ],
  };
}

/** A member without metrics that falls behind: its disk can only be guessed at, so the text says what would show it. */
function diskWithoutMetrics(context: CauseContext): PossibleCause[] {
  return context.view.members.flatMap((member) => {
    const support = findingsOf(context, ['apply-backlog', 'follower-lag'], member.id);
    if (member.access !== 'api-only' || support.length === 0) return [];
    return {
      about: member,
      confidence: 'low',
      headline: `${member.label} is lagging.`,
      support,
      evidence: [
        ...readingTexts(member, ['raftIndexLag', 'applyBacklog']),
        'it exposes no metrics, so the cause (disk, CPU or network) is unknown',
      ],
      steps: [
        onHost(member, 'iostat -x 1 3; top'),
        'Expose its metrics (--metrics-urls, or etcdoc serve on that host), then check again',
      ],
    };
  });
}

/** "its fsync takes 38 ms, the others' at most 4 ms (p99)". */
function slowText({ readings }: MemberView, others: number | undefined): Optional<string> {
  const { walFsyncP99, backendCommitP99 } = readings;
  if (walFsyncP99.value === undefined || walFsyncP99.level === 'ok')
    return backendCommitP99.value !== undefined && `commit p99 is ${formatSeconds(backendCommitP99.value)}`;
  const compared = others === undefined ? '' : ` (other members: ${formatSeconds(others)} at most)`;
  return `fsync p99 is ${formatSeconds(walFsyncP99.value)}${compared}`;
}

/** Whether the other voters can go on without it when one more of them fails. */
function slowDiskEffect({ view: { quorum, members } }: CauseContext, member: MemberView): string {
  if (member.role === 'leader') return 'It is the leader, so every write waits for this disk.';
  if (member.role === 'learner') return 'Reads and writes work, because a learner does not vote.';
  const fast = otherVoters(members, member).filter((one) => !isOutOfBounds(one, 'walFsyncP99')).length;
  if (fast < quorum.needed) return 'Reads work. Every write waits for a slow disk.';
  return fast - 1 < quorum.needed
    ? 'Reads and writes work. If another member fails, every write waits for this disk.'
    : 'Reads and writes work without this disk.';
}

function dontDrain({ view: { members } }: CauseContext, member: MemberView): string | undefined {
  const others = otherVoters(members, member);
  const names = others.length > 3 ? 'another voter' : namesOf(others, 'or');
  return others.length === 0 ? undefined : `drain or restart ${names} until ${member.label} recovers`;
}

function ledRecently({ view }: CauseContext, { id }: MemberView): boolean {
  return view.leader.spans.some((span) => span.id === id && span.toAt > view.at - 900_000);
}

function writeCountText({ readings }: MemberView): string | undefined {
  const { observations, windowSeconds } = readings.walFsyncP99;
  if (observations === undefined) return undefined;
  return `${observations} fsyncs in ${windowSeconds === undefined ? 'the window' : `${Math.round(windowSeconds)} s`}`;
}
