import { hasAlarm } from './alarms.ts';
import type { ClusterSample, MemberSample, SampleError } from './sample.ts';
import { total } from './series-index.ts';

/** What a member answers: full: gRPC and metrics; api-only: gRPC; metrics-only: metrics; down: neither. A refusal is an answer, too. */
export type Access = 'full' | 'api-only' | 'metrics-only' | 'down';

/** What the member answered in this sample. */
export function accessOf(member: MemberSample): Access {
  if (member.status) return member.metrics ? 'full' : 'api-only';
  if (member.metrics) return 'metrics-only';
  return refusesStatus(member) ? 'api-only' : 'down';
}

export const answered = (member: MemberSample): boolean => accessOf(member) !== 'down';

/** Whether the member answers, and does not tell us its Status: etcd has users, and we are none, or one without the role root. */
export const refusesStatus = ({ status, statusError }: MemberSample): boolean =>
  status === undefined && statusError?.kind === 'auth';

/** Whether nothing can be read of the member, although it may be well. */
export const tellsNothing = ({ status, metrics }: MemberSample): boolean =>
  status === undefined && metrics === undefined;

/** Whether it answers, and refuses us all of it. */
export const refusesAll = (member: MemberSample): boolean => refusesStatus(member) && tellsNothing(member);

/** Whether the host itself did not respond, because it is powered off or unreachable from here. */
export const isHostUnreachable = (error: SampleError | undefined): boolean =>
  error?.code === 'no-route' || error?.code === 'connect-timeout';

/** Whether any other member reports an active peer connection to this one. */
export const hasConnectedPeer = (members: readonly MemberSample[], id: string): boolean =>
  members.some(
    (peer) => peer.id !== id && peer.metrics && total(peer.metrics.set, 'etcd_network_active_peers', { Remote: id }),
  );

/** Whether its metrics page was left out on purpose, as by `check --quick`: where it could not be read, the error says why. */
export const metricsNotAsked = ({ metrics, metricsError }: MemberSample): boolean =>
  metrics === undefined && metricsError === undefined;

/** Whether etcdoc could not send its request, which says nothing about the member. */
export const notAsked = (member: MemberSample): boolean => member.statusError?.kind === 'local';

/** Whether no address is known that leads from here to the member, which says nothing about the member. */
export const lacksAddress = (member: MemberSample): boolean => member.statusError?.kind === 'address';

/** Whether it is our fault that nothing is known of the member: it says nothing about the member. */
export const isHidden = (member: MemberSample): boolean =>
  tellsNothing(member) && (notAsked(member) || refusesStatus(member) || lacksAddress(member));

/** Whether nobody tells which alarms are on, because etcd has users. Any Status tells all of them. */
export const hidesAlarms = (members: readonly MemberSample[]): boolean =>
  members.some(refusesStatus) && members.every(({ status }) => status === undefined);

/** Whether the member was added to the cluster but never started: until then it has a peer URL, but no name and no client URL. */
export const unstarted = (member: MemberSample): boolean =>
  member.name === '' && member.clientUrls.length === 0 && member.peerUrls.length > 0 && !answered(member);

/** Whether the member sees a leader; undefined when it did not answer. */
export function seesLeader(member: MemberSample): boolean | undefined {
  if (member.status) {
    return member.status.leaderId !== undefined && !member.status.errors.some((error) => error.includes('no leader'));
  }
  const seen = member.metrics && total(member.metrics.set, 'etcd_server_has_leader');
  return seen === undefined ? undefined : seen > 0;
}

/** Whether any member sees a leader; undefined when none answered. */
export function anySeesLeader(members: readonly { readonly sample: MemberSample }[]): boolean | undefined {
  const answers = members.map(({ sample }) => seesLeader(sample)).filter((seen) => seen !== undefined);
  return answers.length === 0 ? undefined : answers.includes(true);
}

/** A member's name for people: the first digits of its id until it has one. */
export const labelOf = (member: Pick<MemberSample, 'id' | 'name'>): string => member.name || member.id.slice(0, 8);

/** The label of the member with this id; the id itself when it is none of them. */
export const labelById = (members: readonly { readonly id: string; readonly label: string }[], id: string): string =>
  members.find((member) => member.id === id)?.label ?? id;

/** The voters of one sample. Learners have no vote; members that were added but never started have one. */
export type Voters = {
  readonly all: readonly MemberSample[];
  /** Answered, and told something. */
  readonly answered: number;
  /** Of these nothing is known, for reasons that are not theirs. */
  readonly hidden: number;
  /** Answered and sees a leader. */
  readonly healthy: number;
  /** Voters in the member list that were not asked. They are not in `all`, but they count as hidden and towards `needed`. */
  readonly unasked: number;
  readonly needed: number;
  /** Whether any member sees a leader, learners included. */
  readonly hasLeader: boolean;
};

export function votersOf(sample: ClusterSample): Voters {
  const all = sample.members.filter((member) => !isLearner(member));
  const unasked = sample.unasked?.filter(({ learner }) => !learner).length ?? 0;
  return {
    all,
    unasked,
    answered: all.filter((member) => !tellsNothing(member)).length,
    hidden: all.filter(isHidden).length + unasked,
    healthy: all.filter((member) => seesLeader(member) === true).length,
    hasLeader: sample.members.some((member) => seesLeader(member) === true),
    needed: Math.floor((all.length + unasked) / 2) + 1,
  };
}

/** Whether anybody could write: there is a leader, and no alarm is on. */
export const takesWrites = (sample: ClusterSample): boolean => votersOf(sample).hasLeader && !hasAlarm(sample);

/** What the member itself answers is newer than the member list. */
export const isLearner = (member: MemberSample): boolean => member.status?.learner ?? member.learner;
