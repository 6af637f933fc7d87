import { seesLeader } from '../../model/sample/access.ts';
import { isAlarmActive } from '../../model/view/alarms.ts';
import { isVoter } from '../../model/view/quorum.ts';
import { joinLabels, plural } from '../../util/format.ts';
import type { Conclusion, DiagnosticContext, MemberDiagnostic } from './diagnostic.ts';
import {
  addDoubt,
  addUncalledMembers,
  type CallResult,
  describeStaleMember,
  joinResultLabels,
  listMembersToCall,
  type MemberResult,
} from './member-calls.ts';
import { groupHashes, type HashGroup, type HashResult, readMemberHashes } from './member-hashes.ts';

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
  help: 'Compares the hash of the whole keyspace at one revision. One member at a time reads its whole database, and blocks its clients meanwhile: for seconds per GiB, or per million keys.',
  examples: [['Compare the hashes of all voters', 'etcdoc diagnose hashkv']],
  async *run(context) {
    const voterView = { ...context.view, members: context.view.members.filter(isVoter) };
    const result = yield* readMemberHashes(listMembersToCall(voterView), context);
    if (result === undefined) return undefined;
    const { revision, revisions, hashes } = result;
    if (revision === undefined) return concludeUnreachable(revisions);
    const unstarted = voterView.members
      .filter(({ role }) => role === 'unstarted')
      .map((member) => ({ member, value: { error: 'it was added but never started', isDenied: false } }));
    const conclusion = conclude(revision, [...hashes, ...unstarted], context);
    const checked = conclusion.level === 'ok' ? checkRevisions(conclusion, revisions, context.view) : conclusion;
    return addUncalledMembers(checked, voterView);
  },
};

/** A member that lacks the latest writes still has a matching hash. That matters if it cannot catch up. */
function checkRevisions(
  conclusion: Conclusion<HashKvData>,
  revisions: readonly MemberResult<CallResult<bigint>>[],
  view: DiagnosticContext['view'],
): Conclusion<HashKvData> {
  const reported = revisions.filter(({ value }) => value.error === undefined);
  const sides = [...Map.groupBy(reported, ({ value }) => value.value)].map(
    ([revision, matching]) => `${joinLabels(matching.map(({ member }) => member))} at ${revision}`,
  );
  if (sides.length === 1) return conclusion;
  if (!isAlarmActive(view, 'CORRUPT')) {
    const cutOff = reported.find(({ member }) => seesLeader(member.sample) === false);
    return addDoubt(conclusion, cutOff && describeStaleMember(cutOff.member));
  }
  return {
    ...conclusion,
    level: 'warning',
    // The revisions after the lowest one were not compared.
    isIncomplete: true,
    headline: `members are at different revisions although the CORRUPT alarm blocks all writes: ${sides.join(' vs ')}`,
    steps: [
      ...conclusion.steps,
      'If a member has just joined, run this again after it has caught up. A member that stays behind has lost writes.',
    ],
  };
}

function concludeUnreachable(results: readonly MemberResult<CallResult<bigint>>[]): Conclusion<HashKvData> {
  return {
    level: 'unknown',
    headline: 'no voter reported its revision',
    steps: results.map(({ member, value }) => `${member.label}: ${value.error ?? ''}`),
    data: { revision: null, members: [] },
  };
}

function conclude(
  revision: bigint,
  results: readonly HashResult[],
  { view }: DiagnosticContext,
): Conclusion<HashKvData> {
  const groups = groupHashes(results);
  const failed = results.filter(({ value }) => value.error !== undefined);
  const mismatched = groups.filter((group) => group.length > 1);
  return {
    level: mismatched.length > 0 ? 'critical' : 'ok',
    isIncomplete: failed.length > 0 || groups.length > 1,
    headline: summarize(revision, mismatched, groups, failed),
    table: {
      columns: ['MEMBER', 'HASH', 'REVISION', 'COMPACTED'],
      rows: results.map(toRow),
    },
    steps: [
      ...failed.map(({ member, value }) => `${member.label}: ${value.error ?? ''}`),
      groups.length > 1 &&
        'Hashes are comparable only at the same revision, and after the same compaction. Run this again.',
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
    const sides = mismatched.flatMap((group) => group.map((side) => side.map(({ label }) => label).join(', ')));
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
