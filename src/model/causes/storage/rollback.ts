import { formatDuration, formatInteger, joinLabels } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { formatClock } from '../../../util/time.ts';
import { describeOtherHistory, describeRollback, findCurrentRollback } from '../../checks/storage/rollback.ts';
import { type ClusterContents, type Rollback, rollbackReportSeconds } from '../../history/rollback.ts';
import { forcingSettings } from '../../maintenance/forced-start.ts';
import { historyConflictTexts, type OtherHistory } from '../../sample/auto-diagnostics.ts';
import type { Finding } from '../../view/finding.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
} from '../cause-definition.ts';
import { getFindings, pickLeaderOrVoter } from '../evidence.ts';

/** The cluster lost data or members: it was restored, emptied or forced to one member. */
export const dataRollback: CauseDefinition = {
  id: 'went-back',
  title: 'data rolled back',
  outranks: ['member-down'],
  states: ['unhealthy', 'notice'],
  isTitleRedundant: true,
  find: (context) => {
    const support = getFindings(context, ['went-back']);
    const other = context.moment.sample.diagnostics?.otherHistory;
    if (other !== undefined && support.length > 0) return explainOtherHistory(context, other, support);
    const rollback = findCurrentRollback(context.moment);
    if (rollback === undefined || support.length === 0) return [];
    const { before, after } = rollback;
    const { result, explanation, ...advice } = adviceByKind[rollback.kind](context, rollback);
    return {
      confidence: 'high',
      headline: `${capitalize(describeRollback(rollback))}${result ? `: ${result}` : ''}.`,
      support,
      brief: capitalize(describeRollback(rollback)),
      consequences: rollback.kind === 'voters' ? ['force-new-cluster'] : [],
      evidence: [
        `${describeContents(before)}; ${describeContents(after)}`,
        before.clusterId !== after.clusterId && `the cluster id changed from ${before.clusterId} to ${after.clusterId}`,
        explanation,
        detail(
          `this is reported for ${formatDuration(rollbackReportSeconds)}, because etcdoc cannot see whether it was handled`,
        ),
      ],
      ...advice,
    };
  },
};

function explainOtherHistory(context: CauseContext, other: OtherHistory, support: readonly Finding[]): PossibleCause {
  const label = context.view.members.find(({ id }) => id === other.memberId)?.label ?? 'the local member';
  return {
    confidence: 'high',
    headline: `${capitalize(describeOtherHistory(context.view, other))}.`,
    brief: `The cluster lacks the data of ${label}`,
    effect: 'Clients read and write different data than before. The two cannot be merged.',
    support,
    consequences: [
      ...downtimeChecks.filter((id) => id !== 'member-down'),
      ...getFindings(context, ['member-down'], other.memberId),
    ],
    evidence: [
      historyConflictTexts[other.conflict],
      'members that start without their data create a new cluster with the same ID',
    ],
    steps: ['Keep clients away from the cluster', context.commands.rescueQuorum('to choose a side, on this host')],
    dont: `start or replace ${label}`,
  };
}

/** `result` was observed. `explanation` is only how such a rollback usually happens. */
type Advice = Pick<PossibleCause, 'effect' | 'steps' | 'dont'> & {
  readonly result?: string;
  readonly explanation?: string;
};

const afterRestore = 'this happens when an older snapshot is restored';

const adviceByKind: Readonly<Record<Rollback['kind'], (context: CauseContext, rollback: Rollback) => Advice>> = {
  revision: (context, { after }) => ({
    ...(after.revision <= 1n ? { result: 'the database is empty' } : { explanation: afterRestore }),
    effect: 'Reads and writes work. Client caches hold lost data and miss changes.',
    steps: [
      adviseClientRestart(context),
      'If this was not intended, find the previous data directory and keep it',
      // RKE2 and K3s restore without etcdutl.
      context.commands.configFile === undefined &&
        detail(
          'For future restores, pass --bump-revision 1000000000 --mark-compacted to etcdutl, so that clients reload their data',
        ),
    ],
  }),
  keys: (context) => ({
    explanation: afterRestore,
    effect: 'Reads and writes work. Client caches can hold lost data.',
    steps: [adviseClientRestart(context)],
  }),
  log: (context) => ({
    explanation: afterRestore,
    effect: 'Reads and writes work. Recent writes can be lost.',
    steps: [adviseClientRestart(context)],
  }),
  voters: (context, { before, after }) => {
    const removed = before.voters.filter(({ label }) => !after.voters.some((voter) => voter.label === label));
    const survivor = pickLeaderOrVoter(context.view);
    const names = removed.length === 0 ? 'the others' : joinLabels(removed);
    return {
      explanation: 'this happens when a new cluster is forced',
      steps: [
        survivor &&
          (context.commands.findSetting(
            `on ${survivor.label}`,
            forcingSettings,
            'remove these settings before its next start',
          ) ??
            context.commands.processStatus(survivor, 'remove --force-new-cluster before its next start')),
        `Add ${names} again, one at a time`,
        context.commands.rescueMember('for each of them', 'NAME', 'PEER_URL'),
      ],
      dont: `start ${names} with the old data: that recreates the old cluster`,
    };
  },
  deleted: (context, { before }) => {
    const member = pickLeaderOrVoter(context.view);
    return {
      result: 'they were deleted',
      steps: [
        member && { ...context.commands.snapshot(member), remark: 'run it now if this was not intended' },
        `Read the deleted keys with etcdctl get --rev=${before.revision} before the next compaction`,
      ],
    };
  },
};

const adviseClientRestart = ({ view }: CauseContext): string =>
  view.controlPlane === undefined
    ? 'Restart every etcd client. On Kubernetes, restart each kube-apiserver first, then controllers, schedulers and kubelets'
    : 'Restart each kube-apiserver, then controllers, schedulers and kubelets';

const describeContents = ({ at, revision, keys }: ClusterContents): string =>
  `at ${formatClock(at)} revision ${formatInteger(revision)}${keys === undefined ? '' : `, ${formatInteger(keys)} keys`}`;
