import { hasAlarm } from './alarms.ts';
import type { ClusterSample, ErrorCode, MemberSample, MetricsSample, SampleError } from './sample.ts';
import { sumSeries } from './series-index.ts';

/** Which of gRPC and /metrics respond, if only with a refusal. An `indirect` member is seen only through its peers. */
export const accessKinds = ['full', 'api-only', 'metrics-only', 'down', 'indirect'] as const;

export type Access = (typeof accessKinds)[number];

export function getAccess(member: MemberSample): Access {
  if (member.status) return member.metrics ? 'full' : 'api-only';
  if (member.metrics) return 'metrics-only';
  if (isRefusal(member.statusError)) return 'api-only';
  return isWitnessed(member) ? 'indirect' : 'down';
}

/** Whether its peers or its daemon show that the member runs, although etcdoc cannot use its API. */
export const isWitnessed = ({ witness }: MemberSample): boolean => witness?.isRunning === true;

/** Whether the member serves clients only on its own host, which is not this one. */
export const hasPrivatePort = ({ witness }: MemberSample): boolean => witness?.reason === 'private-port';

/** Whether calls to the member's API cannot work from here, which is not a fault of the member. */
export const isOutOfReach = (member: MemberSample): boolean =>
  member.witness !== undefined && member.statusError?.kind === 'address';

/** Whether etcd itself refused a call, which proves that it is running. */
export const isRefusal = (error: SampleError | undefined): boolean => error?.kind === 'auth' || isLeaderless(error);

/** Whether etcd refused a call because it needs a leader to authenticate the user. */
export const isLeaderless = (error: SampleError | undefined): boolean => error?.code === 'no-leader';

export function getMetricsRoute({ relay }: MetricsSample): 'direct' | 'daemon' | 'port-forward' {
  if (relay === undefined) return 'direct';
  return relay.pod === undefined ? 'daemon' : 'port-forward';
}

/** Whether etcdoc reads the member's host itself, rather than through a daemon. */
export const isOnThisHost = ({ host }: MemberSample): boolean => host !== undefined && host.from === undefined;

export const hasResponded = (member: MemberSample): boolean => getAccess(member) !== 'down';

/** Whether etcd rejects Status, because authentication is enabled and we have no user or lack the root role. */
export const isStatusDenied = ({ status, statusError }: MemberSample): boolean =>
  status === undefined && statusError?.kind === 'auth';

/** A member without data can still be healthy. */
export const hasNoData = ({ status, metrics }: MemberSample): boolean => status === undefined && metrics === undefined;

export const isFullyDenied = (member: MemberSample): boolean => isStatusDenied(member) && hasNoData(member);

/** Whether the host itself did not respond, because it is powered off or unreachable from here. */
export const isHostUnreachable = (error: SampleError | undefined): boolean =>
  error?.code === 'no-route' || error?.code === 'connect-timeout';

/** Whether the host is up, and refuses or resets connections. */
export const isConnectionRejected = (error: SampleError | undefined): boolean =>
  error?.code === 'port-closed' || error?.kind === 'reset';

/** Whether the scrape was skipped on purpose, as by `check --quick`. A failed scrape has an error. */
export const isScrapeSkipped = ({ metrics, metricsError }: MemberSample): boolean =>
  metrics === undefined && metricsError === undefined;

const closedCodes = new Set<ErrorCode | undefined>(['port-closed', 'grpc-only', 'no-route', 'connect-timeout']);

/** The URL of a metrics page that is exposed but too slow, which is a symptom rather than a setting. */
export const findStalledScrapeUrl = ({ metricsError }: MemberSample): string | undefined =>
  metricsError?.attempts?.find(({ code }) => code === 'response-timeout')?.url;

/** Says in a few words why a member has no metrics. `metricsError` has the error of each URL. */
export function summarizeMetricsError({ metricsError, tunnelError }: MemberSample): string | undefined {
  if (tunnelError !== undefined) return tunnelError.text;
  const { attempts = [], text } = metricsError ?? {};
  const isClosed = attempts.length > 1 && attempts.every(({ code }) => closedCodes.has(code));
  return isClosed ? 'not exposed to this host' : text;
}

/** Whether etcdoc could not send its request, which says nothing about the member. */
export const hasLocalError = (member: MemberSample): boolean => member.statusError?.kind === 'local';

/** Whether etcdoc knows no usable address for the member, which says nothing about its health. */
export const lacksAddress = (member: MemberSample): boolean =>
  member.statusError?.kind === 'address' && !isWitnessed(member);

/** Whether the only evidence is that its peers have no connection to it. It could be running behind a partition. */
export const isLostByPeers = ({ statusError }: MemberSample): boolean => statusError?.code === 'lost-by-peers';

/** Whether only the port-forward to a running member is missing. */
export const isReconnecting = ({ statusError }: MemberSample): boolean => statusError?.code === 'reconnecting';

/** The ID prefix of a Kubernetes node whose member is not identified yet. */
export const placeholderPrefix = 'node/';

export const hasPlaceholderId = ({ id }: MemberSample): boolean => id.startsWith(placeholderPrefix);

/** Whether a port-forward is the only way to the member, and has failed. */
export const hasOnlyTunnel = ({ endpoint, tunnelError }: MemberSample): boolean =>
  endpoint === '' && tunnelError !== undefined;

/** Whether there is no data for a reason on etcdoc's side, which says nothing about the member's health. */
export const isUnobservable = (member: MemberSample): boolean =>
  hasNoData(member) && (hasLocalError(member) || isStatusDenied(member) || lacksAddress(member) || isWitnessed(member));

/** Whether authentication hides the alarms. The Status of any one member would list all of them. */
export const areAlarmsHidden = (members: readonly MemberSample[]): boolean =>
  members.some(isStatusDenied) && members.every(({ status }) => status === undefined);

/** A member that was added but never started has a peer URL, but no name or client URL. */
export const isUnstarted = (member: MemberSample): boolean =>
  member.name === '' && member.clientUrls.length === 0 && member.peerUrls.length > 0 && !hasResponded(member);

/** A member that is listed only because of --initial-cluster. Any data on its host is from another cluster. */
export const hasNeverJoined = (member: Pick<MemberSample, 'name' | 'peerUrls' | 'clientUrls'>): boolean =>
  member.name !== '' && member.clientUrls.length === 0 && member.peerUrls.length > 0;

/** Returns undefined if the member did not respond. */
export function seesLeader(member: MemberSample): boolean | undefined {
  if (member.status) {
    return member.status.leaderId !== undefined && !member.status.errors.some((error) => error.includes('no leader'));
  }
  if (isLeaderless(member.statusError)) return false;
  const seen = member.metrics && sumSeries(member.metrics.set, 'etcd_server_has_leader');
  return seen === undefined ? undefined : seen > 0;
}

/** Returns undefined if no member responded. */
export function anySeesLeader(members: readonly { readonly sample: MemberSample }[]): boolean | undefined {
  const reports = members.map(({ sample }) => seesLeader(sample)).filter((seen) => seen !== undefined);
  return reports.length === 0 ? undefined : reports.includes(true);
}

type MemberIdentity = Pick<MemberSample, 'id' | 'name'>;

/** The display name of a member: its name, or the first digits of its id until it has one. */
export const getMemberLabel = (member: MemberIdentity): string => member.name || member.id.slice(0, 8);

/** Adds the first digits of the id if several members have the same name: `default:8e9e`. */
export function getUniqueLabel(members: readonly MemberIdentity[], member: MemberIdentity): string {
  const others = members.filter(({ id, name }) => name === member.name && id !== member.id);
  if (member.name === '' || others.length === 0) return getMemberLabel(member);
  const digits = member.id.slice(0, 4);
  return `${member.name}:${others.some(({ id }) => id.startsWith(digits)) ? member.id : digits}`;
}

/** Falls back to the id if there is no such member. */
export function findLabelById(members: readonly { readonly id: string; readonly label: string }[], id: string): string {
  return members.find((member) => member.id === id)?.label ?? id;
}

/** Whether the members are known, from etcd's member list or as Kubernetes nodes. Otherwise there can be more. */
export const areMembersKnown = ({ clusterId, kubernetes }: Pick<ClusterSample, 'clusterId' | 'kubernetes'>): boolean =>
  clusterId !== undefined || kubernetes !== undefined;

/** The voters of one sample. Learners have no vote; members that were added but never started have one. */
export type VoterCounts = {
  readonly polled: readonly MemberSample[];
  /** Voters that returned Status or metrics, or said that they have no leader. */
  readonly responded: number;
  /** Voters without data for a reason on etcdoc's side. */
  readonly unobservable: number;
  /** Voters that respond and see a leader. */
  readonly healthy: number;
  /** Listed voters that were not polled also count toward `unobservable` and `needed`. */
  readonly unpolled: number;
  readonly needed: number;
  /** Whether any member sees a leader, learners included. */
  readonly hasLeader: boolean;
};

export function countVoters(sample: Pick<ClusterSample, 'members' | 'unasked'>): VoterCounts {
  const polled = sample.members.filter((member) => !isLearner(member));
  const unpolled = sample.unasked?.filter(({ learner }) => !learner).length ?? 0;
  return {
    polled,
    unpolled,
    responded: polled.filter((member) => !hasNoData(member) || isLeaderless(member.statusError)).length,
    unobservable: polled.filter(isUnobservable).length + unpolled,
    healthy: polled.filter((member) => seesLeader(member) === true).length,
    hasLeader: sample.members.some((member) => seesLeader(member) === true),
    needed: getQuorumSize(polled.length + unpolled),
  };
}

export const getQuorumSize = (voters: number): number => Math.floor(voters / 2) + 1;

export const canAcceptWrites = (sample: ClusterSample): boolean => countVoters(sample).hasLeader && !hasAlarm(sample);

/** The member's own Status is more recent than the member list. */
export const isLearner = (member: MemberSample): boolean => member.status?.learner ?? member.learner;

const slowStatusSeconds = 0.1;
const slowScrapeSeconds = 0.3;

/** Whether Status or the scrape was slow or timed out. */
export const hasSlowResponse = (member: MemberSample): boolean => hasSlowStatus(member) || hasSlowScrape(member);

export const hasSlowStatus = ({ status, statusError }: MemberSample): boolean =>
  status === undefined ? statusError?.kind === 'timeout' : status.rttSeconds >= slowStatusSeconds;

export const hasSlowScrape = ({ metrics, metricsError }: MemberSample): boolean =>
  metrics === undefined ? metricsError?.kind === 'timeout' : !metrics.relay && metrics.seconds >= slowScrapeSeconds;

/** The number changes when the member, by default the local one, has possibly restarted. */
export const countRestarts = ({ localEtcd }: ClusterSample, memberId = localEtcd?.memberId ?? ''): number =>
  localEtcd?.restarts[memberId] ?? 0;

/** A page that anybody can have written is no witness for another member, and proves nothing to a gate. */
export const hasUnverifiedPage = ({ metrics }: MemberSample): boolean => metrics?.relay?.isUnverified === true;
