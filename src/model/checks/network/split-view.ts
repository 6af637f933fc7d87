import { joinLabelsWithCommas, plural } from '../../../util/format.ts';
import { measureMemberStreak } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import { findLabelById } from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { isCallable } from '../../view/members/members.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckFinding, markUnmeasured } from '../check.ts';

/** Members are polled at slightly different times, so a claim is compared only once it is stable for this long. */
const steadySeconds = 3;

/** Reports members that disagree on the leader or on the number of members. */
export const splitViewCheck: Check = {
  id: 'split-view',
  title: 'members disagree',
  alertText: 'the members disagree about the leader, the term or the member list',
  alertRemedy: 'Check the peer port between the members in both directions.',
  runbook: 'peer-network',
  alertGroup: 'availability',
  tags: ['election'],
  diagnostic: 'health',
  inputs: 'leader and term in the Status of each member; etcd_network_known_peers (3.6)',
  forSeconds: 5,
  clearSeconds: 10,
  evaluate: (facts, { moment }) =>
    reportDisagreement(moment, facts.members, (member) => readLeaderClaim(member, facts.members), hasLeaderId) ??
    reportDisagreement(moment, facts.members, readSizeClaim) ??
    [],
  unmeasured: ({ members }, { moment }) => {
    if (members.length < 2) return [];
    if (members.filter(isCallable).length < 2) return markUnmeasured('needs responses from two members');
    const historySeconds = moment.historySeconds();
    if (historySeconds === 0) return markUnmeasured('needs a second sample');
    return historySeconds >= steadySeconds ? [] : markUnmeasured(steadySeconds - historySeconds);
  },
};

/** Describes a member's view of the cluster, such as "3 members". Members agree if their texts are equal. */
type ClaimReader = (member: MemberSample) => string | undefined;

function reportDisagreement(
  moment: Moment,
  members: readonly MemberView[],
  readClaim: ClaimReader,
  claimsLeader: (member: MemberSample) => boolean = () => false,
): CheckFinding | undefined {
  // Without two different claims now, the history need not be read.
  if (new Set(members.flatMap(({ sample }) => readClaim(sample) ?? [])).size < 2) return undefined;
  const claims = members.flatMap(({ id, label, sample }) => {
    const claim = readClaim(sample);
    const isSame = (member: MemberSample) => readClaim(member) === claim;
    const isSteady =
      claim !== undefined && (measureMemberStreak(moment, id, isSame, steadySeconds) ?? 0) >= steadySeconds;
    return isSteady ? [{ label, claim, sample }] : [];
  });
  const groups = Map.groupBy(claims, ({ claim }) => claim);
  if (groups.size < 2) return undefined;
  const parts = [...groups].sort(([, a], [, b]) => b.length - a.length);
  const leaders = parts.filter(([, group]) => group.some(({ sample }) => claimsLeader(sample))).length;
  return {
    severity: leaders > 1 ? 'critical' : 'warning',
    value: groups.size,
    unit: 'count',
    text: parts
      .map(([claim, group]) => `${joinLabelsWithCommas(group)} ${plural(group, 'sees', 'see')} ${claim}`)
      .join('; '),
    remedy: 'Check the peer network between these members in both directions, and their peer URLs and certificates.',
    source: 'Status of each member, read in one poll',
  };
}

const hasLeaderId = ({ status }: MemberSample): boolean => status?.leaderId !== undefined;

function readLeaderClaim({ status }: MemberSample, members: readonly MemberView[]): string | undefined {
  if (!status) return undefined;
  const { leaderId, term } = status;
  return leaderId === undefined ? 'no leader' : `leader ${findLabelById(members, leaderId)} at term ${term}`;
}

/** The number of members that a member knows, including itself; only 3.6 and later report it. */
function readSizeClaim({ metrics }: MemberSample): string | undefined {
  const count = metrics && sumSeries(metrics.set, 'etcd_network_known_peers');
  return count === undefined ? undefined : plural(count, '# member');
}
