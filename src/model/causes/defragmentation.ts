import type { CheckId } from '../basics/check-id.ts';
import { namesOf, plural } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { listChecksTagged } from '../checks/checks.ts';
import { lastedAt } from '../history/lasted.ts';
import { isDefragmenting } from '../history/log-progress.ts';
import { trueForSeconds } from '../history/member-history.ts';
import type { Finding } from '../view/finding.ts';
import type { CauseContext, CauseRow } from './cause-row.ts';
import { findingsOf, listAffectedMembers, onlyOne, readingText } from './evidence.ts';
/** A member that is being defragmented blocks its clients and stops applying entries, but still stores them. */
export const defragmentation: CauseRow = {
  id: 'defragmentation',
  title: 'defragmentation',
  chart: 'database',
  states: ['no-commits', 'too-few-voters'],
  isTitleRedundant: true,
  reads: 'defragInFlight',
  namedBy: ['defrag-in-flight'],
  find: (context) => {
    const support = findingsOf(context, ['defrag-in-flight']);
    const members = listAffectedMembers(context, support);
    const [first] = members;
    if (first === undefined) return [];
    const seconds = measureDefragSeconds(context, first.id) ?? 0;
    const brief = `${namesOf(members)} ${plural(members, 'is', 'are')} being defragmented`;
    const isOnlyProblem = context.view.members.every(
      (member) => members.includes(member) || member.state.kind === 'up',
    );
    return {
      about: onlyOne(members),
      confidence: 'high',
      headline: `${brief}: ${plural(members, 'its', 'their')} clients wait until that finishes.`,
      brief,
      effect: `Requests through ${namesOf(members)} are blocked.`,
      dont: 'restart it, or take another member down',
      support,
      consequences: [
        ...context.findings.filter((finding) => isBlocked(finding) && members.some(({ id }) => id === finding.subject)),
        ...(isOnlyProblem ? (['quorum-margin', 'nothing-committed'] as const) : []),
      ],
      evidence: [
        `etcd reports a defragmentation${seconds > 0 ? `, running for ${lastedAt(context.moment, seconds)}` : ''}`,
        readingText(first, 'dbSizeBytes'),
      ],
      steps: [
        seconds < maxDefragSeconds
          ? 'Wait for it to finish'
          : onHost(first, 'etcdoc diagnose disk', 'it is taking unusually long'),
        'If nobody started it by hand, find the scheduled job and run it during low traffic',
      ],
    };
  },
};

/** After this long, a defragmentation no longer inhibits the alerts of its member. */
const maxDefragSeconds = 300;

export const followsFromDefrag = (finding: Finding, _: unknown, context: CauseContext): boolean =>
  findingsOf(context, ['defrag-in-flight'], finding.subject).length > 0 &&
  isBlocked(finding) &&
  (measureDefragSeconds(context, finding.subject) ?? maxDefragSeconds) < maxDefragSeconds;

const blockedChecks: readonly CheckId[] = ['member-down', ...listChecksTagged('request', 'heartbeat', 'lag')];

const isBlocked = ({ check }: Finding): boolean => blockedChecks.includes(check);

const measureDefragSeconds = ({ moment }: CauseContext, id: string): number | undefined =>
  trueForSeconds(moment, id, isDefragmenting);
