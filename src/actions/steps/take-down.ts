import { decodeLock } from '../../collector/wire/lock-key.ts';
import { behindText } from '../../model/actions/members.ts';
import type { BackStep, ReadyStep, ReleaseStep } from '../../model/actions/plan.ts';
import { formatDuration } from '../../model/basics/format.ts';
import { stepText } from '../../model/basics/step.ts';
import { timings } from '../../model/basics/timings.ts';
import { canDrainOne, type Drain } from '../../model/maintenance/can-drain.ts';
import { isLockSpent } from '../../model/maintenance/lock.ts';
import { isInStep, whyUnfit } from '../../model/maintenance/voter-problems.ts';
import { secondsToHear } from '../../model/metrics/silent-links.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { progress, type RunStep } from '../action-context.ts';
import { applyProbe, assumeProbePasses, probeWrites } from '../write-probe.ts';

/** Metrics pages are read a moment apart. */
const spareSeconds = 3;

/**
 * Waits until the member can be taken down, for as long as waiting can help. The yes rests on a write probe, a sample
 * and a write of the lock, in that order and immediately before it.
 */
export const ready: RunStep<ReadyStep> = async function* ({ member, seconds: timeout, mayLead }, context) {
  const { look, lock, cancelled } = context;
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  const ask = (view: ClusterView) => canDrainOne(view, findMember(view, member));
  const isClear = ({ answer }: Drain) => answer === 'yes' || (mayLead && answer === 'after');
  let lastingSince: number | undefined;
  for (let view = context.view; ; view = await look(1000)) {
    let drain = ask(assumeProbePasses(view));
    let probeError: string | undefined;
    // Links between followers show only in their heartbeats, which takes a while.
    const isListening = drain.answer === 'after' && elapsed() <= secondsToHear(view.members.length) + spareSeconds;
    if (isClear(drain) && !isListening) {
      const probe = await probeWrites(view, context);
      const fresh = applyProbe(await look(0), probe);
      [drain, probeError] = [ask(fresh), probe.error];
      if (isClear(drain) && mayLead)
        return { text: `the other members keep quorum without ${member.label}`, seconds: elapsed() };
      if (isClear(drain) && !cancelled.aborted && (await lock.prepare(findMember(fresh, member))))
        return { text: `${member.label} is safe to take down now: ${drain.reasons.join('; ')}`, seconds: elapsed() };
    }
    const why = probeError ?? (isClear(drain) && !isListening ? 'the lock is not confirmed' : describeRefusal(drain));
    if (cancelled.aborted) throw new Error(why);
    lastingSince = drain.isTransient || isClear(drain) ? undefined : (lastingSince ?? elapsed());
    if (lastingSince !== undefined && elapsed() - lastingSince > timings.drainBlockerGraceSeconds) throw new Error(why);
    if (isClear(drain) && isListening) {
      yield progress(`checking that the others can reach each other without ${member.label}`);
      continue;
    }
    if (elapsed() > timeout) throw new Error(`timed out after ${formatDuration(timeout)}: ${why}`);
    yield progress(`${member.label} is not safe to take down yet: ${why}`);
  }
};

function describeRefusal({ reasons, blockers }: Drain): string {
  const release = blockers.filter(({ id }) => id === 'lock').map(({ remedy }) => stepText(remedy));
  return [...reasons, ...release].join('; ');
}

/** Waits until a member has restarted and caught up. A member that simply keeps running is not back, because its host may not have gone down yet. */
export const back: RunStep<BackStep> = async function* ({ member, seconds: timeout, since }, context) {
  const { look, lock, cancelled } = context;
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  const prepared = await lock.readFor(member.id).catch(() => undefined);
  for (let view = context.view; ; view = await look(1000)) {
    const now = findMember(view, member);
    const missing = whyUnfit(now) ?? (isInStep(now) ? undefined : behindText([now]));
    const sawRestart = now.restartedAt !== undefined;
    if (missing === undefined && (sawRestart || (now.startedAt ?? 0) > (since ?? context.view.at))) {
      // `--since` can name a restart before the yes, and such a restart must not end the lock.
      if (prepared && (sawRestart || isLockSpent(decodeLock(prepared), view)))
        await lock.release(prepared).catch(() => undefined);
      return { text: `${member.label} is back and caught up`, seconds: elapsed() };
    }
    const state = missing ?? `${member.label} has not gone down yet`;
    if (cancelled.aborted) throw new Error(state);
    if (missing === undefined && elapsed() > timings.rebootSeconds) {
      const caveat = now.sample.metrics ? '' : ' since then, and an earlier restart cannot be seen without its metrics';
      throw new Error(
        `${member.label} did not go down within ${formatDuration(timings.rebootSeconds)}: it has not been restarted${caveat}`,
      );
    }
    if (elapsed() > timeout) throw new Error(`timed out after ${formatDuration(timeout)}: ${state}`);
    yield progress(`waiting for ${member.label}: ${state}`);
  }
};

/** Releases the lock of a member that stays up after all. */
export const release: RunStep<ReleaseStep> = async function* ({ member }, { lock }) {
  yield progress('reading the lock');
  const held = await lock.readFor(member.id);
  if (held === undefined) return { text: `${member.label} holds no maintenance lock` };
  await lock.release(held);
  return { text: `${member.label} stays up: the maintenance lock is released` };
};

function findMember({ members }: ClusterView, { id, label }: ReadyStep['member']): MemberView {
  const member = members.find((one) => one.id === id);
  if (member === undefined) throw new Error(`${label} is no longer a member`);
  return member;
}
