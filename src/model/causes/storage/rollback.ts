import { formatDuration, formatInteger, joinLabels } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { formatClock } from '../../../util/time.ts';
import { describeRollback, findCurrentRollback } from '../../checks/storage/rollback.ts';
import { type ClusterContents, type Rollback, rollbackReportSeconds } from '../../history/rollback.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, pickLeaderOrVoter } from '../evidence.ts';

/** The cluster lost data or members while being monitored: it was restored, emptied or forced to one member. */
export const dataRollback: CauseDefinition = {
  id: 'went-back',
  title: 'data rolled back',
  states: ['no-tolerance', 'unhealthy', 'notice'],
  isTitleRedundant: true,
  inputs: 'revision, key count and voters, now and in earlier samples',
  namedBy: ['went-back'],
  find: (context) => {
    const support = getFindings(context, ['went-back']);
    const rollback = findCurrentRollback(context.moment);
    if (rollback === undefined || support.length === 0) return [];
    const { before, after } = rollback;
    const { reason, ...advice } = adviceByKind[rollback.kind](context, rollback);
    return {
      confidence: 'high',
      headline: `${capitalize(describeRollback(rollback))}: ${reason}.`,
      support,
      brief: capitalize(describeRollback(rollback)),
      consequences: rollback.kind === 'voters' ? ['force-new-cluster'] : [],
      evidence: [
        `${describeContents(before)}; ${describeContents(after)}`,
        before.clusterId !== after.clusterId && `the cluster id changed from ${before.clusterId} to ${after.clusterId}`,
        detail(
          `this is reported for ${formatDuration(rollbackReportSeconds)}, because etcdoc cannot see whether it was handled`,
        ),
      ],
      ...advice,
    };
  },
};

type Advice = Pick<PossibleCause, 'effect' | 'steps' | 'dont'> & { readonly reason: string };

const adviceByKind: Readonly<Record<Rollback['kind'], (context: CauseContext, rollback: Rollback) => Advice>> = {
  revision: (context, { after }) => ({
    reason: after.revision <= 1n ? 'the database is empty' : 'an older snapshot was restored',
    effect: 'Reads and writes work. Client caches hold lost data and miss changes.',
    steps: [
      adviseClientRestart(context),
      'If this was not intended, find the previous data directory and keep it',
      detail(
        'For future restores, pass --bump-revision 1000000000 --mark-compacted to etcdutl, so that clients reload their data',
      ),
    ],
  }),
  keys: (context) => ({
    reason: 'an older snapshot was restored',
    effect: 'Reads and writes work. Client caches can hold lost data.',
    steps: [adviseClientRestart(context)],
  }),
  voters: (context, { before, after }) => {
    const removed = before.voters.filter(({ label }) => !after.voters.some((voter) => voter.label === label));
    const survivor = pickLeaderOrVoter(context.view);
    const names = removed.length === 0 ? 'the others' : joinLabels(removed);
    return {
      reason: 'a new cluster was forced',
      steps: [
        survivor && context.commands.processStatus(survivor, 'remove --force-new-cluster before its next start'),
        `Add ${names} again, one at a time`,
        context.commands.rescueMember('for each of them', 'NAME', 'PEER_URL'),
      ],
      dont: `start ${names} with the old data: that recreates the old cluster`,
    };
  },
  deleted: (context, { before }) => {
    const member = pickLeaderOrVoter(context.view);
    return {
      reason: 'they were deleted',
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
