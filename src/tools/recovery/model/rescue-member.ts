import { createCommands } from '../../../model/commands/commands.ts';
import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { isPresent } from '../../../model/core/step.ts';
import { findVoterProblem } from '../../../model/maintenance/voter-problems.ts';
import { getQuorumSize, hasNeverJoined, isWitnessed } from '../../../model/sample/access.ts';
import type { Cause } from '../../../model/view/cause.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { formatInteger } from '../../../util/format.ts';
import { isRebuilt, listFormerMembers } from './evidence.ts';
import { findNextStage, type RescueGuide, stopRescue } from './guide.ts';
import { checkJoin, checkRemoval, isHashOutlier, isParticipating, listHealthyOthers } from './member-safety.ts';
import { listReplacementStages, type Phase } from './member-stages.ts';
import type { MemberSubject, ReplacementEvidence } from './member-subject.ts';
import { questionRestore } from './old-cluster.ts';
import { questionHistory } from './other-history.ts';
import type { JoinContext } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import {
  buildEtcdocCommand,
  buildEtcdocCommandVia,
  createDisarmStage,
  createHashStage,
  createUnforceStage,
  formatMemberPairs,
  hasSamePaths,
  requireSamePlan,
  sharesPeerUrl,
  toRescueTarget,
} from './shared-steps.ts';
import { sh } from './steps/shell.ts';
import type { RescueStep, RescueTarget } from './steps/step-record.ts';
import { markUntested } from './untested.ts';

/** Plans the replacement of one member in a cluster that has quorum. */
export function planMemberRescue(evidence: ReplacementEvidence, subject: MemberSubject): RescueGuide {
  // A first server that has lost its data creates a cluster in which it is the only voter.
  const replacedId = evidence.view.quorum.voters > 1 ? subject.sample.id : undefined;
  return markUntested(evidence, questionHistory(evidence, replacedId) ?? planReplacement(evidence, subject));
}

function planReplacement(evidence: ReplacementEvidence, subject: MemberSubject): RescueGuide {
  const { view, files } = evidence;
  const { listed, sample } = subject;
  const phase = findPhase(evidence, subject);
  if (listed && phase === 'verify') return concludeReplacement(evidence, listed);
  const question = isRebuilt(files) ? questionRestore(evidence) : undefined;
  if (question !== undefined) return question;
  const refusal = checkPhase(evidence, subject, phase);
  if (refusal !== undefined) return refusal;
  const healthy = listHealthyOthers(view, listed).filter((member) => member.sample.status !== undefined);
  const via = healthy.find((member) => member.sample.name === evidence.host?.name) ?? healthy[0];
  if (via === undefined) return stopRescue('unknown', 'No other healthy voter responds.', 'Run this command on one');

  const viaTarget = toRescueTarget(evidence, via.sample);
  const rerun = buildRerun(evidence, toRescueTarget(evidence, sample), viaTarget);
  const context = createJoinContext(evidence, subject, { via: viaTarget, phase, rerun });
  const { label } = context.target;
  const stages = listReplacementStages(evidence, context, phase, listed);
  const next = findNextStage({ stages });
  const alive = findSignOfLife(view, listed);
  const state = alive?.headline ?? `${label} ${describePhase(evidence, phase, listed)}.`;
  return {
    result: next === undefined ? 'done' : 'planned',
    ...(alive && {
      evidence: [`${label} is alive, so it probably needs no replacement`, ...alive.why],
      advice: alive.do,
      begin: next?.id === 'snapshot' ? next.steps : undefined,
    }),
    headline: `${state} ${view.quorum.healthy}/${view.quorum.voters} voters up, ${view.quorum.needed} needed.`,
    cautions: [
      ...(listed && phase === 'remove' ? listRemovalCautions(evidence, listed) : []),
      ...warnIfJoinStopsWrites(evidence, listed),
    ],
    stages,
    notes: listNotes(evidence, subject, phase),
    rerun: next && rerun,
  };
}

function checkPhase(evidence: ReplacementEvidence, { listed, sample }: MemberSubject, phase: Phase) {
  if (listed === undefined) return checkJoin(evidence, sample);
  return phase === 'remove' ? checkRemoval(evidence, listed) : undefined;
}

/** The cause that shows that an unreachable member is running. It only adds advice, and permits nothing. */
function findSignOfLife({ causes }: ClusterView, member: MemberView | undefined): Cause | undefined {
  if (member?.access !== 'down') return undefined;
  const expected = member.sample.host?.etcdProcess?.state === 'stopped' ? 'member-hung' : 'partition';
  return causes.find(({ cause, subject }) => cause === expected && subject === member.id);
}

/** The member that is being replaced cannot stay the only endpoint. */
function buildRerun(evidence: ReplacementEvidence, { label, sample }: RescueTarget, via: RescueTarget): string {
  const { connection, host, isNewHost } = evidence;
  const named = sh`${label} --peer-url ${sample.peerUrls.join()}` + (isNewHost ? ' --new-host' : '');
  const args = `rescue member ${sample.name === '' ? sh`${sample.id}` : named}`;
  const isLocal = host?.name !== undefined && host.name === sample.name;
  if (!isLocal && connection.endpoints?.join() !== sample.endpoint) return buildEtcdocCommand(evidence, args);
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
  if (phase === 'join') return 'was added, but has not started';
  if (phase === 'promote')
    return listed.state.kind === 'starting'
      ? 'is a learner, but does not respond. It is still catching up, cannot reach its peers, or runs with its old data'
      : 'has joined as a learner';
  if (hasNeverJoined(listed.sample))
    return 'never joined this cluster. If its host has data, stop here and run etcdoc rescue quorum there, because that can be the only copy of an earlier cluster';
  if (isHashOutlier(hashes, listed)) return 'holds different data than the other members';
  return findVoterProblem(listed)?.text ?? 'is unhealthy';
}

function concludeReplacement(evidence: ReplacementEvidence, member: MemberView): RescueGuide {
  const { view, hashes } = evidence;
  const { label } = member;
  if (view.quorum.voters === 1) return checkRemoval(evidence, member) ?? stopRescue('nothing', `${label} is up.`);
  if (member.sample.status === undefined && !isWitnessed(member.sample))
    return stopRescue('unknown', `${label} seems to be running, but it cannot be queried from here.`, {
      where: 'to find the cause',
      command: buildEtcdocCommand(evidence, 'check'),
    });
  const hash = createHashStage(evidence, { isDue: true });
  if (!hash.isDone) {
    const differs = hashes?.level === 'critical';
    const headline = differs
      ? `The members hold different data, but the hashes do not single out ${label}.`
      : `${label} is a running voter, but not all members could be compared.`;
    return stopRescue(differs ? 'refused' : 'unknown', headline, ...hash.steps);
  }
  const remaining = [createUnforceStage(view), createDisarmStage(evidence, view)].filter(isPresent);
  return {
    result: remaining.length > 0 ? 'planned' : 'done',
    headline: `${label} is a running voter${hashes?.obstacle ? '. Its data was not compared' : ' with the same data as the others'}.`,
    stages: [hash, ...remaining],
    rerun: remaining.length > 0 ? buildEtcdocCommand(evidence, sh`rescue member ${label}`) : undefined,
    notes: [
      pickProcedure(evidence).afterJoin,
      isRebuilt(evidence.files)
        ? { where: 'continue the recovery', command: buildEtcdocCommand(evidence, 'rescue quorum') }
        : 'To replace a healthy member, prepare it with etcdoc drain-ready, stop it and run this command again',
    ].filter(isPresent),
  };
}

function createJoinContext(
  evidence: ReplacementEvidence,
  { listed, sample }: MemberSubject,
  { via, phase, rerun }: { via: RescueTarget; phase: Phase; rerun: string },
): JoinContext {
  const { view, distribution, connection, programs, host, isNewHost, snapshot, files } = evidence;
  const commands = createCommands(distribution, connection, view);
  // An installed etcdctl needs neither a container runtime nor a running local member.
  const isInstalled = programs.hasEtcdctl && getDistributionProfile(distribution).wrapCommand === undefined;
  const { etcdctl } = isInstalled ? createCommands(undefined, connection, view) : commands;
  const members = [...view.members.filter((member) => member !== listed).map((member) => member.sample), sample];
  const newId = phase === 'join' ? listed?.id : undefined;
  const known = [...(phase === 'remove' ? [sample] : []), ...(snapshot?.members ?? []), ...listFormerMembers(files)];
  const formerIds = known
    .filter((member) => member.id === sample.id || sharesPeerUrl(member, sample))
    .map(({ id }) => id);
  return {
    target: toRescueTarget(evidence, sample),
    via,
    host: host && hasSamePaths(host, sample.name) ? host : undefined,
    commands: { ...commands, etcdctl },
    initialCluster: formatMemberPairs(members, sample),
    isNewHost,
    isRegrowing: isRebuilt(files),
    newId,
    formerIds: [...new Set(formerIds)].filter((id) => id !== newId),
    requireNext: (id, runsHere) => (runsHere || via.sample.name === host?.name) && requireSamePlan(evidence, rerun, id),
  };
}

function listRemovalCautions({ view, hashes, occupant }: ReplacementEvidence, member: MemberView): string[] {
  const voters = view.quorum.voters - Number(isVoter(member));
  const spare = listHealthyOthers(view, member).length - getQuorumSize(voters);
  const { label, role, sample } = member;
  const differs = isHashOutlier(hashes, member);
  const revision = occupant?.status ? `, at revision ${formatInteger(Number(occupant.status.revision))}` : '';
  return [
    sample.statusError?.kind === 'cluster-mismatch' &&
      `A different cluster responds on ${label}${revision}. It has the only copy of its writes, so save what you need.`,
    role !== 'unstarted' &&
      !hasNeverJoined(sample) &&
      !differs &&
      `If ${label} can come back with its data, repair or start it instead.`,
    differs && voters === 1 && 'With two voters, the hashes cannot show whose data is correct.',
    role === 'leader' && `${label} is the leader, so writes pause for one election.`,
    spare === 0 && 'The cluster tolerates no failure until the new member is a running voter.',
  ].filter(isPresent);
}

/** A new voter raises the quorum before it runs. */
function warnIfJoinStopsWrites(evidence: ReplacementEvidence, listed: MemberView | undefined): string[] {
  const { view } = evidence;
  const others = view.members.filter((member) => member !== listed && isVoter(member));
  const keepsQuorum = listHealthyOthers(view, listed).length >= getQuorumSize(others.length + 1);
  const { addsVoterBefore } = pickProcedure(evidence);
  if (keepsQuorum || addsVoterBefore === undefined) return [];
  return [
    `Before ${addsVoterBefore}, the join stops all writes until the new etcd runs. If it cannot start, quorum is lost.`,
  ];
}

function listNotes(evidence: ReplacementEvidence, { sample }: MemberSubject, phase: Phase): RescueStep[] {
  const { isNewHost, distribution } = evidence;
  const rescue = (args: string) => buildEtcdocCommand(evidence, `rescue member ${args}`);
  if (sample.name === '')
    return [
      {
        where: 'to add it again, with its --name as NAME',
        command: rescue(sh`NAME --peer-url ${sample.peerUrls.join()}`),
      },
    ];
  if (phase === 'promote')
    return ['If it never catches up, read its log. To start over, stop it and run this command again'];
  if (phase === 'join')
    return [
      {
        where: 'if you have done this and it does not join, read its log; to start over',
        command: rescue(sh`${sample.id}`),
      },
    ];
  return [
    !isNewHost &&
      'If the host is new or reinstalled, add --new-host. If its name or address changes, remove the old member first, then pass the new name and --peer-url',
    getDistributionProfile(distribution).newHostHint,
  ].filter(isPresent);
}
