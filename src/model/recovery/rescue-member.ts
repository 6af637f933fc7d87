import { joinLabels, plural } from '../../util/format.ts';
import { createCommands } from '../commands/commands.ts';
import { getDistributionProfile } from '../commands/distributions.ts';
import { isPresent, type Optional } from '../core/step.ts';
import { findVoterProblem } from '../maintenance/voter-problems.ts';
import { compareVersions } from '../sample/versions.ts';
import type { Cause } from '../view/cause.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import type { RescueHost } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { checkJoin, checkRemoval, isHashOutlier, isParticipating, listHealthyOthers } from './member-safety.ts';
import type { MemberSubject, ReplacementEvidence } from './member-subject.ts';
import { type JoinContext, type RescueTarget, sh } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import {
  buildEtcdocCommand,
  buildEtcdocCommandVia,
  buildSnapshotCommand,
  createDisarmStage,
  createHashStage,
  formatMemberPairs,
  toRescueTarget,
} from './shared-steps.ts';

/** The member is removed first and returns as a learner, so no stage raises the number of voters that must be up. */
const phases = ['remove', 'add', 'join', 'promote', 'verify'] as const;

type Phase = (typeof phases)[number];

const maxSnapshotAgeSeconds = 3600;

/** Plans the replacement of one member in a cluster that has quorum. */
export function planMemberRescue(evidence: ReplacementEvidence, subject: MemberSubject): RescueGuide {
  const { view, isNewHost } = evidence;
  const { listed, sample } = subject;
  const target = toRescueTarget(evidence, sample);
  const phase = findPhase(evidence, subject);
  if (listed && phase === 'verify') return concludeReplacement(evidence, listed);
  const refusal = listed ? phase === 'remove' && checkRemoval(evidence, listed) : checkJoin(evidence, sample);
  if (refusal) return refusal;
  const healthy = listHealthyOthers(view, listed).filter((member) => member.sample.status !== undefined);
  const via = healthy.find((member) => member.sample.name === evidence.host?.name) ?? healthy[0];
  if (via === undefined) return stopRescue('unknown', 'No other healthy voter responds.', 'Run this command on one');

  const context = createJoinContext(evidence, subject, toRescueTarget(evidence, via.sample));
  const hasName = sample.name !== '';
  const stages = [
    ...listRemovalStages(evidence, context, phase === 'remove' ? listed : undefined),
    ...(hasName ? listJoinStages(evidence, context, phase, listed) : []),
  ];
  const isDone = stages.every((stage) => stage.isDone);
  const rescue = (name: string) => sh`rescue member ${name} --peer-url ${sample.peerUrls.join()}`;
  const rerun = hasName ? rescue(target.label) + (isNewHost ? ' --new-host' : '') : sh`rescue member ${sample.id}`;
  const alive = findSignOfLife(view, listed);
  const state = alive?.headline ?? `${target.label} ${describePhase(evidence, phase, listed)}.`;
  return {
    result: isDone ? 'done' : 'planned',
    ...(alive && {
      evidence: [`${target.label} is alive, so it probably needs no replacement`, ...alive.why],
      advice: alive.do,
    }),
    headline: `${state} ${view.quorum.healthy}/${view.quorum.voters} voters up, ${view.quorum.needed} needed.`,
    cautions: listed && phase === 'remove' ? listRemovalCautions(evidence, listed) : [],
    stages,
    notes: hasName
      ? listHostNotes(evidence, phase)
      : [{ where: 'to add it again, with its --name as NAME', command: buildEtcdocCommand(evidence, rescue('NAME')) }],
    rerun: isDone ? undefined : buildRerun(evidence, context, rerun),
  };
}

/** The cause that shows that an unreachable member is running. It only adds advice, and permits nothing. */
function findSignOfLife({ causes }: ClusterView, member: MemberView | undefined): Cause | undefined {
  if (member?.access !== 'down') return undefined;
  const expected = member.sample.host?.etcdProcess?.state === 'stopped' ? 'member-hung' : 'partition';
  return causes.find(({ cause, subject }) => cause === expected && subject === member.id);
}

/** The member that is being replaced cannot stay the only endpoint. */
function buildRerun(evidence: ReplacementEvidence, { target, via }: JoinContext, args: string): string {
  const { connection, host } = evidence;
  const isLocal = host?.name !== undefined && host.name === target.sample.name;
  if (!isLocal && connection.endpoints?.join() !== target.sample.endpoint) return buildEtcdocCommand(evidence, args);
  return buildEtcdocCommandVia(evidence, args + (isLocal ? sh` --data-dir ${host.dataDir}` : ''), via);
}

function findPhase({ view, hashes }: ReplacementEvidence, { listed, sample }: MemberSubject): Phase {
  if (listed === undefined) return 'add';
  if (listed.role === 'unstarted') return isVoter(listed) || sample.name === '' ? 'remove' : 'join';
  if (!isVoter(listed)) return isParticipating(view, listed) || listed.state.kind === 'starting' ? 'promote' : 'remove';
  return isParticipating(view, listed) && !isHashOutlier(hashes, listed) ? 'verify' : 'remove';
}

function describePhase({ hashes }: ReplacementEvidence, phase: Phase, listed: MemberView | undefined): string {
  if (listed === undefined) return 'is not in the member list';
  if (phase === 'join') return 'was added as a learner and has not started yet';
  if (phase === 'promote') return 'has joined as a learner';
  if (isHashOutlier(hashes, listed)) return 'holds different data than the other members';
  return findVoterProblem(listed)?.text ?? 'is unhealthy';
}

function concludeReplacement(evidence: ReplacementEvidence, member: MemberView): RescueGuide {
  const { view, hashes } = evidence;
  const { label } = member;
  if (view.quorum.voters === 1) return checkRemoval(evidence, member) ?? stopRescue('nothing', `${label} is up.`);
  if (member.sample.status === undefined)
    return stopRescue('unknown', `${label} seems to be running, but it cannot be queried from here.`, {
      where: 'to find the cause',
      command: buildEtcdocCommand(evidence, 'check'),
    });
  const hash = createHashStage(evidence, true);
  if (!hash.isDone) {
    const differs = hashes?.level === 'critical';
    const headline = differs
      ? `The members hold different data, but the hashes do not single out ${label}.`
      : `${label} is a running voter, but not all members could be compared.`;
    return stopRescue(differs ? 'refused' : 'unknown', headline, ...hash.steps);
  }
  const disarm = createDisarmStage(evidence, view);
  return {
    result: disarm ? 'planned' : 'done',
    headline: `${label} is a running voter with the same data as the others.`,
    stages: [hash, disarm].filter(isPresent),
    notes: [
      evidence.isRegrowing
        ? { where: 'continue the recovery', command: buildEtcdocCommand(evidence, 'rescue quorum') }
        : 'To replace a healthy member, prepare it with etcdoc drain-ready, stop it and run this command again',
    ],
  };
}

function createJoinContext(
  evidence: ReplacementEvidence,
  { listed, sample }: MemberSubject,
  via: RescueTarget,
): JoinContext {
  const { view, distribution, connection, programs, host, isNewHost } = evidence;
  const commands = createCommands(distribution, connection, view);
  // An installed etcdctl needs neither a container runtime nor a running local member.
  const isInstalled = programs.hasEtcdctl && getDistributionProfile(distribution).wrapCommand === undefined;
  const { etcdctl } = isInstalled ? createCommands(undefined, connection, view) : commands;
  const members = [...view.members.filter((member) => member !== listed).map((member) => member.sample), sample];
  return {
    target: toRescueTarget(evidence, sample),
    via,
    host: host && hasSamePaths(host, sample.name) ? host : undefined,
    commands: { ...commands, etcdctl },
    initialCluster: formatMemberPairs(members, sample),
    isNewHost,
  };
}

/** A path that contains the local member's name is different on another host. */
function hasSamePaths({ name = '', dataDir, walDir = '', unit = '' }: RescueHost, targetName: string): boolean {
  const toWords = (text: string) => ` ${text.replace(/[^a-z\d]+/gi, ' ')} `;
  return name === '' || name === targetName || !toWords([dataDir, walDir, unit].join()).includes(toWords(name));
}

/** `member` is undefined once it has been removed. */
function listRemovalStages(
  evidence: ReplacementEvidence,
  context: JoinContext,
  member: MemberView | undefined,
): Stage[] {
  const { target, via, commands } = context;
  const title = `Remove ${target.label} from the cluster`;
  if (member === undefined) return target.sample.id === '' ? [] : [createStage('remove', title, [], true)];
  const { snapshot, snapshotPath } = evidence;
  const isSaved =
    snapshot?.isRestorable === true &&
    snapshot.ageSeconds < maxSnapshotAgeSeconds &&
    snapshot.members.some(({ id }) => id === member.id);
  const save = buildSnapshotCommand(evidence, snapshotPath, member.sample.status && via);
  const remove = pickProcedure(evidence).remove?.(context) ?? [commands.etcdctl(via, 'member remove', member.id)];
  return [
    createStage('snapshot', 'Save a snapshot', [{ command: save }], isSaved),
    createStage('remove', title, remove),
  ];
}

function listJoinStages(
  evidence: ReplacementEvidence,
  context: JoinContext,
  phase: Phase,
  listed?: MemberView,
): Stage[] {
  const { target, via, commands, isNewHost } = context;
  const { label, sample } = target;
  const procedure = pickProcedure(evidence);
  const isAutomatic = procedure.addsMember(isNewHost);
  const isPast = (other: Phase) => phases.indexOf(phase) > phases.indexOf(other);
  const add = commands.etcdctl(via, 'member add', sample.name, '--learner', `--peer-urls=${sample.peerUrls.join()}`);
  // With authentication, older releases promote only at the leader.
  const leader = evidence.view.members.find((member) => member.role === 'leader' && member.sample.status) ?? via;
  const promote = listed && isPast('add') && commands.etcdctl(leader, 'member promote', listed.id);
  const isJoining =
    isAutomatic && phase !== 'remove' && 'If you have already done this, wait. Joining can take several minutes';
  const unblock = isPast('add') ? undefined : createUnblockStage(evidence, listed);
  const stages: Optional<Stage>[] = [
    !isAutomatic &&
      createStage(
        'add',
        `Add ${label} as a learner`,
        [{ ...add, remark: 'on "unhealthy cluster", retry in 5 seconds' }],
        isPast('add'),
      ),
    createStage('join', `Start ${label} without its old data`, [isJoining, ...procedure.join(context)], isPast('join')),
    isAutomatic
      ? createStage('promote', `Wait until the distribution has promoted ${label}`, [])
      : createStage('promote', `Promote ${label}`, [promote && { ...promote, remark: 'retry until it has caught up' }]),
    createHashStage(evidence, false),
  ];
  // The member list, and with it these commands, can still change.
  return unblock
    ? [unblock, ...stages.filter(isPresent).map((stage) => ({ ...stage, steps: [] }))]
    : stages.filter(isPresent);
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

function listRemovalCautions({ view, hashes }: ReplacementEvidence, member: MemberView): string[] {
  const voters = view.quorum.voters - Number(isVoter(member));
  const spare = listHealthyOthers(view, member).length - (Math.floor(voters / 2) + 1);
  const { label, role, sample } = member;
  const differs = isHashOutlier(hashes, member);
  return [
    role !== 'unstarted' &&
      !differs &&
      `If ${label} can come back with its data, repair or start it instead. A removal cannot be undone.`,
    sample.statusError?.kind === 'cluster-mismatch' &&
      `A different cluster responds on ${label}. Make sure that it holds no data that you need.`,
    differs && voters === 1 && 'With two voters, the hashes cannot show whose data is correct.',
    role === 'leader' && `${label} is the leader, so writes pause for one election.`,
    spare === 0 && 'The cluster tolerates no failure until the new member is promoted.',
  ].filter(isPresent);
}

function listHostNotes({ isNewHost, distribution }: ReplacementEvidence, phase: Phase): string[] {
  if (phase === 'promote')
    return ['If it never catches up, read its log. To start over, stop it and run this command again'];
  if (phase === 'join') return [];
  return [
    !isNewHost &&
      'If the host is new or reinstalled, add --new-host. If its name or address changes, remove the old member first, then pass the new name and --peer-url',
    getDistributionProfile(distribution).newHostHint,
  ].filter(isPresent);
}
