import type { DiagnosticId } from './diagnostic.ts';

/** The traits that checks and causes share. Each definition declares its own, so no other list of ids exists. */
export type ProblemTraits = {
  /** The chart that shows the problem over time. The default is the load chart. */
  readonly chart?: ChartId | undefined;
  /** The diagnostic that investigates the problem. */
  readonly diagnostic?: DiagnosticId | undefined;
  /** The cluster states that the problem explains. In these states it takes the headline, whatever its severity. */
  readonly states?: readonly ClusterStateId[] | undefined;
  /** Problems about missing members turn into each other, so the headline and the timeline group them. */
  readonly reportsDowntime?: true | undefined;
};

/** The kinds of alerts that cause each other, worst first. In an `outage`, all writes fail. */
export const acuteGroups = ['outage', 'availability', 'performance'] as const;

export type AcuteGroup = (typeof acuteGroups)[number];

/** What a finding means for clients. A `delay` reaches all of them only if the leader or a majority has it. */
export type ClientImpact = 'failure' | 'delay';

export type ClusterStateId =
  | 'unreachable'
  | 'no-quorum'
  | 'no-leader'
  | 'no-commits'
  | 'corrupt'
  | 'nospace'
  | 'unknown-alarm'
  | 'too-few-voters'
  | 'no-tolerance'
  | 'cordons'
  | 'unhealthy'
  | 'denied'
  | 'notice';

/** Inhibit rules and causes select checks by these tags. */
export type CheckTag =
  | 'request' // Client requests are slow or fail.
  | 'server-error' // etcd returns errors, as it does during an alarm.
  | 'heartbeat' // The measurement depends on the leader's heartbeats.
  | 'latency' // The disk or the network is slow.
  | 'lag' // A member falls behind.
  | 'absence' // A missing member causes the finding.
  | 'election' // An election causes the finding.
  | 'load' // Too many requests cause the finding.
  | 'slow-leader'; // A slow leader causes the finding on all members.

export const chartIds = [
  'load',
  'fsync',
  'commit',
  'database',
  'round-trip',
  'behind',
  'backlog',
  'slow-requests',
  'answer-time',
  'cpu',
] as const;

export type ChartId = (typeof chartIds)[number];
