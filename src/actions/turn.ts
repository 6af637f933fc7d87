import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { EtcdError } from '../collector/wire/etcd-error.ts';
import type { WritingClient } from '../collector/wire/grpc/writing-client.ts';
import type { MemberClients } from '../collector/wire/member-clients.ts';
import { readReservation, reservationKey, writeReservation } from '../collector/wire/reservation-key.ts';
import type { ActionEvent } from '../model/actions/outcome.ts';
import type { ActionPlan, PlanStep } from '../model/actions/plan.ts';
import { takesAway } from '../model/actions/steps.ts';
import { timings } from '../model/basics/timings.ts';
import { isOver, reservationText } from '../model/maintenance/reservation.ts';
import type { Reservation } from '../model/sample/sample.ts';
import type { ClusterView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';

/** The right to change the cluster, which one run has at a time. */
export type Turn = {
  /** Right before a step that takes a member away: why it must not begin; undefined when it may. */
  readonly next: () => Promise<string | undefined>;
  /** `ready`: the member for which it was taken may go down now. */
  readonly end: (how: 'over' | 'ready') => Promise<void>;
};

/** So long a member that is ready to be taken down keeps the others up. By then it has gone, or will not go. */
const readySeconds = 20 * 60;
const longestWaitSeconds = 30 * 60;
/** So often nobody may answer before a run ends; after that it is no election. */
const mostSilences = 3;

/** Waits until no other run changes the cluster, and keeps others away until the end. Gives who has it when that takes too long. */
export async function* takeTurn(
  plan: ActionPlan,
  { look, cancelled, ...reserving }: Reserving & { readonly look: () => Promise<ClusterView>; cancelled: AbortSignal },
): AsyncGenerator<ActionEvent, Turn | string> {
  const own = reservationFor(plan);
  if (own === undefined) return free;
  const seconds = Math.max(timings.lockLeaseSeconds, ...plan.steps.map(secondsWithoutRenewal));
  const [longest = longestWaitSeconds] = plan.steps.flatMap((step) => (step.kind === 'ready' ? [step.seconds] : []));
  const until = performance.now() + longest * 1000;
  let silences = 0;
  while (true) {
    const held = await reserve(own, seconds, reserving).catch((error: unknown) => new Unanswered(error));
    if ('renew' in held) return turnOf(held, seconds, reserving);
    // Whoever waits for a member that was taken down is in nobody's way.
    if (plan.steps.some(({ kind }) => kind === 'back')) return free;
    const isSilent = held instanceof Unanswered;
    if (isSilent && isRefused(held.cause)) return apart;
    silences = isSilent ? silences + 1 : 0;
    const by = isSilent ? held.message : reservationText(held, reserving.view().members);
    const isOver = performance.now() > until || (silences >= mostSilences && !isLeaderBusy(reserving.view()));
    if (cancelled.aborted || isOver) return by;
    yield { kind: 'progress', text: `waiting: ${by}`, waitsFor: by };
    await pause(1000);
    await look();
  }
}

/** Another run may be at work that nobody can ask about: the leader answers no request while it is defragmented. */
class Unanswered extends Error {
  constructor(cause: unknown) {
    super(`whether another run changes the cluster is not known: ${errorMessage(cause)}`, { cause });
  }
}

const isLeaderBusy = ({ leader, members }: ClusterView): boolean =>
  members.some(({ id, health }) => id === leader.id && (health === 'DEFRAG' || health === 'HUNG'));

/** While an alarm is on no key can be written, and not everybody may write one. */
const isRefused = (error: unknown): boolean =>
  error instanceof EtcdError &&
  (error.kind === 'auth' || /database space exceeded|corrupt cluster/.test(error.message));

function turnOf({ renew, end }: Held, seconds: number, { view }: Reserving): Turn {
  const timer = setInterval(() => void renew().catch(() => {}), (seconds * 1000) / 4);
  return {
    next: async () => {
      const other = await renew().catch(() => undefined);
      return (
        other && `${reservationText(other, view().members)}: it began when this run could not renew its own reservation`
      );
    },
    end: async (how) => {
      clearInterval(timer);
      // What is left ends with its lease.
      await end(how === 'ready' ? readySeconds : undefined).catch(() => {});
    },
  };
}

/** For plans that are in nobody's way. */
const free: Turn = { next: async () => undefined, end: async () => {} };

/** Long against the time in which a look sees that another member is being defragmented. */
const mostApartMs = 8000;

/** Where no key can be written: runs that begin at the same moment do not look at the same moment. */
const apart: Turn = { ...free, next: () => pause(Math.random() * mostApartMs, undefined) };

function reservationFor({ action, steps }: ActionPlan): Reservation | undefined {
  const own = { action, by: hostname(), since: Date.now() };
  const [member] = steps.flatMap((step) => (step.kind === 'ready' || step.kind === 'back' ? [step.member] : []));
  if (member !== undefined) return { ...own, memberId: member.id };
  return steps.some(takesAway) ? own : undefined;
}

/** While the leader is defragmented no lease is renewed. */
const secondsWithoutRenewal = (step: PlanStep): number =>
  step.kind === 'defragment' ? Math.ceil(2 * (step.seconds ?? 0)) + timings.lockLeaseSeconds : 0;

/** What a run needs to reserve the cluster. */
export type Reserving = Pick<MemberClients, 'client' | 'writer'> & {
  /** The cluster as it was seen last. */
  readonly view: () => ClusterView;
  readonly deadlineMs: number;
};

type Held = {
  /** Lets the reservation begin anew, and takes it again when it has ended meanwhile. Gives who has it by now if it is somebody else. */
  readonly renew: () => Promise<Reservation | undefined>;
  /** Ends it, or keeps it for so many seconds more. */
  readonly end: (keptSeconds?: number) => Promise<void>;
};

/** Reserves the cluster by a key with a lease, or gives who has. Fails where no key can be written. */
async function reserve(own: Reservation, seconds: number, reserving: Reserving): Promise<Held | Reservation> {
  const { client, view, deadlineMs } = reserving;
  const { found } = await client(view().leader.id ?? '').getLatest(reservationKey, deadlineMs);
  const before = found && readReservation(found.value);
  if (before !== undefined && !isFor(own, before) && !isOver(before, view())) return before;
  if (found !== undefined) await atOne(reserving, (writer) => writer.revokeLease(found.lease, deadlineMs));

  const key = { key: reservationKey, value: writeReservation(own) };
  /** A put whose answer was late has taken the key all the same. */
  const granted = new Set<bigint>();
  const put = (): Promise<bigint | Reservation> =>
    atOne(reserving, async (writer) => {
      const lease = await writer.grantLease(seconds, deadlineMs);
      granted.add(lease);
      const first = await writer.putNew({ ...key, lease }, deadlineMs);
      if (first === undefined) return lease;
      await writer.revokeLease(lease, deadlineMs);
      if (granted.has(first.lease)) return first.lease;
      const other = readReservation(first.value);
      return isFor(own, other) ? first.lease : other;
    });
  let lease = await put();
  if (typeof lease !== 'bigint') return lease;
  return {
    renew: async () => {
      const held = lease;
      const isThere =
        typeof held === 'bigint' && (await atOne(reserving, (writer) => writer.renewLease(held, deadlineMs)));
      if (!isThere) lease = await put();
      return typeof lease === 'bigint' ? undefined : lease;
    },
    end: async (keptSeconds) => {
      const held = lease;
      if (typeof held !== 'bigint') return;
      await atOne(reserving, async (writer) => {
        // The key goes over to the new lease.
        if (keptSeconds !== undefined)
          await writer.put({ ...key, lease: await writer.grantLease(keptSeconds, deadlineMs) }, deadlineMs);
        await writer.revokeLease(held, deadlineMs);
      });
    },
  };
}

/** Several runs may prepare one member. */
const isFor = (own: Reservation, other: Reservation): boolean =>
  own.memberId !== undefined && own.memberId === other.memberId;

/** Calls the leader, or another voter when that one does not answer: it may be the member that is treated. */
async function atOne<T>({ writer, view }: Reserving, call: (writer: WritingClient) => Promise<T>): Promise<T> {
  const { leader, members } = view();
  const there = members.filter(({ access, role }) => access !== 'down' && role !== 'learner');
  const [first, second] = there.toSorted((a, b) => Number(b.id === leader.id) - Number(a.id === leader.id));
  try {
    return await call(writer(first?.id ?? ''));
  } catch (error) {
    if (second === undefined) throw error;
    return call(writer(second.id));
  }
}
