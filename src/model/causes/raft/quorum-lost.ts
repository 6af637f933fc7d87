import { formatInteger, joinLabels, plural } from '../../../util/format.ts';
import { addRemark, isPresent, onHost, prefixStep, type Step } from '../../core/step.ts';
import { measureMemberStreak } from '../../history/member-history.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { listPlannedAbsences } from '../../maintenance/cordons.ts';
import { areOtherHostsSilent } from '../../sample/absence.ts';
import { hasResponded, isLearner, isLostByPeers, isOnThisHost } from '../../sample/access.ts';
import { getCurrentState } from '../../view/members/member-state.ts';
import { isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
  slowRequestChecks,
} from '../cause-definition.ts';
import { getFindings, getSoleMember } from '../evidence.ts';
import { describeExhaustions } from '../host/exhaustion.ts';
import { concludeUnreachable, isHostUp, type MemberConclusion } from '../members/unreachable-member.ts';

export const quorumLost: CauseDefinition = {
  id: 'quorum-lost',
  title: 'quorum lost',
  outranks: ['partition', 'member-down', 'member-hung'],
  acceptsLocalReason: true,
  diagnostic: 'health',
  reportsDowntime: true,
  isInStatusLine: true,
  find: (context) => {
    const support = getFindings(context, ['quorum-lost']);
    const loss = support.length === 0 ? undefined : assessLoss(context);
    if (loss === undefined) return [];
    const cause = { ...describeLoss(context, loss), support };
    if (loss.isolated !== undefined) return withIsolatedHost(loss.isolated, cause);
    const { headline: lead, evidence } = cause;
    return {
      ...cause,
      describeRemainder: (member) => ({ lead, evidence, steps: describeLoss(context, loss, member).steps }),
    };
  },
};

type QuorumLoss = {
  readonly down: readonly MemberView[];
  /** Those of `down` that are not rebooting as planned, or all of them if there are none. */
  readonly failed: readonly MemberView[];
  /** The failed members that need something else than a start. */
  readonly alive: readonly (MemberConclusion & { readonly member: MemberView })[];
  /** How many voters must come back. */
  readonly missing: number;
  readonly isolated: MemberView | undefined;
};

function assessLoss(context: CauseContext): QuorumLoss | undefined {
  const { view } = context;
  const voters = view.members.filter(isVoter);
  const down = voters.filter(({ access }) => access === 'down');
  // If no missing voter has ever started, never-started and cluster-mismatch give the advice.
  if (down.every(({ role }) => role === 'unstarted')) return undefined;
  const missing = view.quorum.needed - (voters.length - down.length);
  const unexpected = down.filter((member) => !listPlannedAbsences(view).includes(member));
  // The cluster can spare the rebooting members, so the fault is among those that respond.
  if (unexpected.length === 0 && missing <= 0) return undefined;
  const failed = unexpected.length > 0 ? unexpected : down;
  const alive = failed
    .map((member) => ({ member, ...concludeUnreachable(context, member) }))
    .filter(
      ({ id, witnesses, member }) =>
        aliveConclusions.includes(id) || (id === 'unresponsive' && isHostUp(witnesses, member)),
    );
  return {
    down,
    failed,
    alive,
    missing,
    isolated: alive.length > 0 ? undefined : findIsolatedLocalMember(context, failed),
  };
}

const aliveConclusions: readonly MemberConclusion['id'][] = [
  'stopped',
  'disk-wait',
  'port-closed',
  'blocked',
  'host-up',
  'maybe-defragmenting',
];

/** Gives no start advice for `memberWithLocalReason`, whose reason has its own steps. */
function describeLoss(
  context: CauseContext,
  loss: QuorumLoss,
  memberWithLocalReason?: MemberView,
): Omit<PossibleCause, 'support'> {
  const { down, failed, alive, missing, isolated } = loss;
  const { needed } = context.view.quorum;
  const voters = context.view.members.filter(isVoter).length;
  const rebooting = down.filter((member) => !failed.includes(member));
  const errors = failed.map((member) => describeError(context, member));
  const exhaustions = describeExhaustions(context, down);
  const areDown =
    isolated === undefined &&
    alive.length === 0 &&
    down.every((member) => getCurrentState(member).kind === 'down' && !isLostByPeers(member.sample));
  const isRefused = alive.length === 0 && failed.every(({ sample }) => sample.statusError?.code === 'port-closed');
  const startable = failed.filter((member) => member !== memberWithLocalReason);
  const summary =
    rebooting.length > 0
      ? `${joinLabels(failed)} stopped responding while ${joinLabels(rebooting)} ${plural(rebooting, 'reboots', 'reboot')}`
      : `${down.length} of ${voters} voters ${plural(down, 'is', 'are')} ${areDown ? 'down' : 'unreachable'}`;
  return {
    confidence: areDown ? 'high' : 'medium',
    severity: 'critical',
    headline: `Quorum is lost: ${summary}.`,
    brief: rebooting.length > 0 ? summary : 'Quorum is lost',
    dont: 'delete a data directory or remove a member',
    consequences: [
      ...downtimeChecks,
      ...slowRequestChecks,
      'linearizable-read',
      'nothing-committed',
      ...down.flatMap(({ id }) => getFindings(context, ['member-down'], id)),
    ],
    evidence: [
      ...exhaustions.reasons,
      ...alive.map(({ member, state }) => `${member.label} ${state}`),
      ...(isRefused
        ? [`${joinLabels(failed)} ${plural(failed, 'refuses', 'refuse')} connections: etcd is not running`]
        : errors),
      `${voters - down.length} of ${voters} voters left, ${needed} needed${missing > 0 ? '' : ', but they elect no leader'}`,
      ...(isRefused ? errors.map(detail) : []),
    ],
    steps: [
      ...(memberWithLocalReason ? [] : exhaustions.steps),
      ...alive.flatMap(({ steps }) => steps.filter(isPresent).slice(0, 2)),
      adviseStart(context, startable, missing, isRefused),
      ...listFallbackSteps(context, loss, rebooting),
      ...startable
        .slice(0, Math.max(1, missing))
        .flatMap((member) => [context.commands.logs(member), context.commands.processStatus(member)]),
    ],
  };
}

/** If enough voters are running or rebooting, the cluster needs a network fix or time rather than a rebuild. */
function listFallbackSteps(
  context: CauseContext,
  { down, missing }: QuorumLoss,
  rebooting: readonly MemberView[],
): PossibleCause['steps'] {
  if (missing <= 0) return ['Check the network between the remaining voters'];
  return [
    ...adviseBackup(context, down),
    detail(adviseHostCheck(down)),
    rebooting.length >= missing
      ? `Otherwise wait for ${joinLabels(rebooting)}, which restores quorum too`
      : context.commands.rescueQuorum(`if ${plural(down, 'it', 'they')} cannot come back`),
  ];
}

/** The local member, if no other host responds at all. One broken link is then likelier than several failed hosts. */
function findIsolatedLocalMember({ view, moment }: CauseContext, down: readonly MemberView[]): MemberView | undefined {
  const local = getSoleMember(view.members.filter(({ sample }) => isOnThisHost(sample)));
  return local?.access !== 'down' && down.length > 1 && areOtherHostsSilent(moment.sample) ? local : undefined;
}

const withIsolatedHost = ({ label }: MemberView, cause: PossibleCause): PossibleCause => ({
  ...cause,
  headline: `${label} has no quorum: this host is cut off, or the other voters are down.`,
  brief: `${label} has no quorum`,
  steps: [
    onHost('on another voter', 'etcdoc check', 'if that has quorum, fix only the network of this host'),
    ...cause.steps,
  ],
});

function adviseStart(
  { commands }: CauseContext,
  down: readonly MemberView[],
  missing: number,
  isRefused: boolean,
): Step | undefined {
  if (missing <= 0 || down.length === 0) return undefined;
  const subset = missing === 1 ? joinLabels(down, 'or') : `${missing} of ${joinLabels(down)}`;
  const names = missing >= down.length ? joinLabels(down) : subset;
  return isRefused
    ? commands.startEtcd({ hosts: names, goal: 'to restore quorum' })
    : `Bring ${names} back to restore quorum`;
}

function adviseHostCheck(down: readonly MemberView[]): string | undefined {
  const unreachable = down.filter(({ sample }) => sample.statusError?.code !== 'port-closed');
  if (unreachable.length === 0) return undefined;
  return `Check on the hosts of ${joinLabels(unreachable)} whether etcd is running: members that are unreachable from here can still form a quorum`;
}

function describeError({ moment }: CauseContext, { id, label, sample }: MemberView): string {
  const seconds = measureMemberStreak(moment, id, (member) => !hasResponded(member));
  const duration = seconds ? `, for ${formatObservedDuration(moment, seconds)}` : '';
  return `${label}: ${sample.statusError?.text ?? 'no response'}${duration}`;
}

/** A snapshot is harmless and works without quorum, but only until the survivor restarts. */
function adviseBackup(context: CauseContext, down: readonly MemberView[]): PossibleCause['steps'] {
  const { commands, view } = context;
  const getRaftIndex = ({ sample }: MemberView) => sample.status?.raftIndex ?? 0n;
  const [survivor, ...others] = view.members
    .filter(({ sample }) => !isLearner(sample) && sample.status !== undefined)
    .sort((a, b) => Number(getRaftIndex(b) - getRaftIndex(a)));
  if (survivor === undefined) return [];
  const { label } = survivor;
  const revision = survivor.sample.status?.revision ?? 0n;
  const lostRevisions = findMaxRevision(context, down) - revision;
  // Without --no-expand, the command could pick a member that is slightly behind.
  const snapshot = commands.etcdoc(`snapshot${others.length > 0 ? ' --no-expand' : ''} backup.db`, undefined, survivor);
  const contents = lostRevisions > 0n ? `all but the last ${formatInteger(lostRevisions)} revisions` : 'all its data';
  // With discovery, etcdoc uses the member on the host where it runs.
  const host = commands.discoversLocalMember ? `on ${label}` : snapshot.where;
  const backup = prefixStep(`Back up ${label} now, while it has ${contents}`, { ...snapshot, where: host }, '. Run ');
  return [addRemark(backup, `up to revision ${formatInteger(revision)}`)];
}

/** How far back to look for the last revision of a member that is down. */
const maxRevisionAgeSeconds = 900;

function findMaxRevision({ moment }: CauseContext, down: readonly MemberView[]): bigint {
  const revisions = down.map(({ id, ageSeconds = Number.POSITIVE_INFINITY }) => {
    if (ageSeconds > maxRevisionAgeSeconds) return 0n;
    return moment.findLast((past) => past.member(id)?.status !== undefined)?.member(id)?.status?.revision ?? 0n;
  });
  return revisions.sort((a, b) => Number(b - a))[0] ?? 0n;
}
