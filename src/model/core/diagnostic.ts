import type { CheckId } from './check-id.ts';
import type { Report } from './report.ts';

/** In display order. The ids are separate from the implementations so that --help does not load those. */
export const diagnosticIds = [
  'health',
  'writers',
  'keyspace',
  'object',
  'logs',
  'clients',
  'disk',
  'backup',
  'fsync',
  'perf',
  'network',
  'hashkv',
  'defrag-plan',
] as const;

export type DiagnosticId = (typeof diagnosticIds)[number];

export const isDiagnosticId = (word: string): word is DiagnosticId => diagnosticIds.some((id) => id === word);

/** The positional argument that follows a diagnostic's id, as shown in help. */
export const diagnosticArguments: Readonly<Partial<Record<DiagnosticId, string>>> = { object: 'KEY' };

/** The load sizes of `perf`, named as in `etcdctl check perf`. */
export const loadSizes = ['s', 'm', 'l', 'xl'] as const;
export type LoadSize = (typeof loadSizes)[number];

/** The storage encodings of the Kubernetes API server. */
export const objectEncodings = ['protobuf', 'json', 'cbor'] as const;
export type ObjectEncoding = (typeof objectEncodings)[number];

/** The metadata of a diagnostic. The implementation is in src/tools/diagnostics. */
export type DiagnosticEntry = {
  readonly id: string;
  readonly title: string;
  readonly effect: 'read' | 'write';
  /** `members` must be reachable. `host` reads local files, even while etcd is down. `nothing` uses only its input. */
  readonly needs: 'members' | 'host' | 'nothing';
  /** Set if its result uses rates or percentiles, which need two samples. */
  readonly usesRates?: boolean | undefined;
  /** Set if it reads a whole database, or much of one, which adds load to the cluster or its disk. */
  readonly isHeavy?: boolean | undefined;
  /** If one of these checks has a finding, a bundle runs the diagnostic despite its load. */
  readonly essentialFor?: readonly CheckId[] | undefined;
  /** See `diagnosticArguments`. */
  readonly argument?: string | undefined;
  /** One sentence on the requests that the diagnostic sends, and their cost. */
  readonly help: string;
};

/** What the command line's help says about a diagnostic, besides `help`. */
export type DiagnosticPage = {
  /** One line for the list of diagnostics. */
  readonly summary: string;
  /** The options of `etcdoc diagnose` that belong to this diagnostic. */
  readonly flags?: readonly string[] | undefined;
  readonly examples: readonly (readonly [purpose: string, ...lines: string[]])[];
  /** Set if another command does the same. The diagnostic works, but only `--all` lists it. */
  readonly isHidden?: boolean | undefined;
};

/** For example, `object KEY`. */
export const formatDiagnosticUsage = ({ id, argument }: Pick<DiagnosticEntry, 'id' | 'argument'>): string =>
  argument === undefined ? id : `${id} ${argument}`;

/** A running diagnostic yields any number of progress events, then one result. */
export type DiagnosticEvent<Data = unknown> =
  | { readonly kind: 'progress'; readonly done: number; readonly total: number; readonly text: string }
  | { readonly kind: 'result'; readonly result: DiagnosticResult<Data> };

/** An incomplete result is never `ok`. */
export type DiagnosticResult<Data = unknown> = Report & {
  readonly id: string;
  /** YAML that is printed verbatim. The rest of the result then becomes comments around it. */
  readonly document?: string | undefined;
  /** The machine-readable result, for callers and -o json. Null if the diagnostic could not run. */
  readonly data: Data | null;
};
