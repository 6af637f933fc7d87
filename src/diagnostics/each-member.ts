import { EtcdError } from '../collector/wire/etcd-error.ts';
import { plural } from '../model/basics/format.ts';
import type { MemberView } from '../model/view/view.ts';
import { answerWithin } from '../system/deadline.ts';
import { errorMessage } from '../text/errors.ts';
import { type DiagnosticContext, type Progress, progress } from './diagnostic.ts';

/** What came of one call. `refused`: the member answered and rejected our user or password. */
export type Asked<T> =
  | { readonly value: T; readonly error?: undefined; readonly refused?: undefined }
  | { readonly value?: undefined; readonly error: string; readonly refused: boolean };

/** Calls a member within the deadline, and does not reject. */
export async function ask<T>(
  { deadlineMs, signal }: Pick<DiagnosticContext, 'deadlineMs' | 'signal'>,
  call: () => Promise<T>,
): Promise<Asked<T>> {
  try {
    return { value: await answerWithin(call(), deadlineMs, signal) };
  } catch (error) {
    return { error: errorMessage(error), refused: error instanceof EtcdError && error.kind === 'auth' };
  }
}

export type MemberAnswer<T> = { readonly member: MemberView; readonly value: T };

/**
 * Asks all members at the same time and yields progress as each one answers. Returns the answers in the order of the
 * members, or undefined when the run is cancelled. `ask` must not reject, and keeps its own deadline.
 */
export async function* eachMember<T>(
  members: readonly MemberView[],
  { signal }: Pick<DiagnosticContext, 'signal'>,
  ask: (member: MemberView) => Promise<T>,
): AsyncGenerator<Progress, readonly MemberAnswer<T>[] | undefined> {
  const total = members.length;
  const answers = new Map<string, MemberAnswer<T>>();
  const pending = new Map(
    members.map((member) => [member.id, ask(member).then((value): MemberAnswer<T> => ({ member, value }))]),
  );
  yield progress(0, total, `querying ${plural(total, '# member')}`);
  while (pending.size > 0 && !signal.aborted) {
    const answer = await Promise.race(pending.values());
    pending.delete(answer.member.id);
    answers.set(answer.member.id, answer);
    if (signal.aborted) break;
    yield progress(answers.size, total, `${answer.member.label} is done`);
  }
  if (signal.aborted) return undefined;
  return members.flatMap((member) => answers.get(member.id) ?? []);
}
