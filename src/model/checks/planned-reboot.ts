import { median } from '../basics/median.ts';
import { isSetUpWrongly } from '../history/node-steps.ts';
import { isLearner } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import { hasIssue, isUnavailable } from '../view/member-state.ts';
import { cordonedVoters, downForText, downSeconds, pastReboots, rebootOf } from '../view/reboots.ts';
import type { MemberView } from '../view/view.ts';
import type { Check } from './check.ts';

/** What the checks have in common that read the nodes of the members. */
export const ofNodes: Pick<Check, 'unmeasured' | 'notApplicable'> = {
  unmeasured: ({ members }) =>
    members.flatMap(({ id, label, sample: { nodeProblem: text } }) =>
      text === undefined ? [] : [{ subject: id, subjectName: label, text }],
    ),
  notApplicable: (members) => (members.some(({ sample }) => sample.node) ? undefined : 'no Kubernetes node was found'),
};

/** While it finds something, the absence of the member is no alarm; when it stops before the member is back, `member-down` is one. */
export const plannedRebootCheck: Check = {
  id: 'planned-reboot',
  title: 'planned reboot',
  states: ['no-tolerance'],
  reads: 'Status of each member and its node',
  thresholdUnit: 'seconds of downtime, learned unless set',
  levels: {},
  quiet: true,
  silent: true,
  ...ofNodes,
  ofMember: (member, { bounds }, facts) => {
    const steps = rebootOf(facts, member);
    if (steps === undefined || isSetUpWrongly(member.sample) || hasIssue(member, 'cut-off')) return undefined;
    const [value, threshold] = [downSeconds(facts, steps), bounds.critical ?? bounds.warning ?? learnedSeconds(facts)];
    if (value > threshold || whyNotAlone(facts, member) !== undefined) return undefined;
    return {
      severity: 'warning',
      value,
      threshold,
      unit: 'seconds',
      text: `is rebooting as planned, down ${downForText(facts, steps)}`,
      remedy: 'Wait until it is back, then uncordon its node. Do not take another voter down.',
      source: 'its node was cordoned before it went down',
    };
  },
};

/** A server that tests its memory needs several minutes. */
const limitSeconds = { unlearned: 600, least: 180, most: 1800 };
const muchLonger = 3;

function learnedSeconds(facts: Facts): number {
  const seen = pastReboots(facts).map(({ seconds }) => seconds);
  if (seen.length === 0) return limitSeconds.unlearned;
  return Math.min(limitSeconds.most, Math.max(limitSeconds.least, muchLonger * median(seen)));
}

/** Why the others cannot safely do without a member that reboots; undefined when they can. */
export function whyNotAlone(facts: Facts, { id }: MemberView): string | undefined {
  const others = facts.members.filter((other) => other.id !== id && !isLearner(other.sample));
  if (facts.quorum.state === 'lost' || others.length < facts.quorum.needed) return 'there is no quorum without it';
  const cordoned = cordonedVoters(facts);
  for (const other of others) {
    if (isUnavailable(other) || hasIssue(other, 'stalled')) return `${other.label} is also down`;
    if (cordoned.includes(other)) return `${other.label} is also cordoned`;
    if (other.sample.node?.ready === false) return `the node of ${other.label} is not ready`;
  }
  return undefined;
}
