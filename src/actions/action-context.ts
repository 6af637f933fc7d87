import type { KeepAlive } from '../collector/wire/grpc/keep-alive.ts';
import type { MemberClients } from '../collector/wire/member-clients.ts';
import type { ConnectionHere } from '../collector/write-log/connection-here.ts';
import type { ActionEvent, StepOutcome } from '../model/actions/outcome.ts';
import type { PlanStep } from '../model/actions/plan.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { Lock } from './lock.ts';
import type { SnapshotOutput } from './snapshot/give-snapshot.ts';

/** What a person said of a run; nothing of it has to be said. */
export type ActionOptions = {
  /** Whether the next step is done after one has failed. Never when the cluster is not as it has to be. */
  readonly continueOnError?: boolean | undefined;
  /** A pause after each member, and after the leader was moved. */
  readonly pauseMs?: number | undefined;
  /** The longest that a defragmentation or a compaction may take; undefined waits as long as the member answers pings. */
  readonly longestMs?: number | undefined;
  readonly keepAlive?: KeepAlive | undefined;
  /** Where a snapshot goes that has no file. */
  readonly output?: SnapshotOutput | undefined;
};

/** What a step may use. */
export type StepContext = Pick<MemberClients, 'client' | 'writer'> & {
  readonly options: ActionOptions;
  readonly lock: Lock;
  /** The cluster right before the step. */
  readonly view: ClusterView;
  readonly connection: ConnectionHere;
  /** Looks at the cluster anew, but not sooner than so many ms after the last look (250). */
  readonly look: (afterMs?: number) => Promise<ClusterView>;
  /** Fires when a person wants no more. What cannot be stopped is waited for. */
  readonly cancelled: AbortSignal;
  /** The deadline of a call that answers at once. */
  readonly deadlineMs: number;
};

export type StepEnd = Omit<StepOutcome, 'step' | 'how'>;

/** Does a step and waits until its effect is there. Throws when it fails. */
export type RunStep<One extends PlanStep> = (step: One, context: StepContext) => AsyncGenerator<ActionEvent, StepEnd>;

/** A failure after which nothing may be done to any other member. */
export class EndOfRun extends Error {}

/** A person has ended a change before its effect was there. The message says how far it is. */
export class EndedByPerson extends Error {}

export const progress = (text: string): ActionEvent => ({ kind: 'progress', text });

/** Longer than any database needs: pings tell sooner when a member is gone. */
export const unlimitedMs = 24 * 3_600_000;

/** How a member is asked during a defragmentation or a compaction whether it is there. */
export const usualKeepAlive: KeepAlive = { everyMs: 10_000, timeoutMs: 6000 };
