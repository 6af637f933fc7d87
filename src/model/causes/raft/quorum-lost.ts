import { formatInteger, joinLabels, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { addRemark, isPresent, type Optional, prefixStep, type Step } from '../../core/step.ts';
import { measureMemberStreak } from '../../history/member-history.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { hasResponded, isLearner } from '../../sample/access.ts';
import { compareVersions } from '../../sample/versions.ts';
import { getCurrentState } from '../../view/member-state.ts';
import { isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  type Detailed,
  detail,
  downtimeChecks,
  slowRequestChecks,
} from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { describeExhaustions } from '../host/exhaustion.ts';
import { formatInitialCluster } from '../members/join-steps.ts';
import { explainExit } from '../members/server-log-evidence.ts';

export const quorumLost: CauseDefinition = {
  id: 'quorum-lost',
  title: 'quorum lost',
  diagnostic: 'health',
  states: ['no-quorum'],
  reportsDowntime: true,
  isInStatusLine: true,
  inputs: 'Status of the voters',
  // The members that are down are the reason for the lost quorum, so their findings need no note about it.
  namedBy: ['quorum-lost', 'member-down'],
  find: (context) => {
    const support = getFindings(context, ['quorum-lost']);
    const voters = context.view.members.filter(isVoter);
    const down = voters.filter(({ access }) => access === 'down');
    // If no missing voter has ever started, never-started and cluster-mismatch give the advice.
    if (support.length === 0 || down.every(({ role }) => role === 'unstarted')) return [];
    const { needed } = context.view.quorum;
    const remaining = voters.length - down.length;
    const missing = needed - remaining;
    const isRefused = down.every(({ sample }) => sample.statusError?.code === 'port-closed');
    const verb = plural(down, 'refuses', 'refuse');
    const errors = down.map((member) => describeError(context, member));
    const exhaustions = describeExhaustions(context, down);
    const areDown = down.every((member) => getCurrentState(member).kind === 'down');
    const exit = explainExit(context, down);
    const failure = exit?.failure;
    const startable = down.filter((member) => failure === undefined || member !== exit?.member);
    // If enough voters are running, they need a network fix rather than a new cluster.
    const recovery = missing > 0 ? planRecovery(context, down) : undefined;
    return {
      confidence: areDown ? 'high' : 'medium',
      severity: 'critical',
      headline: `Quorum is lost: ${down.length} of ${voters.length} voters ${plural(down, 'is', 'are')} ${areDown ? 'down' : 'unreachable'}.${failure ? ` ${failure.brief}: ${failure.reason}.` : ''}`,
      brief: 'Quorum is lost',
      dont: 'delete a data directory or remove a member',
      support,
      consequences: [
        ...downtimeChecks,
        ...slowRequestChecks,
        'linearizable-read',
        ...down.flatMap(({ id }) => getFindings(context, ['member-down'], id)),
      ],
      evidence: [
        failure && `${exit.member?.label}: ${exit.evidence}`,
        ...exhaustions.reasons,
        ...(isRefused ? [`${joinLabels(down)} ${verb} connections: etcd is not running`] : errors),
        `${remaining} of ${voters.length} voters left, ${needed} needed${missing > 0 ? '' : ', but they elect no leader'}`,
        ...(isRefused ? errors.map(detail) : []),
      ],
      steps: [
        ...(failure?.steps ?? exhaustions.steps),
        adviseStart(startable, missing, isRefused),
        ...(recovery?.save ?? []),
        missing <= 0 && 'Check the network between the remaining voters',
        ...startable
          .slice(0, Math.max(1, missing))
          .flatMap((member) => [context.commands.processStatus(member), context.commands.logs(member)]),

        ...(recovery?.newCluster ?? []).map(detail),
      ],
    };
  },
};

function adviseStart(down: readonly MemberView[], missing: number, isRefused: boolean): string | undefined {
  if (missing <= 0 || down.length === 0) return undefined;
  const subset = missing === 1 ? joinLabels(down, 'or') : `${missing} of ${joinLabels(down)}`;
  const names = missing >= down.length ? joinLabels(down) : subset;
  return isRefused ? `Start etcd on ${names} to restore quorum` : `Bring ${names} back to restore quorum`;
}

function describeError({ moment }: CauseContext, { id, label, sample }: MemberView): string {
  const seconds = measureMemberStreak(moment, id, (member) => !hasResponded(member));
  const duration = seconds ? `, for ${formatObservedDuration(moment, seconds)}` : '';
  return `${label}: ${sample.statusError?.text ?? 'no response'}${duration}`;
}

type RecoveryPlan = {
  /** A backup is harmless, so it comes first. */
  readonly save: readonly Optional<Detailed<Step>>[];
  readonly newCluster: readonly Optional<Step>[];
};

/**
 * The last resort after quorum loss: a new cluster from the most up-to-date voter. Snapshots work without quorum, so
 * there is no need to restore an older one.
 */
function planRecovery(context: CauseContext, down: readonly MemberView[]): RecoveryPlan {
  const { commands, view } = context;
  const getRaftIndex = ({ sample }: MemberView) => sample.status?.raftIndex ?? 0n;
  const [survivor, ...others] = view.members
    .filter(({ sample }) => !isLearner(sample) && sample.status !== undefined)
    .sort((a, b) => Number(getRaftIndex(b) - getRaftIndex(a)));
  if (survivor === undefined) return { save: [], newCluster: [] };
  const { label } = survivor;
  const revision = survivor.sample.status?.revision ?? 0n;
  const lostRevisions = findMaxRevision(context, down) - revision;
  const distro = commands.recovery(survivor);
  // Without --no-expand, the command could pick a member that is slightly behind.
  const snapshot = commands.etcdoc(`snapshot${others.length > 0 ? ' --no-expand' : ''} backup.db`, undefined, survivor);
  // With discovery, etcdoc uses the member on the host where it runs.
  const backup = commands.discoversLocalMember ? { ...snapshot, where: `on ${label}` } : snapshot;
  const contents = lostRevisions > 0n ? `all but the last ${formatInteger(lostRevisions)} revisions` : 'all its data';
  const unreachable = down.filter(({ sample }) => sample.statusError?.code !== 'port-closed');
  const backupSteps = distro?.save ?? [
    addRemark(backup, `up to revision ${formatInteger(revision)}; works without quorum`),
  ];
  return {
    save: [
      `Back up ${label} now${distro?.save ? '' : ' with etcdoc snapshot'}: it still has ${contents}`,
      ...backupSteps.map(detail),
    ],
    newCluster: [
      unreachable.length > 0 &&
        `Check on the hosts of ${joinLabels(unreachable)} whether etcd is running: members that are unreachable from here can still form a quorum`,
      `Last resort, only if ${joinLabels(down)} cannot come back with ${plural(down, 'its', 'their')} data: create a new cluster from the data of ${label}. Do not restore an older snapshot:`,
      ...numberLastResort([
        ...(distro?.steps ?? listRestoreSteps(context, survivor, others, down)),
        commands.etcdoc('diagnose hashkv', 'final check: all members must hold the same data', survivor),
      ]),
    ],
  };
}

/** Marks each step, so that nobody mistakes it for routine advice when reading it alone. */
function numberLastResort(steps: readonly Optional<Step>[]): Step[] {
  return steps.filter(isPresent).map((step, index, list) => {
    const label = `last resort ${index + 1}/${list.length}`;
    return typeof step === 'string' ? `${label}: ${step}` : prefixStep(label, step, ', ');
  });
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

const newDirectory = 'restored.etcd';

/** Uses etcd's own tools, which write a new directory and leave the existing data untouched. */
function listRestoreSteps(
  { commands }: CauseContext,
  survivor: MemberView,
  others: readonly MemberView[],
  down: readonly MemberView[],
): readonly Optional<Step>[] {
  const { name, peerUrls, status } = survivor.sample;
  const isAtLeast = (version: string) => compareVersions(status?.version ?? version, version) >= 0;
  // Clients can have seen revisions that this member never received.
  const canBumpRevision = isAtLeast(isAtLeast('3.5.0') ? '3.5.10' : '3.4.28');
  const flags = [
    `--data-dir ${newDirectory} --name ${quoteShellArg(name)}`,
    formatInitialCluster([{ name, peerUrls }]),
    `--initial-advertise-peer-urls ${quoteShellArg(peerUrls.join(','))}`,
    // Without a new token the restore can compute the old cluster id, and old members that boot would rejoin it.
    '--initial-cluster-token "restored-$(date +%s)"',
    canBumpRevision && '--bump-revision 1000000000 --mark-compacted',
  ];
  const [next] = [...others, ...down].map(({ sample }) => sample);
  const urls = `--peer-urls=${next?.peerUrls.join(',') || 'PEER_URL'}`;
  return [
    {
      // etcdutl was added in 3.5.
      command: `${isAtLeast('3.5.0') ? 'etcdutl' : 'etcdctl'} snapshot restore backup.db ${flags.filter(isPresent).join(' ')}`,
      remark: 'leaves the old data directory untouched',
    },
    `Stop etcd on ${joinLabels([survivor, ...others])}. On ${survivor.label}, rename the data directory, put ${newDirectory} in its place with the same owner, start etcd and verify the data`,
    !canBumpRevision && 'Restart its clients, such as kube-apiserver: their caches can be ahead of the data',
    'Add the other members again, one at a time. Do not start any with its old data: they would form the old cluster again',
    commands.addsMembers
      ? 'Join their hosts to the control plane as new nodes, which adds them to etcd'
      : addRemark(
          commands.etcdctl(survivor, 'member add', next?.name || 'NAME', '--learner', urls),
          'start the member with the printed settings, including --initial-cluster-state existing; promote it once it has caught up',
        ),
  ];
}
