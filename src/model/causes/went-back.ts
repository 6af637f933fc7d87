import { capitalised } from '../basics/capitalised.ts';
import { clockTime } from '../basics/clock.ts';
import { formatDuration, formatInteger, joinNames } from '../basics/format.ts';
import { wentBackAt, wentBackText } from '../checks/went-back.ts';
import { type Held, toldSeconds, type WentBack } from '../history/went-back.ts';
import { type CauseContext, type CauseRow, detail, type PossibleCause } from './cause-row.ts';
import { findingsOf, leaderOrVoter } from './evidence.ts';

/** The cluster holds less than it did while we looked: it was restored, emptied, or made a cluster of one. */
export const wentBack: CauseRow = {
  id: 'went-back',
  title: 'data rolled back',
  states: ['no-tolerance', 'unhealthy', 'notice'],
  isTitleRedundant: true,
  reads: 'revision, key count and voters, now and in earlier samples',
  namedBy: ['went-back'],
  find: (context) => {
    const support = findingsOf(context, ['went-back']);
    const back = wentBackAt(context.moment);
    if (back === undefined || support.length === 0) return [];
    const { before, after } = back;
    const { reason, ...advice } = adviceOf[back.what](context, back);
    return {
      confidence: 'high',
      headline: `${capitalised(wentBackText(back))}: ${reason}.`,
      support,
      brief: capitalised(wentBackText(back)),
      consequences: back.what === 'voters' ? ['force-new-cluster'] : [],
      evidence: [
        `${heldText(before)}; ${heldText(after)}`,
        before.clusterId !== after.clusterId && `the cluster id changed from ${before.clusterId} to ${after.clusterId}`,
        detail(`this is reported for ${formatDuration(toldSeconds)}, because etcdoc cannot see whether it was handled`),
      ],
      ...advice,
    };
  },
};

type Advice = Pick<PossibleCause, 'effect' | 'steps' | 'dont'> & { readonly reason: string };

const adviceOf: Readonly<Record<WentBack['what'], (context: CauseContext, back: WentBack) => Advice>> = {
  revision: (context, { after }) => ({
    reason: after.revision <= 1n ? 'the database is empty' : 'an older snapshot was restored',
    effect: 'Reads and writes work. Client caches hold lost data and miss changes.',
    steps: [
      restartClients(context),
      'If this was not intended, find the previous data directory and keep it',
      detail(
        'For future restores, pass --bump-revision 1000000000 --mark-compacted to etcdutl, so that clients reload their data',
      ),
    ],
  }),
  keys: (context) => ({
    reason: 'an older snapshot was restored',
    effect: 'Reads and writes work. Client caches can hold lost data.',
    steps: [restartClients(context)],
  }),
  voters: (context, { before, after }) => {
    const gone = before.voters.filter(({ label }) => !after.voters.some((one) => one.label === label));
    const left = leaderOrVoter(context.view);
    const who = gone.length === 0 ? 'the others' : joinNames(gone.map(({ label }) => label));
    return {
      reason: 'a new cluster was forced',
      steps: [
        left && context.commands.state(left, 'remove --force-new-cluster before its next start'),
        context.commands.addsMembers
          ? `Join the hosts of ${who} to the cluster again`
          : `Add ${who} again, one at a time`,
      ],
      dont: `start ${who} with the old data: that recreates the old cluster`,
    };
  },
  deleted: (context, { before }) => {
    const member = leaderOrVoter(context.view);
    return {
      reason: 'they were deleted',
      steps: [
        member && { ...context.commands.snapshot(member), remark: 'run it now if this was not intended' },
        `Read the deleted keys with etcdctl get --rev=${before.revision} before the next compaction`,
      ],
    };
  },
};

const restartClients = ({ view }: CauseContext): string =>
  view.controlPlane === undefined
    ? 'Restart every etcd client. On Kubernetes, restart each kube-apiserver first, then controllers, schedulers and kubelets'
    : 'Restart each kube-apiserver, then controllers, schedulers and kubelets';

/** "18:41:44: revision 171, 170 keys". */
const heldText = ({ at, revision, keys }: Held): string =>
  `at ${clockTime(at)} revision ${formatInteger(revision)}${keys === undefined ? '' : `, ${formatInteger(keys)} keys`}`;
