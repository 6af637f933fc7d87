import { isAlarmActive } from '../model/view/alarms.ts';
import { isVoter } from '../model/view/quorum.ts';
import type { MemberView } from '../model/view/view.ts';
import type { Progress } from '../system/progress.ts';
import { joinLabels, plural } from '../util/format.ts';
import type { Conclusion, DiagnosticContext, MemberDiagnostic } from './diagnostic.ts';
import {
  addUncalledMembers,
  type CallResult,
  callEachMember,
  joinResultLabels,
  listMembersToCall,
  type MemberResult,
  tryCall,
} from './member-calls.ts';

type Hash = { readonly hash: number; readonly hashRevision: bigint; readonly compactRevision: bigint };

type HashResult = MemberResult<CallResult<Hash>>;

/** The labels of members with comparable hashes, grouped by hash. More than one entry is a mismatch. */
type HashGroup = readonly (readonly string[])[];

/** HashKV reads the whole database, so it gets a multiple of the normal deadline. */
const hashDeadlineFactor = 12;

type MemberHashData = { readonly member: string; readonly name: string } & (
  | { readonly hash: number; readonly hashRevision: string; readonly compactRevision: string }
  | { readonly error: string }
);

type HashKvData = {
  /** Null if no voter reported its revision. */
  readonly revision: string | null;
  readonly members: readonly MemberHashData[];
};

/** Compares the hashes of all voters at the highest revision that every one of them has. */
export const hashKvDiagnostic: MemberDiagnostic<HashKvData> = {
  id: 'hashkv',
  title: 'Data consistency',
  summary: 'verify that all members hold the same data',
  effect: 'read',
  isHeavy: true,
  needs: 'members',
  help: 'Compares the hash of the whole keyspace at one revision. Each member reads its database once, which takes seconds per GiB.',
  examples: [['Compare the hashes of all voters', 'etcdoc diagnose hashkv']],
  async *run(context) {
    const voterView = { ...context.view, members: context.view.members.filter(isVoter) };
    const revisions = yield* callEachMember(listMembersToCall(voterView), context, (member) =>
      tryCall(context, () => fetchRevision(member, context)),
    );
    if (!revisions) return undefined;
    const revision = revisions.reduce<bigint | undefined>((min, { value }) => {
      if (value.error !== undefined) return min;
      return min === undefined || value.value < min ? value.value : min;
    }, undefined);
    if (revision === undefined) return concludeUnreachable(revisions);
    const reached = revisions.filter(({ value }) => value.error === undefined).map(({ member }) => member);
    const isIdle = revisions.every(({ value }) => (value.value ?? revision) === revision);
    const hashes = yield* fetchHashes(reached, revision, isIdle, context);
    if (!hashes) return undefined;
    const failed = revisions.filter(({ value }) => value.error !== undefined);
    const unstarted = voterView.members
      .filter(({ role }) => role === 'unstarted')
      .map((member) => ({ member, value: { error: 'it was added but never started', isDenied: false } }));
    const conclusion = conclude(revision, [...hashes, ...failed, ...unstarted] as HashResult[], context);
    const isSuspect = conclusion.verdict === 'ok' && isAlarmActive(context.view, 'CORRUPT');
    return addUncalledMembers(isSuspect ? checkLostWrites(conclusion, revisions) : conclusion, voterView);
  },
};

/**
 * At the revision of the last compaction, etcd 3.4 returns an error, and later releases return the hash from before
 * that compaction unless they have restarted since. An idle cluster stays at that revision, so its latest state is
 * hashed instead.
 */
async function* fetchHashes(
  members: readonly MemberView[],
  revision: bigint,
  isIdle: boolean,
  context: DiagnosticContext,
): AsyncGenerator<Progress, readonly HashResult[] | undefined> {
  const { client, signal } = context;
  const deadlineMs = context.deadlineMs * hashDeadlineFactor;
  const hashAt = (target: bigint) =>
    callEachMember(members, context, ({ id }) =>
      tryCall({ deadlineMs, signal }, () => client(id).hashKv(target, deadlineMs, signal)),
    );
  const hashes = yield* hashAt(revision);
  if (hashes === undefined || !isIdle || compareHashes(hashes).length === 1) return hashes;
  return yield* hashAt(latestRevision);
}

const latestRevision = 0n;

/** A member that lost its latest writes still has a matching hash. The gap shows only while writes are blocked. */
function checkLostWrites(
  conclusion: Conclusion<HashKvData>,
  revisions: readonly MemberResult<CallResult<bigint>>[],
): Conclusion<HashKvData> {
  const sides = [...Map.groupBy(revisions, ({ value }) => value.value)].map(
    ([revision, matching]) => `${joinLabels(matching.map(({ member }) => member))} at ${revision}`,
  );
  if (sides.length === 1) return conclusion;
  return {
    ...conclusion,
    verdict: 'warning',
    // The revisions after the lowest one were not compared.
    isIncomplete: true,
    summary: `members are at different revisions although the CORRUPT alarm blocks all writes: ${sides.join(' vs ')}`,
    notes: [
      ...conclusion.notes,
      'If a member has just joined, run this again after it has caught up. A member that stays behind has lost writes.',
    ],
  };
}

async function fetchRevision(member: MemberView, { client, deadlineMs, signal }: DiagnosticContext): Promise<bigint> {
  return (await client(member.id).status(deadlineMs, signal)).status.revision;
}

function concludeUnreachable(results: readonly MemberResult<CallResult<bigint>>[]): Conclusion<HashKvData> {
  return {
    verdict: 'unknown',
    summary: 'no voter reported its revision',
    notes: results.map(({ member, value }) => `${member.label}: ${value.error ?? ''}`),
    data: { revision: null, members: [] },
  };
}

function conclude(
  revision: bigint,
  results: readonly HashResult[],
  { view }: DiagnosticContext,
): Conclusion<HashKvData> {
  const groups = compareHashes(results);
  const failed = results.filter(({ value }) => value.error !== undefined);
  const mismatched = groups.filter((group) => group.length > 1);
  return {
    verdict: mismatched.length > 0 ? 'critical' : 'ok',
    isIncomplete: failed.length > 0 || groups.length > 1,
    summary: summarize(revision, mismatched, groups, failed),
    table: {
      columns: ['MEMBER', 'HASH', 'REVISION', 'COMPACTED'],
      rows: results.map(toRow),
    },
    notes: [
      ...failed.map(({ member, value }) => `${member.label}: ${value.error ?? ''}`),
      groups.length > 1 &&
        'A compaction ran meanwhile, and only hashes with the same compacted revision are comparable. Run this again.',
      mismatched.length > 0 &&
        "Do not restart or compact members that differ. First find out which data is correct (usually the majority's). Take a snapshot of each differing member before you replace it (etcdoc rescue member NAME). To choose the member for etcdoc snapshot, pass its endpoint and --no-expand.",
      ...view.members
        .filter(({ role }) => role === 'learner')
        .map(({ label }) => `${label} is a learner, which rejects this request, and is skipped.`),
    ],
    data: { revision: String(revision), members: results.map(toMemberData) },
  };
}

function summarize(
  revision: bigint,
  mismatched: readonly HashGroup[],
  groups: readonly HashGroup[],
  failed: readonly HashResult[],
): string {
  if (mismatched.length > 0) {
    const sides = mismatched.flatMap((group) => group.map((labels) => labels.join(', ')));
    return `members hold different data at revision ${revision}: ${sides.join(' vs ')}`;
  }
  const missing = failed.length > 0 ? `; not compared: ${joinResultLabels(failed)}` : '';
  if (groups.length === 0) return `no member returned a hash at revision ${revision}${missing}`;
  if (groups.length > 1) return `hashes could not all be compared at revision ${revision}${missing}`;
  const count = groups[0]?.[0]?.length ?? 0;
  return `${plural(count, '# member returned a hash', '# members have the same hash')} at revision ${revision}${missing}`;
}

function toMemberData({ member, value }: HashResult): MemberHashData {
  const identity = { member: member.id, name: member.label };
  if (value.error !== undefined) return { ...identity, error: value.error };
  const { hash, hashRevision, compactRevision } = value.value;
  return { ...identity, hash, hashRevision: String(hashRevision), compactRevision: String(compactRevision) };
}

function toRow({ member, value }: HashResult): string[] {
  if (value.error !== undefined) return [member.label, 'failed', '-', '-'];
  const { hash, hashRevision, compactRevision } = value.value;
  const compacted = compactRevision > 0n ? String(compactRevision) : 'never';
  return [member.label, hash.toString(16).padStart(8, '0'), String(hashRevision), compacted];
}

/** Hashes are comparable only at equal hash and compacted revisions. */
function compareHashes(results: readonly HashResult[]): HashGroup[] {
  const hashes = results.flatMap(({ member, value }) => (value.value ? { label: member.label, ...value.value } : []));
  const groups = Map.groupBy(hashes, (result) => `${result.hashRevision}/${result.compactRevision}`);
  return [...groups.values()].map((group) =>
    [...Map.groupBy(group, ({ hash }) => hash).values()].map((matching) => matching.map(({ label }) => label)),
  );
}
