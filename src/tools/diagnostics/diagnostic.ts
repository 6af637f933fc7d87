import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import type { EtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import type { WritingClient } from '../../etcd/transport/grpc/writing-client.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { LogSelection } from '../../logs/sources/log-selection.ts';
import type {
  DiagnosticEntry,
  DiagnosticEvent,
  DiagnosticPage,
  DiagnosticResult,
  LoadSize,
} from '../../model/core/diagnostic.ts';
import { isPresent, type Optional, type Step } from '../../model/core/step.ts';
import type { CheckThresholds } from '../../model/metrics/thresholds.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Progress } from '../../system/progress.ts';
import type { KeyspaceBaseline } from './keyspace/baseline.ts';

/** The input of a member diagnostic that is available before confirmation. */
type MembersInput = { readonly view: ClusterView; readonly connection: LocalConnection; readonly load: LoadOptions };

export type DiagnosticContext = MembersInput & {
  /** Whether the user confirmed a prompt; false if there was none. A run must do only what was confirmed. */
  readonly confirmed: boolean;
  /** Returns a cached client. The creator of the context closes it. */
  readonly client: (memberId: string) => EtcdClient;
  /** An aborted run yields no result. */
  readonly signal: AbortSignal;
  /** Applies to each call. */
  readonly deadlineMs: number;
  /** An earlier keyspace result to compare with. */
  readonly baseline?: KeyspaceBaseline | undefined;
};

/** Only for diagnostics that write, which always require confirmation. */
export type WritingContext = DiagnosticContext & { readonly writer: (memberId: string) => WritingClient };

/** The input of a host diagnostic that is available before confirmation. */
export type HostInput = {
  /** Undefined if all members are unreachable. */
  readonly view: ClusterView | undefined;
  readonly location: EtcdLocation;
  readonly log: LogSelection;
  readonly kubernetes?: LocalConnection['kubernetes'];
  /** The value of --backups. */
  readonly backups?: string | undefined;
  readonly backupThresholds?: CheckThresholds | undefined;
  /** Shortens the time for verifying snapshots. With 0, they are only listed. */
  readonly verifySeconds?: number | undefined;
};

export type HostContext = HostInput & Pick<DiagnosticContext, 'confirmed' | 'signal' | 'client'>;

export type LoadOptions = { readonly size?: LoadSize | undefined; readonly seconds?: number | undefined };

/** Steps can be conditional (`condition && step`); the unmet ones are dropped. */
export type Conclusion<Data> = Omit<DiagnosticResult<Data>, 'id' | 'steps'> & {
  readonly steps: readonly Optional<Step>[];
};

export function concludeUnknown(headline: string): Omit<DiagnosticResult<never>, 'id'> {
  return { level: 'unknown', headline, steps: [], data: null };
}

/** Returns undefined if canceled. A quick diagnostic reports no progress and returns a plain promise. */
export type PendingConclusion<Data> =
  AsyncGenerator<Progress, Conclusion<Data> | undefined> | Promise<Conclusion<Data> | undefined>;

/** Yields the progress events of a run, followed by its result. */
export async function* streamEvents<Data>(
  { id }: DiagnosticEntry,
  run: PendingConclusion<Data>,
): AsyncGenerator<DiagnosticEvent<Data>, void> {
  const conclusion = 'then' in run ? await run : yield* run;
  if (conclusion !== undefined) yield { kind: 'result', result: toDiagnosticResult(id, conclusion) };
}

/** An incomplete result is not OK, because the part that was not read can have a problem. */
export function toDiagnosticResult<Data>(id: string, conclusion: Conclusion<Data>): DiagnosticResult<Data> {
  const { level, isIncomplete, steps, ...details } = conclusion;
  return {
    id,
    level: isIncomplete && level === 'ok' ? 'unknown' : level,
    ...(isIncomplete && { isIncomplete }),
    ...details,
    steps: steps.filter(isPresent),
  };
}

type Run<Context, Data> = (context: Context) => PendingConclusion<Data>;

/**
 * Returns the confirmation prompt, or undefined if none is needed. In one or two sentences, the prompt states what is
 * written or sent, where, how much, for how long, and what is cleaned up afterwards.
 */
type GetPrompt<Subject> = (subject: Subject) => string | undefined | Promise<string | undefined>;

type ReadRun<Needs, Context, Data> = {
  readonly effect: 'read';
  readonly needs: Needs;
  readonly run: Run<Context, Data>;
};
type WriteRun<Needs, Context, Data> = {
  readonly effect: 'write';
  readonly needs: Needs;
  readonly run: Run<Context, Data>;
};

/** Replaces the run if the monitored etcd was not found on this host. */
type RunRemote<Data> = (
  input: HostInput & { readonly view: ClusterView; readonly signal: AbortSignal },
  reason: string,
) => PendingConclusion<Data>;

type HostReadOptions<Data> = {
  readonly getPrompt?: GetPrompt<HostInput>;
  readonly runRemote?: RunRemote<Data>;
  /** Whether the user named the files to read, so that the diagnostic needs no local etcd. */
  readonly hasNamedFiles?: (input: HostInput) => boolean;
};

/**
 * A check that runs on demand. A diagnostic that writes must have a prompt. A canceled run returns a conclusion only to
 * tell the user that it left something behind. `Data` is the type of its result's `data`.
 */
export type Diagnostic<Data = unknown> = DiagnosticEntry &
  DiagnosticPage &
  (
    | (ReadRun<'members', DiagnosticContext, Data> & { readonly getPrompt?: GetPrompt<MembersInput> })
    | (WriteRun<'members', WritingContext, Data> & { readonly getPrompt: GetPrompt<MembersInput> })
    | (ReadRun<'host', HostContext, Data> & HostReadOptions<Data>)
    | (WriteRun<'host', HostContext, Data> & { readonly getPrompt: GetPrompt<HostInput> })
    | ReadRun<'nothing', Pick<HostContext, 'signal'>, Data>
  );

/** A diagnostic that only reads from the members, so that an action can run it with its own clients. */
export type MemberDiagnostic<Data> = Extract<Diagnostic<Data>, { needs: 'members'; effect: 'read' }>;

export type DiagnosticWithArgument<Data = unknown> = DiagnosticEntry &
  DiagnosticPage & {
    readonly argument: string | undefined;
    readonly create: (argument: string, options: ArgumentOptions) => Diagnostic<Data>;
  };

export type ArgumentOptions = {
  readonly showValue: boolean;
  /** A database or snapshot to read instead of etcd. If the argument is `-`, this file replaces stdin. */
  readonly file?: string | undefined;
};
