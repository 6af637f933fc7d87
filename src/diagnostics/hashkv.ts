import { namesOf, plural } from '../model/basics/format.ts';
import { isOn } from '../model/view/alarms.ts';
import type { MemberView } from '../model/view/view.ts';
import type { Conclusion, Diagnostic, DiagnosticContext } from './diagnostic.ts';
import { type Asked, ask, eachMember, type MemberAnswer } from './each-member.ts';

/** The answer of a member to HashKV. */
type Hash = { readonly hash: number; readonly hashRevision: bigint; readonly compactRevision: bigint };

/** Members whose hashes may be compared: for each hash the labels of those that have it. More than one is a mismatch. */
type HashGroup = readonly (readonly string[])[];

/** A member reads its whole database for the hash, so the call may take this many times the usual deadline. */
const hashDeadlineFactor = 12;

/** Compares the hashes of all voters at the highest revision that every one of them has. */
export const hashKv: Extract<Diagnostic, { needs: 'members'; effect: 'read' }> = {
  id: 'hashkv',
  title: 'Data consistency',
  effect: 'read',
  needs: 'members',
  help: 'Compares the hash of the whole keyspace at one revision. Each member reads its database once, which takes seconds per GiB.',
  async *run(context) {
    const voters = context.view.members.filter((member) => member.role !== 'learner' && member.role !== 'unstarted');
    const revisions = yield* eachMember(voters, context, (member) => ask(context, () => revisionOf(member, context)));
    if (!revisions) return undefined;
    const revision = revisions.reduce<bigint | undefined>((least, { value }) => {
      if (value.error !== undefined) return least;
      return least === undefined || value.value < least ? value.value : least;
    }, undefined);
    if (revision === undefined) return unreachable(revisions);
    const reached = revisions.filter(({ value }) => value.error === undefined).map(({ member }) => member);
    const longContext = { ...context, deadlineMs: context.deadlineMs * hashDeadlineFactor };
    const hashes = yield* eachMember(reached, context, (member) =>
      ask(longContext, () => context.client(member.id).hashKv(revision, longContext.deadlineMs, context.signal)),
    );
    if (!hashes) return undefined;
    const silent = revisions.filter(({ value }) => value.error !== undefined);
    const found = conclude(revision, [...hashes, ...silent] as MemberAnswer<Asked<Hash>>[], context);
    return found.verdict === 'ok' && isOn(context.view, 'CORRUPT') ? withLastWrites(found, revisions) : found;
  },
};

/** A member that lacks the last writes has the same hash up to there. That shows only while nothing can be written. */
function withLastWrites(found: Conclusion, revisions: readonly MemberAnswer<Asked<bigint>>[]): Conclusion {
  const sides = [...Map.groupBy(revisions, ({ value }) => value.value)].map(
    ([revision, same]) => `${namesOf(same.map(({ member }) => member))} at ${revision}`,
  );
  if (sides.length === 1) return found;
  return {
    ...found,
    verdict: 'warning',
    summary: `members are at different revisions although the CORRUPT alarm blocks all writes: ${sides.join(' vs ')}`,
    notes: [
      ...found.notes,
      'If a member has just joined, run this again after it has caught up. A member that stays behind has lost writes.',
    ],
  };
}

async function revisionOf(member: MemberView, { client, deadlineMs, signal }: DiagnosticContext): Promise<bigint> {
  return (await client(member.id).status(deadlineMs, signal)).status.revision;
}

function unreachable(answers: readonly MemberAnswer<Asked<bigint>>[]): Conclusion {
  return {
    verdict: 'unknown',
    summary: 'no voter reported its revision',
    notes: answers.map(({ member, value }) => `${member.label}: ${value.error ?? ''}`),
    data: { revision: null, members: [] },
  };
}

function conclude(
  revision: bigint,
  answers: readonly MemberAnswer<Asked<Hash>>[],
  { view }: DiagnosticContext,
): Conclusion {
  const groups = compareHashes(
    answers.flatMap(({ member, value }) =>
      value.error === undefined ? [{ label: member.label, ...value.value }] : [],
    ),
    revision,
  );
  const failed = answers.filter(({ value }) => value.error !== undefined);
  const mismatched = groups.filter((group) => group.length > 1);
  return {
    verdict: verdictOf(mismatched, groups, failed.length),
    summary: summaryOf(revision, mismatched, groups, failed),
    table: {
      columns: ['MEMBER', 'HASH', 'REVISION', 'COMPACTED'],
      rows: answers.map(({ member, value }) =>
        value.error === undefined
          ? [
              member.label,
              hex(value.value.hash),
              String(value.value.hashRevision || revision),
              value.value.compactRevision > 0n ? String(value.value.compactRevision) : 'never',
            ]
          : [member.label, 'failed', '-', '-'],
      ),
    },
    notes: [
      ...failed.map(({ member, value }) => `${member.label}: ${value.error ?? ''}`),
      groups.length > 1 &&
        'A compaction ran meanwhile, and only hashes with the same compacted revision are comparable. Run this again.',
      mismatched.length > 0 &&
        "Do not restart or compact members that differ. First find out which data is correct (usually the majority's). Take a snapshot of each differing member before you remove it.",
      ...view.members
        .filter(({ role }) => role === 'learner')
        .map(({ label }) => `${label} is a learner, which rejects this request, and is skipped.`),
    ],
    data: { revision: String(revision), members: answers.map(dataOf) },
  };
}

function verdictOf(mismatched: readonly HashGroup[], groups: readonly HashGroup[], failed: number) {
  if (mismatched.length > 0) return 'critical';
  if (groups.length === 0) return 'unknown';
  return failed > 0 || groups.length > 1 ? 'warning' : 'ok';
}

function summaryOf(
  revision: bigint,
  mismatched: readonly HashGroup[],
  groups: readonly HashGroup[],
  failed: readonly { readonly member: MemberView }[],
): string {
  if (mismatched.length > 0) {
    const sides = mismatched.flatMap((group) => group.map((labels) => labels.join(', ')));
    return `members hold different data at revision ${revision}: ${sides.join(' vs ')}`;
  }
  const missing = failed.length > 0 ? `; not compared: ${failed.map(({ member }) => member.label).join(', ')}` : '';
  if (groups.length === 0) return `no member returned a hash at revision ${revision}${missing}`;
  if (groups.length > 1) return `hashes could not all be compared at revision ${revision}${missing}`;
  const count = groups[0]?.[0]?.length ?? 0;
  return `${plural(count, '# member returned a hash', '# members have the same hash')} at revision ${revision}${missing}`;
}

function dataOf({ member, value }: MemberAnswer<Asked<Hash>>) {
  const identity = { member: member.id, name: member.label };
  if (value.error !== undefined) return { ...identity, error: value.error };
  const { hash, hashRevision, compactRevision } = value.value;
  return { ...identity, hash, hashRevision: String(hashRevision), compactRevision: String(compactRevision) };
}

const hex = (hash: number) => hash.toString(16).padStart(8, '0');

/**
 * Two hashes can be compared only when hash revision and compacted revision are the same. Servers that do not report
 * the hash revision used the revision that was `asked` for.
 */
function compareHashes(answers: readonly (Hash & { readonly label: string })[], asked: bigint): readonly HashGroup[] {
  const groups = Map.groupBy(answers, (one) => `${one.hashRevision || asked}/${one.compactRevision}`);
  return [...groups.values()].map((group) =>
    [...Map.groupBy(group, ({ hash }) => hash).values()].map((same) => same.map(({ label }) => label)),
  );
}
