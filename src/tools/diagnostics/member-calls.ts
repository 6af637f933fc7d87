import { EtcdError } from '../../etcd/transport/etcd-error.ts';
import { lockKey } from '../../etcd/transport/lock-key.ts';
import {
  areMembersKnown,
  getMemberLabel,
  isOutOfReach,
  isStatusDenied,
  seesLeader,
} from '../../model/sample/access.ts';
import { explainOutOfReach, listOutOfReach } from '../../model/view/members/members.ts';
import { describeUnqueriedVoters, hasOnlyLearners, listUnqueriedVoters } from '../../model/view/quorum.ts';
import type { MemberRole, MemberView } from '../../model/view/view.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { createProgress, type Progress } from '../../system/progress.ts';
import { errorMessage } from '../../text/errors.ts';
import { plural } from '../../util/format.ts';
import type { Conclusion, DiagnosticContext } from './diagnostic.ts';

/** `isDenied` means that the member responded but rejected the credentials. */
export type CallResult<T> =
  | { readonly value: T; readonly error?: undefined; readonly isDenied?: undefined }
  | { readonly value?: undefined; readonly error: string; readonly isDenied: boolean };

/** Runs the call with a deadline. Never rejects. */
export async function tryCall<T>(
  { deadlineMs, signal }: Pick<DiagnosticContext, 'deadlineMs' | 'signal'>,
  call: () => Promise<T>,
): Promise<CallResult<T>> {
  try {
    return { value: await awaitWithTimeout(call(), deadlineMs, signal) };
  } catch (error) {
    return { error: errorMessage(error), isDenied: error instanceof EtcdError && error.kind === 'auth' };
  }
}

/** The started members, except for those with a private port or for which etcdoc lacks credentials. */
export const listMembersToCall = ({ members }: DiagnosticContext['view']): readonly MemberView[] =>
  members.filter(({ role, sample }) => role !== 'unstarted' && !isOutOfReach(sample));

/** Marks a conclusion as incomplete if a member is out of reach, was not polled, or could not even be listed. */
export function addUncalledMembers<Data>(
  conclusion: Conclusion<Data>,
  view: DiagnosticContext['view'],
): Conclusion<Data> {
  const { headline, steps } = conclusion;
  if (!areMembersKnown(view) || hasOnlyLearners(view))
    return { ...conclusion, isIncomplete: true, headline: `${headline}; no voter returned the member list` };
  const hidden = listOutOfReach(view.members);
  const unpolled = listUnqueriedVoters(view);
  const labels = [...hidden.map(({ label }) => label), ...unpolled.map(getMemberLabel)];
  if (labels.length === 0) return conclusion;
  return {
    ...conclusion,
    isIncomplete: true,
    headline: `${headline}; not queried: ${labels.join(', ')}`,
    steps: [
      ...steps,
      hidden.length > 0 && `${explainOutOfReach(hidden)}.`,
      unpolled.length > 0 && `${describeUnqueriedVoters(view)}.`,
    ],
  };
}

export type MemberResult<T> = { readonly member: MemberView; readonly value: T };

/**
 * Calls all members in parallel and yields progress as they respond. Returns the results in member order, or undefined
 * if canceled. `call` must not reject and must enforce its own deadline.
 */
export async function* callEachMember<T>(
  members: readonly MemberView[],
  { signal }: Pick<DiagnosticContext, 'signal'>,
  call: (member: MemberView) => Promise<T>,
): AsyncGenerator<Progress, readonly MemberResult<T>[] | undefined> {
  const total = members.length;
  const results = new Map<string, MemberResult<T>>();
  const pending = new Map(
    members.map((member) => [member.id, call(member).then((value): MemberResult<T> => ({ member, value }))]),
  );
  yield createProgress(0, total, `querying ${plural(total, '# member')}`);
  while (pending.size > 0 && !signal.aborted) {
    const result = await Promise.race(pending.values());
    pending.delete(result.member.id);
    results.set(result.member.id, result);
    if (signal.aborted) break;
    yield createProgress(results.size, total, `${result.member.label} is done`);
  }
  if (signal.aborted) return undefined;
  return members.flatMap((member) => results.get(member.id) ?? []);
}

export const joinResultLabels = (results: readonly MemberResult<unknown>[]): string =>
  results.map(({ member }) => member.label).join(', ');

/** Followers are less busy than the leader, and learners can lag. A member that denies Status has no known role. */
const rolePreference: readonly MemberRole[] = ['follower', 'leader', 'learner', 'unknown'];

type AnyMemberContext = Pick<DiagnosticContext, 'view' | 'signal' | 'client' | 'deadlineMs'>;

/**
 * Tries the members in order until a call succeeds, and rejects with the last error. Members that serve no linearizable
 * read come last, because their data can be outdated. `doubt` then says so.
 */
export async function* callAnyMember<T>(
  context: AnyMemberContext,
  call: (member: MemberView, doubt: string | undefined) => AsyncGenerator<Progress, T>,
): AsyncGenerator<Progress, T> {
  let lastError: unknown = new Error('all members are unreachable');
  for await (const { member, doubt } of listCurrentFirst(context)) {
    try {
      return yield* call(member, doubt);
    } catch (error) {
      context.signal.throwIfAborted();
      lastError = error;
    }
  }
  throw lastError;
}

/** Marks a conclusion as incomplete if there is a doubt about its source. */
export const addDoubt = <Data>(conclusion: Conclusion<Data>, doubt: string | undefined): Conclusion<Data> =>
  doubt === undefined
    ? conclusion
    : { ...conclusion, isIncomplete: true, headline: `${conclusion.headline}; ${doubt}` };

export const describeStaleMember = ({ label }: MemberView): string =>
  `no leader has confirmed that ${label} has the newest data`;

async function* listCurrentFirst(
  context: AnyMemberContext,
): AsyncGenerator<{ readonly member: MemberView; readonly doubt?: string }> {
  const members = context.view.members
    .filter(({ access, sample }) => access === 'full' || access === 'api-only' || isStatusDenied(sample))
    .filter(({ role }) => rolePreference.includes(role))
    .toSorted((a, b) => rolePreference.indexOf(a.role) - rolePreference.indexOf(b.role));
  const stale: MemberView[] = [];
  for (const member of members) {
    if (await isCurrent(member, context)) yield { member };
    else stale.push(member);
  }
  for (const member of stale) yield { member, doubt: describeStaleMember(member) };
}

/** Reads the same key as a poll. A denied read counts, because etcd checks permissions after it has caught up. */
async function isCurrent(member: MemberView, context: AnyMemberContext): Promise<boolean> {
  if (seesLeader(member.sample) === false) return false;
  const { client, deadlineMs, signal } = context;
  const { error, isDenied } = await tryCall(context, () =>
    client(member.id).getLinearizable(lockKey, deadlineMs, signal),
  );
  signal.throwIfAborted();
  return error === undefined || isDenied;
}
