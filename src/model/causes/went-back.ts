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
  title: 'data went back',
  reads: 'revision, keys and voters, now and in the samples before',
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
      consequences: back.what === 'voters' ? ['force-new-cluster'] : [],
      evidence: [
        `${heldText(before)}; ${heldText(after)}`,
        before.clusterId !== after.clusterId &&
          `the id of the cluster was ${before.clusterId}, and is ${after.clusterId}`,
        detail(`this is told for ${formatDuration(toldSeconds)}: what was done about it cannot be seen from here`),
      ],
      ...advice,
    };
  },
};

type Advice = Pick<PossibleCause, 'effect' | 'steps' | 'dont'> & { readonly reason: string };

const adviceOf: Readonly<Record<WentBack['what'], (context: CauseContext, back: WentBack) => Advice>> = {
  revision: (context, { after }) => ({
    reason: after.revision <= 1n ? 'the data is empty' : 'an older snapshot',
    effect: 'Reads and writes work. Clients hold what is gone, and miss changes.',
    steps: [
      restartClients(context),
      'if nobody meant it, look for the data directory of before, and keep it',
      detail(
        'when you restore the next time, give etcdutl --bump-revision 1000000000 --mark-compacted: clients then read anew',
      ),
    ],
  }),
  keys: (context) => ({
    reason: 'an older snapshot',
    effect: 'Reads and writes work. Clients may hold what is gone.',
    steps: [restartClients(context)],
  }),
  voters: (context, { before, after }) => {
    const gone = before.voters.filter(({ label }) => !after.voters.some((one) => one.label === label));
    const left = leaderOrVoter(context.view);
    const who = gone.length === 0 ? 'the others' : joinNames(gone.map(({ label }) => label));
    return {
      reason: 'a new cluster was forced',
      steps: [
        left && context.commands.state(left, '--force-new-cluster must go before it starts again'),
        context.commands.addsMembers ? `let the hosts of ${who} join anew` : `add ${who} anew, one after the other`,
      ],
      dont: `start ${who} with the data of before: that is the old cluster`,
    };
  },
  deleted: (context, { before }) => {
    const member = leaderOrVoter(context.view);
    return {
      reason: 'they were deleted',
      steps: [
        member && { ...context.commands.snapshot(member), remark: 'if nobody meant it: now' },
        `until the next compaction, etcdctl get with --rev=${before.revision} still reads them`,
      ],
    };
  },
};

const restartClients = ({ view }: CauseContext): string =>
  view.controlPlane === undefined
    ? 'restart every client of etcd; on Kubernetes first each kube-apiserver, then controllers, schedulers and kubelets'
    : 'restart each kube-apiserver, then controllers, schedulers and kubelets';

/** "18:41:44: revision 171, 170 keys". */
const heldText = ({ at, revision, keys }: Held): string =>
  `at ${clockTime(at)} revision ${formatInteger(revision)}${keys === undefined ? '' : `, ${formatInteger(keys)} keys`}`;
