import type { CheckId } from '../core/check-id.ts';
import type { IgnorableReason, RuleSetId } from '../core/option-values.ts';
import type { Reading } from '../core/reading.ts';
import type { Level } from '../core/severity.ts';
import type { RestartOutcome } from '../history/episodes/restart-detector.ts';
import type { LeaderLosses } from '../history/leader-losses.ts';
import type { LockProgress } from '../history/lock-progress.ts';
import type { ValueChange } from '../history/store/value-changes.ts';
import type { WritesState } from '../history/write-availability.ts';
import type { CustomMetrics, Readings } from '../metrics/custom-metrics.ts';
import type { MemberLatency } from '../metrics/latency/tracker.ts';
import type { MetricId } from '../metrics/registry.ts';
import type { SilentPair } from '../metrics/silent-links.ts';
import type { AlertDelays, CheckThresholds, LevelOverrides } from '../metrics/thresholds.ts';
import type { Access } from '../sample/access.ts';
import type { RaisedAlarm } from '../sample/alarms.ts';
import type { BackupSample } from '../sample/backup-sample.ts';
import type { LockProblem, MaintenanceLock } from '../sample/lock-sample.ts';
import type { LogSummary } from '../sample/log-sample.ts';
import type {
  CertificateSample,
  EndpointSample,
  KubernetesSource,
  MemberSample,
  UnpolledMember,
} from '../sample/sample.ts';
import type { Cause } from './cause.ts';
import type { Alert, EventEntry, Finding, UnmeasuredCheck } from './finding.ts';
import type { IndirectEvidence } from './members/indirect.ts';
import type { ReadState } from './members/member-reads.ts';
import type { MemberState } from './members/member-state.ts';
import type { PacketLoss } from './members/packet-loss.ts';
import type { Slowness } from './members/slowness.ts';
import type { Starvation } from './members/starvation.ts';
import type { ControlPlaneView } from './nodes/control-plane.ts';
import type { NodeSteps } from './nodes/node-phase.ts';
import type { NodeShortfall } from './nodes/node-return.ts';
import type { PlannedStop } from './nodes/planned-stop.ts';
import type { PastView } from './past.ts';
import type { TimelineEntry } from './timeline-entry.ts';
import type { WritesView } from './writes-view.ts';

/** Everything that the screen, reports and /metrics show of one moment. Derived from samples and never stored. */
export type ClusterView = {
  /** The time of the sample, in epoch ms. */
  readonly at: number;
  readonly intervalSeconds: number;
  readonly windowSeconds: number;
  /** The rule set that produced the findings, if one replaces the built-in checks. */
  readonly rules?: RuleSetId | undefined;
  /** Threshold overrides from the config file. */
  readonly levelOverrides?: LevelOverrides | undefined;
  /** The checks that the config file disables. Their metrics keep their levels. */
  readonly disabledChecks?: readonly CheckId[] | undefined;
  readonly backupThresholds?: CheckThresholds | undefined;
  readonly alertDelays?: AlertDelays | undefined;
  /** The metrics that the config file defines. Each member has readings for them. */
  readonly customMetrics?: CustomMetrics | undefined;
  /** How much of the window the history covers, in seconds. */
  readonly historySeconds: number;
  /** The time since the oldest sample, up to an hour. */
  readonly watchedSeconds: number;
  /** Undefined until etcdoc has looked back. */
  readonly past?: PastView | undefined;
  /** The history is too short to conclude that a cluster without visible writes is idle. */
  readonly isHistoryShort?: boolean | undefined;
  readonly clusterId?: string | undefined;
  readonly freshness: ViewFreshness;
  readonly quorum: Quorum;
  readonly leader: Leadership;
  /** Whether the leader keeps changing, by the default threshold. */
  readonly isLeaderUnstable?: boolean | undefined;
  /** Enough of the elections are known to have been failures. */
  readonly hasFailedOverOften?: boolean | undefined;
  /** Since when the leader has had pending proposals without committing any, in epoch ms. */
  readonly commitsStalledSince?: number | undefined;
  /** Whether the leader commits, or responds while no write is waiting. */
  readonly isLeaderWorking?: boolean | undefined;
  readonly term?: bigint | undefined;
  readonly revision?: bigint | undefined;
  readonly revisionPerSecond?: number | undefined;
  /** The median write rate before now, or before the current burst. */
  readonly baselineWritesPerSecond?: number | undefined;
  readonly compactRevision?: number | undefined;
  /** etcd versions of the reachable members, lowest first; more than one during an upgrade. */
  readonly versions: readonly string[];
  readonly clusterVersion?: string | undefined;
  readonly storageVersion?: string | undefined;
  /** Cluster-wide values. See `sumTotals`. */
  readonly totals: Readonly<Partial<Record<MetricId, number>>>;
  /** The active alarms: one per member that raised one, plus any without a member. */
  readonly alarms: readonly Alarm[];
  readonly members: readonly MemberView[];
  readonly endpoints: readonly EndpointSample[];
  /** Members of the cluster that `--no-expand` leaves out of `members`. */
  readonly unpolled?: readonly UnpolledMember[] | undefined;
  /** The value of the lock's key, which can be obsolete. See `findActiveLock`. */
  readonly lock?: MaintenanceLock | undefined;
  readonly lockProgress?: LockProgress | undefined;
  readonly lockProblem?: LockProblem | undefined;
  /** The cordoned members whose own `drain-ready` is waiting. Only `drain-ready` reads them. */
  readonly waitingIds?: readonly string[] | undefined;
  /** The conditions of the drain gate whose refusals the user has accepted with `--ignore`. */
  readonly ignoredReasons?: readonly IgnorableReason[] | undefined;
  /** Set only in the daemon, and only if a backup directory is known. */
  readonly backups?: BackupSample | undefined;
  /** See `AutoDiagnostics`. */
  readonly snapshotFileAt?: number | undefined;
  readonly logSummary?: LogSummary | undefined;
  /** The certificates in local files. Each member's sample has those that it serves. */
  readonly certificates?: readonly CertificateSample[] | undefined;
  readonly explicitEndpoints?: readonly string[] | undefined;
  /** Undefined if no member's WAL can be read. */
  readonly writes?: WritesView | undefined;
  /** Undefined if etcd holds no Kubernetes data, or that data is not read. */
  readonly controlPlane?: ControlPlaneView | undefined;
  /** Every observed maintenance of a member's node, oldest first. */
  readonly nodeSteps?: readonly NodeSteps[] | undefined;
  /** The flags, if any, that another etcdoc command needs to reach this cluster. */
  readonly connectionFlags?: string | undefined;
  /** The config file of RKE2 or K3s, if etcdoc runs on one of their servers. */
  readonly configFile?: string | undefined;
  /** Changes in write availability, oldest first. */
  readonly writeAvailability?: readonly ValueChange<WritesState>[] | undefined;
  /** Set if the cluster is seen only through a kubeconfig. */
  readonly kubernetes?: KubernetesSource | undefined;
  /** Why only a metrics page is read, if that is a fallback. */
  readonly fallbackReason?: string | undefined;
  readonly isEtcdAbsent?: boolean | undefined;
  /** Problems of the collector itself. */
  readonly notices?: readonly string[] | undefined;
  /** RTT in seconds, keyed by the id of the measuring member and then by the id of its peer. */
  readonly rtt: Readonly<Record<string, Readonly<Record<string, Reading>>>>;
  /** Pairs of follower ids in which one receives nothing from the other. */
  readonly silentPairs?: readonly SilentPair[] | undefined;
  /** Worst first. */
  readonly findings: readonly Finding[];
  /** Worst first. */
  readonly causes: readonly Cause[];
  readonly unmeasured?: readonly UnmeasuredCheck[] | undefined;
  /** Active first, worst first; then cleared, newest first. */
  readonly alerts: readonly Alert[];
  /** Newest first. */
  readonly events: readonly EventEntry[];
  /** Newest first. */
  readonly timeline?: readonly TimelineEntry[] | undefined;
};

/** `partial`: some members missed this poll. `stale`: no member has responded for more than three intervals. */
export type ViewFreshness = {
  readonly state: 'complete' | 'partial' | 'stale';
  readonly completeAt?: number | undefined;
};

export type Quorum = {
  readonly state: 'ok' | 'lost' | 'unknown';
  readonly voters: number;
  /** Voters that are available, see a leader, store entries and hold the same data as the others. */
  readonly healthy: number;
  /** Voters that were not queried or have no known address. They count as neither healthy nor lost. */
  readonly unknown?: number | undefined;
  readonly needed: number;
  /** How many more voter failures the cluster tolerates. */
  readonly canLose: number;
};

export type Leadership = {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  /** When this leader was elected or first observed, in epoch ms. */
  readonly since?: number | undefined;
  /** How often the leader changed in the last hour, and for how many seconds of that hour no change is missing. */
  readonly changes: number;
  readonly firstChangeAt?: number | undefined;
  readonly coveredSeconds: number;
  readonly last?: { readonly from?: string | undefined; readonly to?: string | undefined } | undefined;
  /** The leaders over the whole history, oldest first. A span without an id had no leader. */
  readonly spans: readonly LeaderSpan[];
};

export type LeaderSpan = {
  readonly fromAt: number;
  readonly toAt: number;
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly term?: bigint | undefined;
};

/** `memberName` is '' if the alarm has no member. */
export type Alarm = RaisedAlarm & { readonly memberName: string };

export type MemberRole = 'leader' | 'follower' | 'learner' | 'unstarted' | 'unknown';

/** The values of the HEALTH column. See health.ts. */
export type HealthLabel =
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
  | 'NOAPI'
  | 'UNKNOWN'
  | 'RESTARTED'
  | 'ok';

export type MemberView = {
  readonly id: string;
  /** The member's name, or the first 8 digits of its id until it has one. */
  readonly label: string;
  readonly role: MemberRole;
  readonly state: MemberState;
  /** The state in one word. Unlike `state`, it reflects the configured thresholds. */
  readonly health: HealthLabel;
  readonly level: Level;
  readonly access: Access;
  /** One sentence on the member's problem or missing data. */
  readonly problem?: string | undefined;
  readonly version?: string | undefined;
  /** Seconds since the member last responded. Undefined if it never has. */
  readonly ageSeconds?: number | undefined;
  /** How long the member has responded continuously on one connection. Undefined if it is not responding. */
  readonly observedUptimeSeconds?: number | undefined;
  /** When the process started, in epoch ms on the local clock. */
  readonly startedAt?: number | undefined;
  /** Whether any sample had its metrics. */
  readonly hasServedMetrics?: boolean | undefined;
  /** The uptime according to a recent metrics page on the same connection. */
  readonly recalledUptimeSeconds?: number | undefined;
  /** When the last restart was proven, in epoch ms. */
  readonly restartedAt?: number | undefined;
  /** Whether the member restarted in its last finished episode. */
  readonly lastOutcome?: RestartOutcome | undefined;
  /** Set while etcd is running, but the rest of its node is not. */
  readonly shortfall?: NodeShortfall | undefined;
  /** Set while the member is down and holds the maintenance lock. */
  readonly lockedStop?: PlannedStop | undefined;
  /** The member went down for a maintenance, but its host is up and a reboot does not explain its state. */
  readonly failsOnLiveHost?: boolean | undefined;
  /** Whether the member has not been seen storing an entry recently. */
  readonly isDiskUnverified?: boolean | undefined;
  /** What is usual for the member, and whether it is slow now. */
  readonly latency?: MemberLatency | undefined;
  /** The next five are the measurements behind issues. Whether the member has an issue is decided in `state`. */
  readonly slowness?: Slowness | undefined;
  readonly starvation?: Starvation | undefined;
  readonly packetLoss?: PacketLoss | undefined;
  readonly leaderLosses?: LeaderLosses | undefined;
  readonly slowWriteSeconds?: number | undefined;
  readonly reads: ReadState;
  /** Set while the member runs, but etcdoc cannot use its API. */
  readonly indirect?: IndirectEvidence | undefined;
  /** One of the two reads before the last was late. */
  readonly hadLateRead?: boolean | undefined;
  /** The ids of the peers to which its page shows no connection, if there are any. */
  readonly lostPeers?: readonly string[] | undefined;
  /** The member does not respond to etcdoc, but its peers still receive its messages. */
  readonly isHeardByPeers?: boolean | undefined;
  /** A longer history could show that the member has a slow network. */
  readonly mayHaveSlowNetwork?: boolean | undefined;
  /** A few more samples could confirm that its link loses packets, or that its database is about to be full. */
  readonly hasUnconfirmedTrend?: boolean | undefined;
  /** Why a write test through this member failed. */
  readonly writeError?: string | undefined;
  /** One sample showed a revision that contradicts the other members. The next samples confirm or refute that. */
  readonly mayHaveDiverged?: boolean | undefined;
  /** The age of metrics that a peer daemon relayed. Undefined if they were scraped directly. */
  readonly relayAgeSeconds?: number | undefined;
  readonly readings: Readings;
  readonly alarms: readonly Alarm[];
  readonly sample: MemberSample;
};

/** A placeholder, so that help and diagnostics can open before the first sample arrives. */
export const blankView: ClusterView = {
  at: 0,
  intervalSeconds: 0,
  windowSeconds: 0,
  historySeconds: 0,
  watchedSeconds: 0,
  freshness: { state: 'stale' },
  quorum: { state: 'unknown', voters: 0, healthy: 0, needed: 0, canLose: 0 },
  leader: { changes: 0, coveredSeconds: 0, spans: [] },
  versions: [],
  totals: {},
  alarms: [],
  members: [],
  endpoints: [],
  rtt: {},
  findings: [],
  causes: [],
  alerts: [],
  events: [],
};
