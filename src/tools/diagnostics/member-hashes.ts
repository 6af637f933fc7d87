import type { MemberView } from '../../model/view/view.ts';
import { createProgress, type Progress } from '../../system/progress.ts';
import type { DiagnosticContext } from './diagnostic.ts';
import { type CallResult, callEachMember, type MemberResult, tryCall } from './member-calls.ts';

type KeyspaceHash = { readonly hash: number; readonly hashRevision: bigint; readonly compactRevision: bigint };

export type HashResult = MemberResult<CallResult<KeyspaceHash>>;

export type MemberHashes = {
  /** The highest revision that every member has. Undefined if none responded. */
  readonly revision: bigint | undefined;
  readonly revisions: readonly MemberResult<CallResult<bigint>>[];
  readonly hashes: readonly HashResult[];
};

type HashContext = Pick<DiagnosticContext, 'client' | 'deadlineMs' | 'signal'>;

/** HashKV reads the whole database, so it gets a multiple of the normal deadline. */
const hashDeadlineFactor = 12;

/**
 * Asks one member at a time, because a member serves no writes while it hashes. Starts over once if a compaction has
 * made the hashes incomparable. Returns undefined if canceled.
 */
export async function* readMemberHashes(
  members: readonly MemberView[],
  context: HashContext,
): AsyncGenerator<Progress, MemberHashes | undefined> {
  const first = yield* hashInTurn(members, context);
  if (first === undefined || groupHashes(first.hashes).length <= 1) return first;
  return yield* hashInTurn(members, context);
}

/** The members whose hashes are comparable, grouped by hash. More than one entry is a mismatch. */
export type HashGroup = readonly (readonly MemberView[])[];

/** Hashes are comparable only at equal hash and compacted revisions. */
export function groupHashes(results: readonly HashResult[]): HashGroup[] {
  const hashes = results.flatMap(({ member, value }) => (value.value ? { member, ...value.value } : []));
  const groups = Map.groupBy(hashes, (result) => `${result.hashRevision}/${result.compactRevision}`);
  return [...groups.values()].map((group) =>
    [...Map.groupBy(group, ({ hash }) => hash).values()].map((matching) => matching.map(({ member }) => member)),
  );
}

async function* hashInTurn(
  members: readonly MemberView[],
  context: HashContext,
): AsyncGenerator<Progress, MemberHashes | undefined> {
  const { client, signal } = context;
  const revisions = yield* callEachMember(members, context, ({ id }) =>
    tryCall(context, async () => (await client(id).status(context.deadlineMs, signal)).status.revision),
  );
  if (revisions === undefined) return undefined;
  const [revision] = revisions.flatMap(({ value }) => value.value ?? []).toSorted((a, b) => Number(a - b));
  if (revision === undefined) return { revision, revisions, hashes: [] };

  const deadlineMs = context.deadlineMs * hashDeadlineFactor;
  const hashes: HashResult[] = [];
  for (const { member, value: reported } of revisions) {
    if (reported.error !== undefined) {
      hashes.push({ member, value: reported });
      continue;
    }
    yield createProgress(hashes.length, members.length, `${member.label} is hashing its data`);
    const value = await tryCall({ deadlineMs, signal }, () => client(member.id).hashKv(revision, deadlineMs, signal));
    if (signal.aborted) return undefined;
    hashes.push({ member, value });
  }
  yield createProgress(hashes.length, members.length, 'comparing the hashes');
  return { revision, revisions, hashes };
}
