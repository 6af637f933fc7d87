import type { CheckId } from '../basics/check-id.ts';
import { median } from '../basics/median.ts';
import { timings } from '../basics/timings.ts';
import { isSetUpWrongly } from '../history/node-steps.ts';
import { isLearner } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding } from '../view/finding.ts';
import { hasIssue, isUnavailable } from '../view/member-state.ts';
import {
  cordonedVoters,
  downForText,
  downSeconds,
  isRebooting,
  pastReboots,
  readDuringElection,
  rebootOf,
  waitedForElection,
} from '../view/reboots.ts';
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

const ofElection: readonly CheckId[] = ['no-leader', 'quorum-margin', 'split-view', 'linearizable-read'];

/** Whether a finding is only what a planned reboot brings with it. `findings` are all of that moment. */
export function followsFromReboot(
  { check, subject, severity }: Finding,
  findings: readonly Finding[],
  facts: Facts,
): boolean {
  if (check === 'planned-reboot' || check.startsWith('alarm-')) return false;
  if (waitedForElection(facts, check)) return true;
  return facts.members.some((member) => {
    if (check === 'linearizable-read' && subject === member.id && readDuringElection(facts, member)) return true;
    const steps = isRebooting({ findings }, member) ? rebootOf(facts, member) : undefined;
    if (steps === undefined) return false;
    if (subject === member.id || (check === 'quorum-margin' && severity !== 'critical')) return true;
    return steps.led && ofElection.includes(check) && downSeconds(facts, steps) <= timings.failoverSeconds;
  });
}
