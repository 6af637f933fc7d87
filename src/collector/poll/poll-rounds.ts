import type { MemberSample } from '../../model/sample/sample.ts';
import { endsWithin, timeLeft } from '../../system/deadline.ts';
import type { ListedMember } from '../wire/grpc/etcd-client.ts';

/** How long a round waits (monotonic ms): `deadlineAt` for members that answered last time, `lateMembersAt` for the others. */
export type RoundLimits = { readonly deadlineAt: number; readonly lateMembersAt: number };

/**
 * Polls all members in rounds. For a member that timed out in the last round the next one waits only a short time, so that a dead member
 * does not delay each sample. Its poll goes on, and once it ends without a timeout the rounds wait for the member as before.
 * `ask` polls one member and settles at the deadline.
 */
export function createPollRounds(ask: (member: ListedMember, deadlineAt: number) => Promise<MemberSample>) {
  const open = new Map<string, Promise<MemberSample>>();
  const late = new Map<string, MemberSample>();
  let carried = false;

  const begin = (member: ListedMember, deadlineAt: number): Promise<MemberSample> => {
    const before = open.get(member.id);
    if (before !== undefined) {
      carried = true;
      return before;
    }
    const asked: Promise<MemberSample> = ask(member, deadlineAt)
      .then((sample) => {
        if (open.get(member.id) !== asked) return sample;
        if (sample.statusError?.kind === 'timeout') late.set(member.id, sample);
        else late.delete(member.id);
        return sample;
      })
      .finally(() => open.get(member.id) === asked && open.delete(member.id));
    open.set(member.id, asked);
    return asked;
  };

  return {
    poll: async (members: readonly ListedMember[], { deadlineAt, lateMembersAt }: RoundLimits) => {
      const answers = new Map<string, MemberSample>();
      const lateBefore = new Map(late);
      const asked = members.map(async (member) => {
        answers.set(member.id, await begin(member, deadlineAt));
      });
      await Promise.all(asked.filter((_, index) => !lateBefore.has(members[index]?.id ?? '')));
      await endsWithin(Promise.all(asked), timeLeft(lateMembersAt));
      return members.flatMap((member) => {
        const sample = answers.get(member.id) ?? failureOf(lateBefore.get(member.id), member);
        return sample === undefined ? [] : [sample];
      });
    },
    /** Whether a round since the last call waited for a poll that an earlier round had begun. */
    carriesOver: () => {
      const was = carried;
      carried = false;
      return was;
    },
    /** The next round asks this member anew and waits for it, whatever became of its earlier polls. */
    beginAnew: (id: string) => {
      open.delete(id);
      late.delete(id);
    },
    /** Forgets the members that are no longer known. */
    forget: (isKnown: (id: string) => boolean) => {
      for (const id of late.keys()) if (!isKnown(id)) late.delete(id);
    },
  };
}

/** The last failure of a member, with its present name and URLs. */
function failureOf(sample: MemberSample | undefined, member: ListedMember): MemberSample | undefined {
  const { name, peerUrls, clientUrls } = member;
  return sample && { ...sample, name, peerUrls, clientUrls };
}
