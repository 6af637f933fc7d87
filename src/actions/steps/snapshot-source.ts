import { streamEvents } from '../../diagnostics/diagnostic.ts';
import { hashKvDiagnostic } from '../../diagnostics/hashkv.ts';
import { tryCall } from '../../diagnostics/member-calls.ts';
import { areMembersKnown } from '../../model/sample/access.ts';
import { explainOutOfReach, listOutOfReach } from '../../model/view/members/members.ts';
import { isVoter } from '../../model/view/quorum.ts';
import { joinLabels, plural } from '../../util/format.ts';
import { type StepContext, toProgress } from '../action-context.ts';
import type { ActionEvent } from '../model/outcome.ts';
import type { NamedMember } from '../model/plan.ts';

export type SnapshotSource = {
  readonly member: NamedMember;
  /** Why the member's data is not confirmed. Undefined if it is. */
  readonly unconfirmedReason?: string | undefined;
  /** Names the members whose data differs from that of the majority. */
  readonly mismatch?: string | undefined;
};

type Candidates = readonly [NamedMember, ...NamedMember[]];
/** Only hashes of the same `span` of revisions are comparable. */
type MemberHash = { readonly member: NamedMember; readonly hash: number; readonly span: string };

/** A compaction makes hashes incomparable until it has reached every member. */
const maxAttempts = 3;
const interrupted = 'no snapshot was written';

/** Picks the first candidate that has every acknowledged write, and the same data as a majority of the voters. */
export async function* chooseSource(
  candidates: Candidates,
  context: StepContext,
): AsyncGenerator<ActionEvent, SnapshotSource> {
  const { view, refresh } = context;
  const { needed } = view.quorum;
  for (let attempt = 1; ; attempt += 1) {
    yield toProgress('comparing the members');
    const current = await listCurrentMembers(candidates, context);
    const [first] = current;
    if (first === undefined)
      return { member: candidates[0], unconfirmedReason: 'no member serves a linearizable read' };
    if (!areMembersKnown(view)) return { member: first, unconfirmedReason: 'the member list is unknown' };
    if (current.length < needed) return { member: first, unconfirmedReason: explainTooFewVoters(current, context) };
    if (view.quorum.voters === 1) return { member: first };

    const hashes = yield* readHashes(current, context);
    const groups = [...Map.groupBy(hashes, ({ hash, span }) => `${span}/${hash}`).values()];
    const [chosen] = groups.find((group) => group.length >= needed) ?? [];
    if (chosen !== undefined) return { member: chosen.member, mismatch: describeMismatch(chosen, hashes) };
    const areComparable = hashes.length === current.length && new Set(hashes.map(({ span }) => span)).size === 1;
    if (areComparable)
      return { member: first, unconfirmedReason: 'no majority holds the same data (see etcdoc diagnose hashkv)' };
    if (attempt === maxAttempts)
      return { member: first, unconfirmedReason: 'the hashes could not be compared (see etcdoc diagnose hashkv)' };
    await refresh(1000);
  }
}

/**
 * A linearizable read proves that a member has applied every acknowledged write. A member that has lost writes serves
 * such reads too, but stays below the revision that a majority had reached before.
 */
async function listCurrentMembers(candidates: Candidates, context: StepContext): Promise<NamedMember[]> {
  const { client, view, deadlineMs, cancelled: signal } = context;
  const readRevisions = async (members: readonly NamedMember[]) => {
    const reads = members.map(async (member) => {
      const { value } = await tryCall({ deadlineMs, signal }, () =>
        client(member.id).read('linearizable', deadlineMs, signal),
      );
      return value === undefined ? [] : [{ member, revision: value.revision }];
    });
    return (await Promise.all(reads)).flat();
  };
  const earlier = await readRevisions(candidates);
  const reached = earlier.toSorted((a, b) => Number(b.revision - a.revision))[view.quorum.needed - 1]?.revision ?? 0n;
  const later = await readRevisions(earlier.map(({ member }) => member));
  if (signal.aborted) throw new Error(interrupted);
  return later.filter(({ revision }) => revision >= reached).map(({ member }) => member);
}

function explainTooFewVoters(current: readonly NamedMember[], { view }: StepContext): string {
  const count = `only ${current.length} of ${view.quorum.voters} voters could be compared`;
  if (view.unpolled !== undefined) return `${count} with --no-expand`;
  const hidden = listOutOfReach(view.members.filter(isVoter));
  return hidden.length === 0 ? count : `${count}: ${explainOutOfReach(hidden)}`;
}

/** Returns the hashes in the order of `members`, without those that failed. */
async function* readHashes(
  members: readonly NamedMember[],
  context: StepContext,
): AsyncGenerator<ActionEvent, MemberHash[]> {
  const { view, cancelled: signal } = context;
  const compared = { ...view, members: view.members.filter(({ id }) => members.some((member) => member.id === id)) };
  const run = hashKvDiagnostic.run({ ...context, view: compared, signal, confirmed: false, load: {} });
  for await (const event of streamEvents(hashKvDiagnostic, run)) {
    if (event.kind === 'progress') {
      yield toProgress(`comparing the members: ${event.text}`);
      continue;
    }
    return members.flatMap((member) => {
      const found = event.result.data?.members.find((entry) => entry.member === member.id);
      if (found === undefined || !('hash' in found)) return [];
      return { member, hash: found.hash, span: `${found.compactRevision}-${found.hashRevision}` };
    });
  }
  throw new Error(interrupted);
}

function describeMismatch(chosen: MemberHash, hashes: readonly MemberHash[]): string | undefined {
  const others = hashes.filter(({ span, hash }) => span === chosen.span && hash !== chosen.hash);
  if (others.length === 0) return undefined;
  const names = joinLabels(others.map(({ member }) => member));
  return `${names} ${plural(others, 'holds', 'hold')} different data than the majority (see etcdoc diagnose hashkv)`;
}
