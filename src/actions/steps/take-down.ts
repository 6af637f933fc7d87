import { readReservation, reservationKey } from '../../collector/wire/reservation-key.ts';
import { behindText } from '../../model/actions/members.ts';
import type { BackStep, ReadyStep, ReleaseStep } from '../../model/actions/plan.ts';
import { watchForRestart } from '../../model/actions/restart-seen.ts';
import { formatDuration } from '../../model/basics/format.ts';
import { timings } from '../../model/basics/timings.ts';
import { canDrain } from '../../model/maintenance/can-drain.ts';
import { isInStep, whyUnfit } from '../../model/maintenance/voter-state.ts';
import { secondsToHear } from '../../model/metrics/silent-links.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { progress, type RunStep } from '../action-context.ts';

const longWaitSeconds = 30;

/** Pages are read a moment apart. */
const spareSeconds = 3;

/** Waits until the others do without the member, as long as waiting can help. */
export const ready: RunStep<ReadyStep> = async function* ({ member, seconds: longest, mayLead }, context) {
  const { look, cancelled, writer, deadlineMs } = context;
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  let lastingSince: number | undefined;
  let renewals = 0;
  while (true) {
    const view = await look(1000);
    const drain = canDrain(view).find(({ memberId }) => memberId === member.id);
    const why = drain?.reasons.join('; ') ?? 'it is no member any more';
    // After a long wait in a quiet cluster, the entries that it was seen to store may be too old a moment later.
    const isOld = drain?.answer === 'yes' && elapsed() > longWaitSeconds && !view.revisionPerSecond && renewals < 2;
    if (drain?.answer === 'yes' && !isOld)
      return { text: `${member.label} can be taken down now: ${why}`, seconds: elapsed() };
    if (isOld) renewals += 1;
    // Where nothing is written nobody can tell who would store it. What does not come through shows in the next looks.
    if ((isOld || drain?.answer === 'unknown') && view.leader.id !== undefined)
      await writer(view.leader.id)
        .passEntry(deadlineMs)
        .catch(() => {});
    if (cancelled.aborted) throw new Error(why);
    if (isOld) continue;
    if (mayLead && drain?.answer === 'after') {
      if (elapsed() > secondsToHear(view.members.length) + spareSeconds)
        return { text: `the others can do without ${member.label}`, seconds: elapsed() };
      lastingSince = undefined;
      yield progress(`looking whether the others reach each other without ${member.label}`);
      continue;
    }
    lastingSince = drain?.passes === true ? undefined : (lastingSince ?? elapsed());
    if (lastingSince !== undefined && elapsed() - lastingSince > timings.drainBlockerGraceSeconds) throw new Error(why);
    if (elapsed() > longest) throw new Error(`not within ${formatDuration(longest)}: ${why}`);
    yield progress(`${member.label} cannot be taken down yet: ${why}`);
  }
};

/** In this time a host that reboots has ended its etcd. */
const goneWithinSeconds = 300;

/** Waits until a member has been away and is in step. One that only runs on is not back: its host may not have gone down yet. */
export const back: RunStep<BackStep> = async function* (
  { member, seconds: longest, since },
  { view, look, cancelled },
) {
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  const hasRestarted = watchForRestart(since);
  let seen: ClusterView = view;
  let restarted = false;
  while (true) {
    const now = seen.members.find(({ id }) => id === member.id);
    if (now === undefined) throw new Error(`${member.label} is no member any more`);
    restarted = hasRestarted(now, seen.at) || restarted;
    const missing = whyNotBack(now);
    if (missing === undefined && restarted) return { text: `${member.label} is back and in step`, seconds: elapsed() };
    const state = missing ?? `${member.label} has not gone down yet`;
    if (cancelled.aborted) throw new Error(state);
    if (missing === undefined && elapsed() > goneWithinSeconds)
      throw new Error(
        `${member.label} was not down in ${formatDuration(goneWithinSeconds)}: ${
          now.sample.metrics === undefined
            ? 'it has not been restarted since, and without its metrics an earlier restart is not seen'
            : 'it has not been restarted'
        }`,
      );
    if (elapsed() > longest) throw new Error(`not within ${formatDuration(longest)}: ${state}`);
    yield progress(`waiting for ${member.label}: ${state}`);
    seen = await look(1000);
  }
};

const whyNotBack = (member: MemberView): string | undefined =>
  whyUnfit(member) ?? (isInStep(member) ? undefined : behindText([member]));

/** Ends the reservation for a member that was to be taken down. */
export const release: RunStep<ReleaseStep> = async function* ({ member }, { client, writer, view, deadlineMs }) {
  yield progress('looking who has reserved the cluster');
  const leader = view.leader.id ?? member.id;
  const { found } = await client(leader).getLatest(reservationKey, deadlineMs);
  if (found === undefined || readReservation(found.value).memberId !== member.id)
    return { text: `nothing was reserved for ${member.label}` };
  await writer(leader).revokeLease(found.lease, deadlineMs);
  return { text: `${member.label} stays up: others may be treated now` };
};
