import { joinLabels, plural } from '../../util/format.ts';
import { clamp, median } from '../../util/math.ts';
import { isLearner } from '../sample/access.ts';
import type { Facts } from '../view/facts.ts';
import { hasIssue, isUnavailable } from '../view/members/member-state.ts';
import {
  findOpenMaintenance,
  findPlannedStop,
  listCordonedVoters,
  listPastReboots,
  measureRebootSeconds,
} from '../view/nodes/reboots.ts';
import { listUnavailableVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';

/** The limits for the downtime of a reboot. A server that tests its memory at boot needs several minutes. */
const downtimeSeconds = { default: 600, min: 180, max: 1800 };

const overdueFactor = 3;

/** The seconds after which a reboot is overdue. */
export function estimateMaxDowntime(facts: Facts): number {
  const durations = listPastReboots(facts).map(({ seconds }) => seconds);
  if (durations.length === 0) return downtimeSeconds.default;
  return clamp(overdueFactor * median(durations), downtimeSeconds.min, downtimeSeconds.max);
}

/** The members that are down for a reboot and not overdue, whether or not the cluster can spare them. */
export const listPlannedAbsences = (facts: Facts): readonly MemberView[] =>
  facts.members.filter((member) => {
    const reboot = findPlannedStop(facts, member);
    return reboot !== undefined && measureRebootSeconds(facts, reboot) <= estimateMaxDowntime(facts);
  });

/** Returns the reason why the cluster cannot spare a rebooting member, or undefined if it can. */
export function findRebootBlocker(facts: Facts, { id }: MemberView): string | undefined {
  const others = facts.members.filter((other) => other.id !== id && !isLearner(other.sample));
  if (facts.quorum.state === 'lost' || others.length < facts.quorum.needed) return 'there is no quorum without it';
  const cordoned = listCordonedVoters(facts);
  for (const other of others) {
    if (isUnavailable(other) || hasIssue(other, 'stalled')) return `${other.label} is also down`;
    if (cordoned.includes(other)) return `${other.label} is also cordoned`;
    if (other.sample.node?.ready === false) return `the node of ${other.label} is not ready`;
  }
  return undefined;
}

type CordonConflict = {
  readonly text: string;
  readonly remedy: string;
  readonly toUncordon: readonly MemberView[];
  /** Whether quorum is lost if all cordoned voters that still have to reboot go down. */
  readonly stopsWrites: boolean;
};

/** Detects two cordoned voters, or one cordoned while another is down if quorum cannot survive losing both. */
export function findCordonConflict(facts: Facts): CordonConflict | undefined {
  const [cordoned, down] = [listCordonedVoters(facts), listUnavailableVoters(facts)];
  const up = cordoned.filter((member) => !down.includes(member));
  const pending = up.filter((member) => findOpenMaintenance(facts, member)?.backAt === undefined);
  const lossCount = pending.length + down.length;
  const stopsWrites = pending.length > 0 && lossCount > 1 && facts.quorum.voters - lossCount < facts.quorum.needed;
  if (up.length === 0 || (cordoned.length < 2 && !stopsWrites)) return undefined;
  const toUncordon = down.length > 0 ? up : up.filter((member) => member !== pending[0]);
  const reason = stopsWrites
    ? `writes stop if ${lossCount === 2 ? 'both' : 'all of them'} go down`
    : 'maintain one node at a time';
  const text = `${formatSubject(up)} cordoned ${down.length > 0 ? `while ${formatSubject(down)} down` : 'at the same time'}`;
  return { text, remedy: `Uncordon ${joinLabels(toUncordon)}: ${reason}.`, toUncordon, stopsWrites };
}

const formatSubject = (members: readonly MemberView[]): string =>
  `${joinLabels(members)} ${plural(members, 'is', 'are')}`;
