import { joinNames, namesOf, plural } from '../basics/format.ts';
import { lastedAt } from '../history/lasted.ts';
import { trueForSeconds } from '../history/member-history.ts';
import { answered, isLearner } from '../sample/access.ts';
import { currentState } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, missingMember, slowRequests } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
import { lacksOf } from './last-seen.ts';
import { lastWayOut } from './last-way-out.ts';
import { explainExit } from './logged-exit.ts';

/** Too many voters are down for a quorum. */
export const quorumLost: CauseRow = {
  id: 'quorum-lost',
  title: 'quorum lost',
  diagnostic: 'health',
  states: ['no-quorum'],
  isAbsence: true,
  isInStatusLine: true,
  reads: 'Status of the voters',
  // The members that are down are the reason for the lost quorum, so their findings need no note about it.
  namedBy: ['quorum-lost', 'member-down'],
  find: (context) => {
    const support = findingsOf(context, ['quorum-lost']);
    const voters = context.view.members.filter(({ sample }) => !isLearner(sample));
    const gone = voters.filter(({ access }) => access === 'down');
    // Where only voters are missing that have never started, never-started and cluster-mismatch tell what helps.
    if (support.length === 0 || gone.every(({ role }) => role === 'unstarted')) return [];
    const { needed } = context.view.quorum;
    const left = voters.length - gone.length;
    const missing = needed - left;
    const isRefused = gone.every(({ sample }) => sample.statusError?.code === 'port-closed');
    const [names, verb] = [gone.map(({ label }) => label), plural(gone, 'refuses', 'refuse')];
    const errors = gone.map(
      (member) =>
        `${member.label}: ${member.sample.statusError?.text ?? 'no response'}${downForText(context, member.id)}`,
    );
    const lacks = lacksOf(context, gone);
    const areDown = gone.every((member) => currentState(member).kind === 'down');
    const exit = explainExit(context, gone);
    const failure = exit?.failure;
    const startable = gone.filter((member) => failure === undefined || member !== exit?.member);
    // Enough voters that cannot talk to each other need the network, and no new cluster.
    const wayOut = missing > 0 ? lastWayOut(context, gone) : undefined;
    return {
      confidence: areDown ? 'high' : 'medium',
      severity: 'critical',
      headline: `Quorum is lost: ${gone.length} of ${voters.length} voters ${plural(gone, 'is', 'are')} ${areDown ? 'down' : 'unreachable'}.${failure ? ` ${failure.brief}: ${failure.reason}.` : ''}`,
      brief: 'Quorum is lost',
      dont: 'delete a data directory or remove a member',
      support,
      consequences: [
        ...missingMember,
        ...slowRequests,
        'linearizable-read',
        ...gone.flatMap(({ id }) => findingsOf(context, ['member-down'], id)),
      ],
      evidence: [
        failure && `${exit.member?.label}: ${exit.evidence}`,
        ...lacks.reasons,
        ...(isRefused ? [`${joinNames(names)} ${verb} connections: etcd is not running`] : errors),
        `${left} of ${voters.length} voters left, ${needed} needed${missing > 0 ? '' : ', but they elect no leader'}`,
        ...(isRefused ? errors.map(detail) : []),
      ],
      steps: [
        ...(failure?.steps ?? lacks.steps),
        adviseStart(startable, missing, isRefused),
        ...(wayOut?.save ?? []),
        missing <= 0 && 'Check the network between the remaining voters',
        ...startable
          .slice(0, Math.max(1, missing))
          .flatMap((member) => [context.commands.state(member), context.commands.logs(member)]),

        ...(wayOut?.newCluster ?? []).map(detail),
      ],
    };
  },
};

function adviseStart(gone: readonly MemberView[], missing: number, isRefused: boolean): string | undefined {
  if (missing <= 0 || gone.length === 0) return undefined;
  const some = missing === 1 ? namesOf(gone, 'or') : `${missing} of ${namesOf(gone)}`;
  const who = missing >= gone.length ? namesOf(gone) : some;
  return isRefused ? `Start etcd on ${who} to restore quorum` : `Bring ${who} back to restore quorum`;
}

function downForText(context: CauseContext, id: string): string {
  const seconds = trueForSeconds(context.moment, id, (member) => !answered(member));
  return seconds === undefined || seconds === 0 ? '' : `, for ${lastedAt(context.moment, seconds)}`;
}
