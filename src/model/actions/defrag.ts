import { isLoopback } from '../basics/loopback.ts';
import { hostIn } from '../commands/endpoint.ts';
import { isOn } from '../view/alarms.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { cautionsFor, defragSeconds } from './defrag-cautions.ts';
import { named, whyNotNow } from './members.ts';
import {
  type ActionPlan,
  confirmCluster,
  confirmMember,
  type DefragDue,
  type DefragmentStep,
  type DisarmStep,
  type NoPlan,
  type PlanStep,
  refused,
} from './plan.ts';
import { type DiskHere, isDue, missingHere } from './room.ts';
import { stepVerdict } from './steps.ts';

export type DefragRequest = {
  /** Undefined for all members. */
  readonly members?: ChosenMembers | undefined;
  readonly due?: DefragDue | undefined;
  readonly compaction: boolean;
  /** Whether the leader hands over before its turn: it alone renews the leases of all clients. */
  readonly moveLeader: boolean;
  /** Whether to stop at a member whose data alone fills its quota. */
  readonly needsRoom?: boolean | undefined;
  /** Ends the alarm NOSPACE at the end; undefined leaves it. */
  readonly disarm?: Omit<DisarmStep, 'kind' | 'alarms'> | undefined;
  /** Of all members, leaves out those that name a loopback address only. */
  readonly excludeLocalhost?: boolean | undefined;
  /** Whether all members are looked at, and not only the chosen ones. */
  readonly wholeCluster: boolean;
};

/** The members at the endpoints that a person gave, and the endpoints that do not answer, with the reason. */
export type ChosenMembers = { readonly ids: readonly string[]; readonly problems: readonly string[] };

/** One member after the other, the leader last. */
export function planDefragmentation(view: ClusterView, request: DefragRequest, disk?: DiskHere): ActionPlan | NoPlan {
  const unfit = whyNotNow(view);
  if (unfit !== undefined) return unfit;
  if (request.members?.problems.length) return refused(request.members.problems.join('; '));
  const chosen = view.members.filter(({ id }) => request.members?.ids.includes(id) ?? true);
  const skipped = chosen.flatMap((member) => whyLeftOut(member, request) ?? []);
  const able = chosen.filter((member) => whyLeftOut(member, request) === undefined);
  const [only, ...others] = able;
  if (only === undefined) return refused(skipped.join('; ') || 'no member is selected');
  const isOne = others.length === 0;
  // A compaction can make the copy small enough.
  const noRoom = isOne && !request.compaction ? missingHere(only, view, disk) : undefined;
  if (noRoom !== undefined) return refused(noRoom, 'free disk space first');
  const steps: PlanStep[] = [
    ...(request.compaction ? [{ kind: 'compact' } as const] : []),
    ...able.map((member) => stepFor(member, view, request)),
    ...(request.disarm === undefined
      ? []
      : ([{ kind: 'disarm', alarms: ['NOSPACE'], ...request.disarm }, { kind: 'try-write' }] as const)),
  ];
  return {
    action: 'defrag',
    title: isOne ? `defragment ${only.label}` : `defragment ${able.length} members, one at a time`,
    steps: leaderLast(steps, view),
    skipped,
    cautions: cautionsFor(view, able, request, disk),
    confirm: isOne ? confirmMember(only) : confirmCluster(view),
    adapt: inTurn,
    next: (now, isDone) =>
      isDone && isOn(now, 'NOSPACE')
        ? {
            where: 'the NOSPACE alarm is still active and blocks writes until it is disarmed',
            command: 'etcdoc disarm',
          }
        : undefined,
  };
}

function whyLeftOut(member: MemberView, { members, excludeLocalhost }: DefragRequest): string | undefined {
  if (!isVoter(member)) return `${member.label} is skipped: learners reject defragmentation`;
  const isLocal = member.sample.clientUrls.every((url) => isLoopback(hostIn(url) ?? ''));
  if (members !== undefined || excludeLocalhost !== true || !isLocal) return undefined;
  return `${member.label} is skipped: it advertises only a loopback address`;
}

function stepFor(member: MemberView, view: ClusterView, { due, moveLeader, needsRoom }: DefragRequest): DefragmentStep {
  const { dbSizeBytes, dbInUseBytes } = member.readings;
  return {
    kind: 'defragment',
    member: named(member),
    sizeBytes: dbSizeBytes.value,
    inUseBytes: dbInUseBytes.value,
    seconds: defragSeconds(member),
    leads: member.id === view.leader.id,
    handsOver: moveLeader && view.members.filter(isVoter).length > 1,
    needsRoom,
    due: due && { ...due, now: isDue(member, due, view) ?? false },
  };
}

/** What comes next, now that the cluster is as it is: when it is the turn of the leader, it hands over before if it is to. */
function inTurn(steps: readonly PlanStep[], view: ClusterView): readonly PlanStep[] {
  const [next, ...rest] = leaderLast(steps, view);
  const hasTurn = next?.kind === 'defragment' && next.handsOver && next.member.id === view.leader.id;
  if (!hasTurn || stepVerdict(next, view).go !== 'on') return next === undefined ? [] : [next, ...rest];
  return [{ kind: 'move-leader', from: next.member }, { ...next, handsOver: false }, ...rest];
}

/** The member that leads now comes after the others. */
function leaderLast(steps: readonly PlanStep[], { leader }: Pick<ClusterView, 'leader'>): readonly PlanStep[] {
  const leads = (step: PlanStep) => step.kind === 'defragment' && step.member.id === leader.id;
  const last = steps.findLastIndex(({ kind }) => kind === 'defragment');
  const [own, others] = [steps.filter(leads), steps.filter((step) => !leads(step))];
  return others.toSpliced(last + 1 - own.length, 0, ...own);
}
