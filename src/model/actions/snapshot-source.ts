import { joinLabels, plural } from '../../util/format.ts';
import { areMembersKnown } from '../sample/access.ts';
import { noMemberId } from '../sample/alarms.ts';
import { hasIssue } from '../view/members/member-state.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import type { NamedMember } from './plan.ts';
import { toNamedMember } from './preconditions.ts';

export type SnapshotSource = {
  readonly member: NamedMember;
  /** Why the copy is doubtful. Undefined if it is confirmed. */
  readonly unconfirmedReason?: string | undefined;
  /** Says which other members differ, or why the data was not compared. */
  readonly remark?: string | undefined;
};

/** A member that has served two linearizable reads. Its later read began after the earlier reads of all members. */
export type CurrentMember = {
  readonly member: MemberView;
  readonly earlierRevision: bigint;
  readonly laterRevision: bigint;
};

export type SourceEvidence = {
  /** In the order of preference. */
  readonly current: readonly CurrentMember[];
  /** Sets of members with comparable hashes, each grouped by hash. Undefined if no hash was taken. */
  readonly hashes: readonly (readonly (readonly MemberView[])[])[] | undefined;
};

const maxHashMs = 50;

/** Both costs are about twice as high as on an idle host. */
const hashMsPerKey = 0.002;
const hashMsPerByte = 2 / 2 ** 20;

/** The least that a key takes in the database. It gives the highest key count of a member without metrics. */
const minBytesPerKey = 64;

/** Whether a hash would block the member's clients so briefly that a scheduled backup can afford it. */
export function isHashCheap({ readings }: MemberView): boolean {
  const bytes = readings.dbInUseBytes.value ?? readings.dbSizeBytes.value;
  if (bytes === undefined) return false;
  const keys = readings.keys.value ?? bytes / minBytesPerKey;
  return keys * hashMsPerKey + bytes * hashMsPerByte <= maxHashMs;
}

const seeHashes = '(see etcdoc diagnose hashkv)';

/** Picks the first current member whose data is not in doubt. Without one, the snapshot is unconfirmed. */
export function pickSource(preferred: NamedMember, evidence: SourceEvidence, view: ClusterView): SnapshotSource {
  const judged = evidence.current.map((entry) => ({ entry, doubt: findDoubt(entry, evidence, view) }));
  const trusted = judged.filter(({ doubt }) => doubt === undefined).map(({ entry }) => entry);
  const [chosen] = trusted.toSorted((a, b) => listDiffering(a, evidence).length - listDiffering(b, evidence).length);
  if (chosen !== undefined)
    return { member: toNamedMember(chosen.member), remark: describeComparison(chosen, evidence, view) };
  const [first] = judged;
  if (first === undefined) return { member: preferred, unconfirmedReason: 'no member serves a linearizable read' };
  return { member: toNamedMember(first.entry.member), unconfirmedReason: `${first.doubt} ${seeHashes}` };
}

/** Once any members are known to differ, it takes a majority to show which of them is right. */
function findDoubt(entry: CurrentMember, evidence: SourceEvidence, view: ClusterView): string | undefined {
  const { member } = entry;
  const alarmed = view.alarms.filter(({ type }) => type === 'CORRUPT').map(({ memberId }) => memberId);
  if (alarmed.includes(member.id)) return `etcd has raised the CORRUPT alarm for ${member.label}`;
  if (hasIssue(member, 'diverged')) return `the revision of ${member.label} differs from that of the other members`;

  const { current, hashes } = evidence;
  const { needed } = view.quorum;
  const differing = listDiffering(entry, evidence);
  const sameHash = listSameHash(member, evidence).filter((other) => !differing.includes(other));
  if (sameHash.length >= needed) return undefined;
  if (alarmed.includes(noMemberId)) return 'the CORRUPT alarm is active, and does not say which member is wrong';
  const isAnyHashDifferent = hashes?.some((sides) => sides.length > 1) === true;
  const isOutvoted = differing.length > 0 && current.length - differing.length < needed;
  return isAnyHashDifferent || isOutvoted ? 'the members hold different data, and no majority agrees' : undefined;
}

/** A member that has lost writes still serves linearizable reads, but below a revision that another had reached. */
function listDiffering(entry: CurrentMember, { current, hashes }: SourceEvidence): MemberView[] {
  const comparable = hashes?.find((sides) => sides.flat().includes(entry.member)) ?? [];
  const otherHash = comparable.filter((side) => !side.includes(entry.member)).flat();
  const differs = (other: CurrentMember) =>
    otherHash.includes(other.member) ||
    entry.laterRevision < other.earlierRevision ||
    other.laterRevision < entry.earlierRevision;
  return current.filter(differs).map(({ member }) => member);
}

/** The result includes the member itself, unless it has no hash. */
const listSameHash = (member: MemberView, { hashes }: SourceEvidence): readonly MemberView[] =>
  hashes?.flat().find((side) => side.includes(member)) ?? [];

function describeComparison(chosen: CurrentMember, evidence: SourceEvidence, view: ClusterView): string | undefined {
  const differing = listDiffering(chosen, evidence);
  if (differing.length > 0)
    return `${joinLabels(differing)} ${plural(differing, 'holds', 'hold')} different data than the majority ${seeHashes}`;
  if (view.alarms.some(({ type }) => type === 'CORRUPT')) return `the CORRUPT alarm is active ${seeHashes}`;
  const isOnlyVoter = areMembersKnown(view) && view.quorum.voters === 1;
  if (isOnlyVoter || listSameHash(chosen.member, evidence).length > 1) return undefined;
  const notCompared = 'its data was not compared, because';
  if (evidence.current.length === 1) return `${notCompared} etcdoc could read from no other voter`;
  if (evidence.hashes === undefined) return `${notCompared} a hash would delay the clients ${seeHashes}`;
  return `${notCompared} no other voter returned a comparable hash ${seeHashes}`;
}
