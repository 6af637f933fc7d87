import type { EtcdClient } from '../collector/wire/grpc/etcd-client.ts';
import type { WritingClient } from '../collector/wire/grpc/writing-client.ts';
import type { ConnectionHere } from '../collector/write-log/connection-here.ts';
import type { DiagnosticEntry, DiagnosticEvent, DiagnosticResult, LoadSize } from '../model/basics/diagnostic.ts';
import { isGiven, type Optional, type Step, stepText } from '../model/basics/step.ts';
import type { LogPlace } from '../model/commands/distribution.ts';
import type { DistributionId } from '../model/commands/distributions.ts';
import type { ClusterView } from '../model/view/view.ts';
import { endsWithin } from '../system/deadline.ts';
import type { EarlierKeys } from './keyspace/earlier.ts';

/** The input of a member diagnostic that is available before confirmation. */
type MembersInput = {
  readonly view: ClusterView;
  readonly connection: ConnectionHere;
  readonly load: LoadChoice;
};

export type DiagnosticContext = MembersInput & {
  /** Whether the user confirmed a prompt; false if there was none. A run must do only what was confirmed. */
  readonly agreed: boolean;
  /** Returns a cached client. The creator of the context closes it. */
  readonly client: (memberId: string) => EtcdClient;
  /** An aborted run yields no result. */
  readonly signal: AbortSignal;
  /** Applies to each call. */
  readonly deadlineMs: number;
  /** An earlier keyspace result to compare with. */
  readonly earlier?: EarlierKeys | undefined;
};

/** Only for diagnostics that write, which always require confirmation. */
export type WritingContext = DiagnosticContext & {
  /** Like `client`, with write access. */
  readonly writer: (memberId: string) => WritingClient;
};

/** The input of a host diagnostic that is available before confirmation. */
export type HostSubject = {
  /** Undefined if all members are unreachable. */
  readonly view: ClusterView | undefined;
  readonly place: HostPlace;
  readonly log: LogChoice;
  /** The value of --backups. */
  readonly backups?: string | undefined;
};

export type HostContext = HostSubject & {
  /** See `DiagnosticContext`. */
  readonly agreed: boolean;
  readonly signal: AbortSignal;
};

/** Where the local etcd has its files, ports and process. */
export type HostPlace = {
  /** The mount point of the host's root file system. */
  readonly root: string;
  readonly distribution?: DistributionId | undefined;
  /** Both paths include `root`. `walDir` is set only if the WAL has a separate directory. */
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  readonly clientPorts: readonly number[];
  readonly pid?: number | undefined;
  /** Undefined if the distribution's default locations apply. */
  readonly logs?: readonly LogPlace[] | undefined;
  /** Whether the data directory was discovered, but could not be verified to belong to this cluster. */
  readonly isUnchecked?: boolean | undefined;
  /** Why the monitored etcd was not found on this host. If set, no other local etcd must be inspected instead. */
  readonly why?: string | undefined;
};

export type LoadChoice = { readonly size?: LoadSize | undefined; readonly seconds?: number | undefined };

export type LogChoice = {
  /** Files, directories, or `-` for stdin. Never empty. */
  readonly files?: readonly string[] | undefined;
  /** The user selected no cluster, so the log might not belong to the discovered one. */
  readonly isOfAnyCluster?: boolean | undefined;
  readonly since?: Since | undefined;
  /** Reads only the end of the local logs, and skips the API server's. */
  readonly tail?: LogTail | undefined;
};

/** `bytes` limits log files, and `lines` limits a journal. */
export type LogTail = { readonly bytes: number; readonly lines: number };

/** `seconds` counts back from now, or from the end of explicitly named files. `at` is in epoch ms. */
export type Since = { readonly seconds: number } | { readonly at: number };

export type Progress = Extract<DiagnosticEvent, { kind: 'progress' }>;

export const progress = (done: number, total: number, text: string): Progress => ({
  kind: 'progress',
  done,
  total,
  text,
});

/** Yields progress once per second until `work` settles, then returns its result. */
export async function* whileRunning<T>(
  work: Promise<T>,
  getProgress: (second: number) => Progress,
): AsyncGenerator<Progress, T> {
  // Prevents an unhandled rejection while the generator is suspended. The error is rethrown below.
  work.catch(() => {});
  for (let second = 0; ; second += 1) {
    yield getProgress(second);
    if (await endsWithin(work, 1000)) return work;
  }
}

/** Notes can be conditional (`condition && note`); the unmet ones are dropped. */
export type Conclusion = Omit<DiagnosticResult, 'id' | 'notes' | 'commands'> & {
  readonly notes: readonly Optional<Step>[];
};

export const notKnown = (summary: string): Omit<DiagnosticResult, 'id'> => ({
  verdict: 'unknown',
  summary,
  notes: [],
  data: null,
});

/** Returns undefined if canceled. A quick diagnostic reports no progress and returns a plain promise. */
export type Running = AsyncGenerator<Progress, Conclusion | undefined> | Promise<Conclusion | undefined>;

/** Yields the progress events of a run, followed by its result. */
export async function* withResult({ id }: DiagnosticEntry, run: Running): AsyncGenerator<DiagnosticEvent, void> {
  const conclusion = 'then' in run ? await run : yield* run;
  if (conclusion === undefined) return;
  yield { kind: 'result', result: resultOf(id, conclusion) };
}

export function resultOf(id: string, conclusion: Conclusion): DiagnosticResult {
  const notes = conclusion.notes.filter(isGiven);
  const commands = notes.filter((note) => typeof note !== 'string');
  return { id, ...conclusion, notes: notes.map(stepText), ...(commands.length > 0 && { commands }) };
}

type Run<Context> = (context: Context) => Running;

/**
 * Returns the confirmation prompt, or undefined if none is needed. In one or two sentences, the prompt states what is
 * written or sent, where, how much, for how long, and what is cleaned up afterwards.
 */
type GetPrompt<Subject> = (subject: Subject) => string | undefined | Promise<string | undefined>;

type ReadEffect = { readonly effect: 'read' };
type WriteEffect = { readonly effect: 'write' };

/**
 * A check that runs on demand. A diagnostic that writes must have a prompt. A canceled run returns a conclusion only to
 * tell the user that it left something behind.
 */
export type Diagnostic = DiagnosticEntry &
  (
    | (ReadEffect & {
        readonly needs: 'members';
        readonly run: Run<DiagnosticContext>;
        readonly asks?: GetPrompt<MembersInput>;
      })
    | (WriteEffect & {
        readonly needs: 'members';
        readonly run: Run<WritingContext>;
        readonly asks: GetPrompt<MembersInput>;
      })
    | (ReadEffect & {
        readonly needs: 'host';
        readonly run: Run<HostContext>;
        readonly asks?: GetPrompt<HostSubject>;
        /** Gives a partial result if the monitored etcd was not found on this host. */
        readonly elsewhere?: (view: ClusterView, reason: string) => Conclusion | undefined;
      })
    | (WriteEffect & { readonly needs: 'host'; readonly run: Run<HostContext>; readonly asks: GetPrompt<HostSubject> })
    | (ReadEffect & { readonly needs: 'nothing'; readonly run: Run<Pick<HostContext, 'signal'>> })
  );

export type DiagnosticWithArgument = DiagnosticEntry & {
  readonly argument: string | undefined;
  readonly of: (argument: string, options: ArgumentOptions) => Diagnostic;
};

export type ArgumentOptions = {
  readonly showValue: boolean;
  /** A database or snapshot to read instead of etcd. If the argument is `-`, this file replaces stdin. */
  readonly file?: string | undefined;
};
