import { type CommandStep, isPresent, type Optional } from '../../../model/core/step.ts';
import { compareVersions } from '../../../model/sample/versions.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { formatInteger, joinLabels, plural } from '../../../util/format.ts';
import { createStage, type Stage } from './guide.ts';
import { isParticipating } from './member-safety.ts';
import type { ReplacementEvidence } from './member-subject.ts';
import { createRemoveStep, requireOldMember } from './procedures/common-steps.ts';
import type { JoinContext } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { createFenceStage } from './service-steps.ts';
import {
  buildEtcdocCommand,
  buildSnapshotCommands,
  createHashStage,
  createUnforceStage,
  isMemberRunning,
} from './shared-steps.ts';
import { sh } from './steps/shell.ts';
import { type GuardedStep, renderStep } from './steps/step-record.ts';

/** The member is removed first and returns as a learner, so no stage raises the number of voters that must be up. */
const phases = ['remove', 'add', 'join', 'promote', 'verify'] as const;

export type Phase = (typeof phases)[number];

const maxSnapshotAgeSeconds = 3600;

/** `listed` is the member's current entry. One without a name is only removed. */
export function listReplacementStages(
  evidence: ReplacementEvidence,
  context: JoinContext,
  phase: Phase,
  listed: MemberView | undefined,
): Stage[] {
  const removal = listRemovalStages(evidence, context, phase === 'remove' ? listed : undefined);
  if (context.target.sample.name === '') return removal;
  const isAdded = isPast(phase, 'add');
  const unblock = isAdded ? undefined : createUnblockStage(evidence, listed);
  const join = listJoinStages(evidence, context, phase, listed);
  return [
    ...removal,
    createUnforceStage(evidence.view),
    unblock,
    // While the member list can still change, so can these commands.
    ...(unblock ? join.map((stage) => ({ ...stage, steps: [] })) : join),
  ].filter(isPresent);
}

const isPast = (phase: Phase, other: Phase): boolean => phases.indexOf(phase) > phases.indexOf(other);

/** `member` is undefined once it has been removed. */
function listRemovalStages(
  evidence: ReplacementEvidence,
  context: JoinContext,
  member: MemberView | undefined,
): Stage[] {
  const { target, via } = context;
  const title = `Remove ${target.label} from the cluster`;
  if (member === undefined) return target.sample.id === '' ? [] : [createStage('remove', title, [], { isDone: true })];
  const { snapshot, snapshotPath } = evidence;
  const isSaved =
    snapshot?.isRestorable === true &&
    snapshot.ageSeconds < maxSnapshotAgeSeconds &&
    snapshot.members.some(({ id }) => id === member.id);
  // Two voters that differ have no majority, so `snapshot` could pick the member that is being replaced.
  const pinned = member.sample.status !== undefined && evidence.view.quorum.voters < 3 ? via : undefined;
  const save = renderStep({
    commands: buildSnapshotCommands(evidence, sh`${snapshotPath}`, pinned),
    effect: 'This writes one file. The cluster does not change.',
    undo: 'Delete the file.',
  });
  return [
    createStage('snapshot', 'Save a snapshot', [save], { isDone: isSaved }),
    createStage('remove', title, pickProcedure(evidence).remove?.(context) ?? [createRemoveStep(context)]),
  ];
}

function listJoinStages(
  evidence: ReplacementEvidence,
  context: JoinContext,
  phase: Phase,
  listed: MemberView | undefined,
): Stage[] {
  const { target, via, commands, isNewHost } = context;
  const { label, sample } = target;
  const procedure = pickProcedure(evidence);
  const fence = phase === 'add' || phase === 'join' ? fenceOccupant(evidence, context) : undefined;
  const join = (...first: readonly Optional<string>[]) =>
    createStage('join', `Start ${label} without its old data`, [...first, ...procedure.join(context)], {
      isDone: isPast(phase, 'join'),
    });
  const hash = createHashStage(evidence, { isDue: false });
  if (procedure.addsMember(isNewHost))
    return [
      fence,
      join(phase === 'join' && 'If you have already done this, wait. Joining can take several minutes'),
      createStage('promote', `Wait until the distribution has made ${label} a voter`, []),
      hash,
    ].filter(isPresent);

  const add = describeChange(
    commands.etcdctl(via, 'member add', sample.name, '--learner', `--peer-urls=${sample.peerUrls.join()}`),
    'on "unhealthy cluster", retry in 5 seconds',
    { effect: 'A learner does not count toward quorum.', undo: 'Run rescue member with the new id.' },
  );
  // With authentication, older releases promote only at the leader.
  const leader = evidence.view.members.find((member) => member.role === 'leader' && member.sample.status) ?? via;
  const promote =
    listed &&
    isPast(phase, 'add') &&
    describeChange(commands.etcdctl(leader, 'member promote', listed.id), 'retry until it has caught up', {
      effect: `${label} then counts toward quorum.`,
      undo: 'A voter can only be removed.',
    });
  return [
    fence,
    createStage('add', `Add ${label} as a learner`, [add], { isDone: isPast(phase, 'add') }),
    join(),
    createStage('promote', `Promote ${label}`, [promote]),
    hash,
  ].filter(isPresent);
}

/** These need no guard, because etcd rejects a peer URL that is taken and an id that is not a learner's. */
const describeChange = (
  { where, command }: CommandStep,
  remark: string,
  description: Pick<GuardedStep, 'effect' | 'undo'>,
): GuardedStep => renderStep({ host: where, commands: [command], remark, ...description });

/** The join does not stop a running etcd, so that it cannot empty a healthy member. */
function fenceOccupant(evidence: ReplacementEvidence, context: JoinContext): Stage | undefined {
  const { occupant, view } = evidence;
  const { target, newId } = context;
  if (occupant === undefined || !isMemberRunning(occupant)) return undefined;
  const { status, clusterId, respondingId } = occupant;
  if (newId !== undefined && respondingId === newId) return undefined;
  let loss = 'Its data cannot be compared from here, and stays on its disk.';
  if (status !== undefined) {
    const cluster = clusterId === view.clusterId ? 'outside the cluster' : `in cluster ${clusterId}`;
    loss = `It runs ${cluster} at revision ${formatInteger(Number(status.revision))}, and can have the only copy of writes. Its data stays on its disk.`;
  }
  if (status === undefined && newId !== undefined)
    loss += ' If you have just started it as the new member, wait instead.';
  return createFenceStage(evidence, [target], {
    title: `Stop the etcd that runs on ${target.label}`,
    loss,
    requireOld: (paths) => requireOldMember(context, paths),
  });
}

/** etcd allows one learner by default, and older releases add no member while a voter is down. */
function createUnblockStage(evidence: ReplacementEvidence, listed: MemberView | undefined): Stage | undefined {
  const { view } = evidence;
  const blockers = view.members.filter(
    (member) => member !== listed && (!isVoter(member) || (!canAddWhileDown(view) && !isParticipating(view, member))),
  );
  if (blockers.length === 0) return undefined;
  return createStage(
    'unblock',
    `Make ${joinLabels(blockers)} ${plural(blockers, 'a healthy voter or remove it', 'healthy voters or remove them')}, or etcd rejects a new member`,
    blockers.map(({ label, role, sample }) => ({
      ...(role === 'unstarted' && { where: `finish adding the member at ${sample.peerUrls.join()}, or remove it` }),
      command: buildEtcdocCommand(evidence, sh`rescue member ${label}`),
    })),
  );
}

const canAddWhileDown = ({ versions: [oldest = ''] }: ClusterView): boolean =>
  compareVersions(oldest, compareVersions(oldest, '3.6.0') < 0 ? '3.5.30' : '3.6.11') >= 0;
