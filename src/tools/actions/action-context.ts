import type { KeepAlive } from '../../etcd/transport/grpc/writing-client.ts';
import type { MemberClients } from '../../etcd/transport/member-clients.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { ActionEvent, StepOutcome } from '../../model/actions/outcome.ts';
import type { NamedMember, PlanStep } from '../../model/actions/plan.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { dayMs } from '../../util/time.ts';
import type { Lock } from './lock.ts';
import type { SnapshotOutput } from './snapshot-transfer.ts';

export type ActionOptions = {
  /** Whether to run the next step after a failure. An unsafe cluster state always stops the run. */
  readonly continueOnError?: boolean | undefined;
  /** Pause after each member and after a leadership transfer. */
  readonly pauseMs?: number | undefined;
  /** Timeout for a defragmentation or compaction. By default, waits as long as the member responds to pings. */
  readonly timeoutMs?: number | undefined;
  readonly keepAlive?: KeepAlive | undefined;
  /** Receives the snapshot if the step names no file. */
  readonly output?: SnapshotOutput | undefined;
};

export type StepContext = Pick<MemberClients, 'client' | 'writer'> & {
  readonly options: ActionOptions;
  readonly lock: Lock;
  /** The cluster immediately before the step. */
  readonly view: ClusterView;
  readonly connection: LocalConnection;
  /** Takes a new sample, at least `afterMs` (default 250) after the previous one. */
  readonly refresh: (afterMs?: number) => Promise<ClusterView>;
  /** Aborts when the user cancels. Operations that cannot be interrupted are still awaited. */
  readonly cancelled: AbortSignal;
  /** Deadline for calls that normally return immediately. */
  readonly deadlineMs: number;
  /** When the run started, as a value of `performance.now()`. */
  readonly startedMono: number;
  /** The earlier steps of the run. */
  readonly outcomes: readonly StepOutcome[];
};

/** `step` is set if the step ran differently than planned, such as on another member. */
type StepResult = Omit<StepOutcome, 'step' | 'status'> & { readonly step?: PlanStep };

/** Runs a step and waits until it has taken effect. Throws if the step fails. */
export type RunStep<S extends PlanStep> = (step: S, context: StepContext) => AsyncGenerator<ActionEvent, StepResult>;

/** A failure that ends the run, even with `continueOnError`. */
export class FatalStepError extends Error {}

/** The step had no effect, because the user canceled it or another run kept the lock. */
export class StepStoppedError extends Error {}

/** The step cannot see enough from this host to decide. */
export class StepUnknownError extends Error {}

/** `startedMono` is a value of `performance.now()`. */
export const getElapsedSeconds = (startedMono: number): number => (performance.now() - startedMono) / 1000;

export const toProgress = (text: string): ActionEvent => ({ kind: 'progress', text });

/** Effectively no timeout. Keepalive pings detect a dead member much sooner. */
export const noTimeoutMs = dayMs;

/** Pings that check that a member is still alive during a defragmentation or compaction. */
export const defaultKeepAlive: KeepAlive = { everyMs: 10_000, timeoutMs: 6000 };

export function findMember({ members }: ClusterView, { id, label }: NamedMember): MemberView {
  const member = members.find((candidate) => candidate.id === id);
  if (member === undefined) throw new Error(`${label} is no longer a member`);
  return member;
}
