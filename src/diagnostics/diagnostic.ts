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

/** What is known of the members before anything is asked of them. */
type MembersSubject = {
  readonly view: ClusterView;
  readonly connection: ConnectionHere;
  readonly load: LoadChoice;
};

/** What a diagnostic of the members may use. */
export type DiagnosticContext = MembersSubject & {
  /** Whether a person has agreed to its question; false when it had none. What is done follows this, so that it is what was asked. */
  readonly agreed: boolean;
  /** The client of a member of the view: the same one each time. The maker of the context closes it. */
  readonly client: (memberId: string) => EtcdClient;
  /** Ends the run early; it then yields no result. */
  readonly signal: AbortSignal;
  /** The deadline of one call to one member. */
  readonly deadlineMs: number;
  /** What the keys are compared with. */
  readonly earlier?: EarlierKeys | undefined;
};

/** What a diagnostic may use that a person has to agree to, because it writes. */
export type WritingContext = DiagnosticContext & {
  /** As `client`, for the calls that write. */
  readonly writer: (memberId: string) => WritingClient;
};

/** What is known of the host before anything is done there. */
export type HostSubject = {
  /** Undefined while no member answers. */
  readonly view: ClusterView | undefined;
  readonly place: HostPlace;
  readonly log: LogChoice;
  /** The directory that a person named for the backups. */
  readonly backups?: string | undefined;
};

/** What a diagnostic of the host may use. */
export type HostContext = HostSubject & {
  /** As that of the members. */
  readonly agreed: boolean;
  readonly signal: AbortSignal;
};

/** What is known of the etcd of this host. */
export type HostPlace = {
  /** Where the `/` of the host is mounted. */
  readonly root: string;
  /** The id of the distribution. */
  readonly distribution?: DistributionId | undefined;
  /** The data directory, and that of its log when it is another one; the paths can be opened from here. */
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  /** Where it serves its clients. */
  readonly clientPorts: readonly number[];
  readonly pid?: number | undefined;
  /** Where it writes what it has to say; undefined where that follows from the distribution. */
  readonly logs?: readonly LogPlace[] | undefined;
  /** Whether nobody could see whose data they are, though it was not a person who named them. */
  readonly isUnchecked?: boolean | undefined;
  /** Why the etcd that is asked is not known here, or is not here: nothing of another one may then be looked at. */
  readonly why?: string | undefined;
};

/** What a person said of the load to write; nothing of it has to be said. */
export type LoadChoice = { readonly size?: LoadSize | undefined; readonly seconds?: number | undefined };

/** What a person said of the log to read; nothing of it has to be said. */
export type LogChoice = {
  /** Files, directories, or `-` for standard input; at least one. */
  readonly files?: readonly string[] | undefined;
  /** Whether nobody has said which cluster it is of: the one that was found may be another. */
  readonly isOfAnyCluster?: boolean | undefined;
  readonly since?: Since | undefined;
  /** Reads only the end of the local logs, and skips the API server's. */
  readonly tail?: LogTail | undefined;
};

/** The limit for log files, and for a journal. */
export type LogTail = { readonly bytes: number; readonly lines: number };

/** From when on lines count: so many seconds before now, for named files before their end; or from a moment on, wall ms. */
export type Since = { readonly seconds: number } | { readonly at: number };

/** How far a run is. */
export type Progress = Extract<DiagnosticEvent, { kind: 'progress' }>;

export const progress = (done: number, total: number, text: string): Progress => ({
  kind: 'progress',
  done,
  total,
  text,
});

/** Tells once a second how far work is, until it has ended, and gives what came of it. */
export async function* whileRunning<T>(
  work: Promise<T>,
  tell: (second: number) => Progress,
): AsyncGenerator<Progress, T> {
  // What fails is thrown at the next look.
  work.catch(() => {});
  for (let second = 0; ; second += 1) {
    yield tell(second);
    if (await endsWithin(work, 1000)) return work;
  }
}

/** What a run has found out. Each note can stand behind its condition. */
export type Conclusion = Omit<DiagnosticResult, 'id' | 'notes' | 'commands'> & {
  readonly notes: readonly Optional<Step>[];
};

/** The conclusion of a run that could not find out anything. */
export const notKnown = (summary: string): Omit<DiagnosticResult, 'id'> => ({
  verdict: 'unknown',
  summary,
  notes: [],
  data: null,
});

/** Gives what was found, undefined when it was cancelled. One that takes a moment only has no progress to tell. */
export type Running = AsyncGenerator<Progress, Conclusion | undefined> | Promise<Conclusion | undefined>;

/** A run with its conclusion as the last event. */
export async function* withResult({ id }: DiagnosticEntry, run: Running): AsyncGenerator<DiagnosticEvent, void> {
  const found = 'then' in run ? await run : yield* run;
  if (found === undefined) return;
  yield { kind: 'result', result: resultOf(id, found) };
}

/** A conclusion as it is printed. */
export function resultOf(id: string, found: Conclusion): DiagnosticResult {
  const notes = found.notes.filter(isGiven);
  const commands = notes.filter((note) => typeof note !== 'string');
  return { id, ...found, notes: notes.map(stepText), ...(commands.length > 0 && { commands }) };
}

type Run<Context> = (context: Context) => Running;

/**
 * What a person has to agree to before it runs, in one or two sentences with figures: what is written or sent where, how much, for how long, and
 * what is removed afterwards. Undefined when there is nothing to agree to.
 */
type Asks<Subject> = (subject: Subject) => string | undefined | Promise<string | undefined>;

type Reads = { readonly effect: 'read' };
type Writes = { readonly effect: 'write' };

/**
 * A check that runs on demand: it yields progress, and gives what it found. A cancelled run gives something only when it has left something behind
 * that a person has to know of. What writes has a question.
 */
export type Diagnostic = DiagnosticEntry &
  (
    | (Reads & {
        readonly needs: 'members';
        readonly run: Run<DiagnosticContext>;
        readonly asks?: Asks<MembersSubject>;
      })
    | (Writes & { readonly needs: 'members'; readonly run: Run<WritingContext>; readonly asks: Asks<MembersSubject> })
    | (Reads & {
        readonly needs: 'host';
        readonly run: Run<HostContext>;
        readonly asks?: Asks<HostSubject>;
        /** What it can tell where the etcd that is asked is not known on this host, and why it is not. */
        readonly elsewhere?: (view: ClusterView, why: string) => Conclusion | undefined;
      })
    | (Writes & { readonly needs: 'host'; readonly run: Run<HostContext>; readonly asks: Asks<HostSubject> })
    | (Reads & { readonly needs: 'nothing'; readonly run: Run<Pick<HostContext, 'signal'>> })
  );

/** A diagnostic that has to be told something; `of` gives the one to run. */
export type DiagnosticWithArgument = DiagnosticEntry & {
  readonly argument: string | undefined;
  readonly of: (argument: string, options: ArgumentOptions) => Diagnostic;
};

export type ArgumentOptions = {
  /** Whether to show the content of an object, too. */
  readonly showValue: boolean;
  /** The database or snapshot to read it from, instead of etcd; for `-`, what is read instead of standard input. */
  readonly file?: string | undefined;
};
