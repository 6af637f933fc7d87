import { refusesStatus } from '../model/sample/access.ts';
import type { MemberView, Role } from '../model/view/view.ts';
import type { DiagnosticContext, Progress } from './diagnostic.ts';

/** A follower has less to do than the leader, and a learner may be behind. Who refuses its Status does not say which of them it is. */
const order: readonly Role[] = ['follower', 'leader', 'learner', 'unknown'];

/** Asks what any member can answer: one after the other until one does. Rejects with the error of the last one. */
export async function* anyMember<T>(
  { view, signal }: Pick<DiagnosticContext, 'view' | 'signal'>,
  ask: (member: MemberView) => AsyncGenerator<Progress, T>,
): AsyncGenerator<Progress, T> {
  const members = view.members
    .filter(
      ({ access, role, sample }) =>
        (access === 'full' || access === 'api-only' || refusesStatus(sample)) && order.includes(role),
    )
    .toSorted((a, b) => order.indexOf(a.role) - order.indexOf(b.role));
  let failure: unknown = new Error('all members are unreachable');
  for (const member of members) {
    try {
      return yield* ask(member);
    } catch (error) {
      signal.throwIfAborted();
      failure = error;
    }
  }
  throw failure;
}
