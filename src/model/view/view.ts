import type { Reading } from '../basics/reading.ts';
import type { RuleSetId } from '../basics/rules-option.ts';
import type { Level } from '../basics/severity.ts';
import type { NodeSteps } from '../history/node-steps.ts';
import type { Change } from '../history/value-changes.ts';
import type { WritesState } from '../history/writes-pause.ts';
import type { OwnMetrics, Readings } from '../metrics/own-metrics.ts';
import type { MetricId } from '../metrics/registry.ts';
import type { SilentPair } from '../metrics/silent-links.ts';
import type { ChangedBounds, Waits } from '../metrics/thresholds.ts';
import type { Access } from '../sample/access.ts';
import type { RaisedAlarm } from '../sample/alarms.ts';
import type { EndpointSample, LockProblem, MaintenanceLock, MemberSample, UnaskedMember } from '../sample/sample.ts';
import type { Cause } from './cause.ts';
import type { ControlPlaneView } from './control-plane.ts';
import type { Alert, EventEntry, Finding, UnmeasuredCheck } from './finding.ts';
import type { Happening } from './happening.ts';
import type { MemberState } from './member-state.ts';
import type { WritesView } from './writes-view.ts';

/** All that the screen, the reports and /metrics show of one moment. It is derived from raw samples and never stored. */
export type ClusterView = {
  /** The sample's own time, wall ms. */
  readonly at: number;
  readonly intervalSeconds: number;
  readonly windowSeconds: number;
  /** The rule set from which the findings are, when it takes the place of etcdoc's own checks. */
  readonly rules?: RuleSetId | undefined;
  /** The bounds that the configuration changed; see `boundsOf`. */
  readonly bounds?: ChangedBounds | undefined;
  readonly waits?: Waits | undefined;
  /** The metrics of the config file; each member has a reading of them. */
  readonly ownMetrics?: OwnMetrics | undefined;
  /** How much of the window the history covers, in seconds. */
  readonly historySeconds: number;
  readonly clusterId?: string | undefined;
  readonly freshness: Freshness;
  readonly quorum: Quorum;
  readonly leader: Leadership;
  /** Whether the leader keeps changing, by the default limit. */
  readonly isLeaderUnstable?: boolean | undefined;
  /** Since when the leader has proposals in hand and commits nothing, wall ms; undefined while it commits. */
  readonly commitsNothingSince?: number | undefined;
  readonly term?: bigint | undefined;
  readonly revision?: bigint | undefined;
  readonly revisionPerSecond?: number | undefined;
  /** The median write rate before now, or before the current burst. */
  readonly usualWritesPerSecond?: number | undefined;
  readonly compactRevision?: number | undefined;
  /** etcd versions of the reachable members, lowest first; more than one during an upgrade. */
  readonly versions: readonly string[];
  readonly clusterVersion?: string | undefined;
  readonly storageVersion?: string | undefined;
  /** Numbers of the whole cluster; see totals.ts. */
  readonly totals: Readonly<Partial<Record<MetricId, number>>>;
  /** Alarms in force, one row per member that raised one, and one for each that has no member. */
  readonly alarms: readonly Alarm[];
  readonly members: readonly MemberView[];
  readonly endpoints: readonly EndpointSample[];
  /** Members of the cluster that `--no-expand` leaves out of `members`. */
  readonly unasked?: readonly UnaskedMember[] | undefined;
  readonly lock?: MaintenanceLock | undefined;
  readonly lockProblem?: LockProblem | undefined;
  /** See `ClusterSample`. */
  readonly given?: readonly string[] | undefined;
  /** Who writes; undefined where no log of a member can be read. */
  readonly writes?: WritesView | undefined;
  /** API servers, scheduler and controller manager; undefined where etcd holds no Kubernetes, or it is not read. */
  readonly controlPlane?: ControlPlaneView | undefined;
  /** Each maintenance of the node of a member that was seen, oldest first. */
  readonly nodeSteps?: readonly NodeSteps[] | undefined;
  /** The flags with which another command of etcdoc finds this cluster; none where it needs none. */
  readonly flags?: string | undefined;
  /** When writes worked and when they did not, oldest first. */
  readonly writesStates?: readonly Change<WritesState>[] | undefined;
  /** Problems of the collector itself. */
  readonly notices?: readonly string[] | undefined;
  /** Round trips in seconds, by the ids of the member that measures and of its peer. */
  readonly rtt: Readonly<Record<string, Readonly<Record<string, Reading>>>>;
  /** Followers of which one receives nothing from the other, by their ids. */
  readonly silentPairs?: readonly SilentPair[] | undefined;
  /** Worst first. */
  readonly findings: readonly Finding[];
  /** What explains the findings, worst first. */
  readonly causes: readonly Cause[];
  /** Where checks could not be made, and why. */
  readonly unmeasured?: readonly UnmeasuredCheck[] | undefined;
  /** Active first, worst first; then cleared, newest first. */
  readonly alerts: readonly Alert[];
  /** Newest first. */
  readonly events: readonly EventEntry[];
  /** The events, told as one line for each thing that happened; newest first. */
  readonly happenings?: readonly Happening[] | undefined;
};

/** `partial`: some members did not answer this poll; `stale`: no member has answered for more than three intervals. */
export type Freshness = { readonly state: 'complete' | 'partial' | 'stale'; readonly completeAt?: number | undefined };

export type Quorum = {
  readonly state: 'ok' | 'lost' | 'unknown';
  readonly voters: number;
  /** Voters that are available, see a leader, store entries and hold the same data as the others. */
  readonly healthy: number;
  /** Voters that were not asked or have no known address. They count as neither healthy nor lost. */
  readonly unknown?: number | undefined;
  readonly needed: number;
  /** How many more voters may fail before the quorum is lost. */
  readonly canLose: number;
};

export type Leadership = {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  /** Since when it is seen as the leader, wall ms. */
  readonly since?: number | undefined;
  /** How often the leader changed in the last hour, and how many seconds of that hour the history covers. */
  readonly changes: number;
  readonly changesSeconds: number;
  readonly last?: { readonly from?: string | undefined; readonly to?: string | undefined } | undefined;
  /** Who led when, over the whole history, oldest first; without an id while there was no leader. */
  readonly spans: readonly LeaderSpan[];
};

export type LeaderSpan = {
  readonly fromAt: number;
  readonly toAt: number;
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly term?: bigint | undefined;
};

/** `memberName` is '' where the alarm has no member. */
export type Alarm = RaisedAlarm & { readonly memberName: string };

export type Role = 'leader' | 'follower' | 'learner' | 'unstarted' | 'unknown';

/** The words of the HEALTH column; see health.ts. */
export type HealthWord =
  | 'DOWN'
  | 'HUNG'
  | 'STARTING'
  | 'DIVERGED'
  | 'UNSTARTED'
  | 'CORRUPT'
  | 'NOSPACE'
  | 'NOLEADER'
  | 'STALLED'
  | 'DEFRAG'
  | 'SLOW'
  | 'LAG'
  | 'WARN'
  | 'NOMETRICS'
  | 'UNKNOWN'
  | 'RESTARTED'
  | 'ok';

export type MemberView = {
  readonly id: string;
  /** The member's name, or the first 8 digits of its id until it has one. */
  readonly label: string;
  readonly role: Role;
  readonly state: MemberState;
  /** The state in one word. Unlike `state`, it reflects the configured thresholds. */
  readonly health: HealthWord;
  readonly level: Level;
  readonly access: Access;
  /** What is wrong with the member or missing from it, in one sentence. */
  readonly trouble?: string | undefined;
  readonly version?: string | undefined;
  /** Seconds since the member last answered; undefined when it never has. */
  readonly ageSeconds?: number | undefined;
  /** For how many seconds it has answered without a pause over one connection; undefined when it does not answer. */
  readonly seenSeconds?: number | undefined;
  /** When its process started, in wall ms on our clock. */
  readonly startedAt?: number | undefined;
  /** When its last restart was noticed, in wall ms. Without metrics this includes a restart that is only likely. */
  readonly restartedAt?: number | undefined;
  /** It was not seen to store an entry recently, so it is not known whether its disk works. */
  readonly untested?: boolean | undefined;
  /** One sample showed a revision that contradicts the other members. The next samples confirm or refute that. */
  readonly mayHaveDiverged?: boolean | undefined;
  /** Seconds since another daemon read the metrics that it passed on; undefined when they were read directly. */
  readonly relayAgeSeconds?: number | undefined;
  readonly readings: Readings;
  readonly alarms: readonly Alarm[];
  /** The raw sample behind this row, for the detail view. */
  readonly sample: MemberSample;
};
