import type { ActionEvent } from '../../../model/actions/outcome.ts';
import type { NamedMember } from '../../../model/actions/plan.ts';
import {
  type CurrentMember,
  isHashCheap,
  pickSource,
  type SnapshotSource,
} from '../../../model/actions/snapshot-source.ts';
import type { MemberView } from '../../../model/view/view.ts';
import { runToEnd } from '../../../system/progress.ts';
import { tryCall } from '../../diagnostics/member-calls.ts';
import { groupHashes, type HashGroup, readMemberHashes } from '../../diagnostics/member-hashes.ts';
import { type StepContext, toProgress } from '../action-context.ts';

const interrupted = 'no snapshot was written';

/** Reads through each candidate, compares their data if that is cheap, and picks the source of a snapshot. */
export async function* chooseSource(
  candidates: readonly [NamedMember, ...NamedMember[]],
  context: StepContext,
): AsyncGenerator<ActionEvent, SnapshotSource> {
  const { view } = context;
  yield toProgress('reading through the members');
  const listed = candidates.flatMap(({ id }) => view.members.find((member) => member.id === id) ?? []);
  const current = await listCurrentMembers(listed, context);
  const members = current.map(({ member }) => member);
  const hashes = members.length > 1 && members.every(isHashCheap) ? yield* readHashes(members, context) : undefined;
  return pickSource(candidates[0], { current, hashes }, view);
}

/** A linearizable read proves that a member has applied every acknowledged write. Each member serves two. */
async function listCurrentMembers(members: readonly MemberView[], context: StepContext): Promise<CurrentMember[]> {
  const { client, deadlineMs, cancelled: signal } = context;
  const readRevision = async ({ id }: MemberView) =>
    (await tryCall({ deadlineMs, signal }, () => client(id).read('linearizable', deadlineMs, signal))).value?.revision;
  const earlier = await Promise.all(members.map(readRevision));
  const reads = members.map(async (member, index) => {
    const earlierRevision = earlier[index];
    if (earlierRevision === undefined) return [];
    const laterRevision = await readRevision(member);
    return laterRevision === undefined ? [] : [{ member, earlierRevision, laterRevision }];
  });
  const current = (await Promise.all(reads)).flat();
  if (signal.aborted) throw new Error(interrupted);
  return current;
}

async function* readHashes(
  members: readonly MemberView[],
  context: StepContext,
): AsyncGenerator<ActionEvent, readonly HashGroup[]> {
  yield toProgress('comparing the members');
  const result = await runToEnd(readMemberHashes(members, { ...context, signal: context.cancelled }));
  if (result === undefined) throw new Error(interrupted);
  return groupHashes(result.hashes);
}
