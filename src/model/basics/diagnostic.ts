import type { Level } from './severity.ts';
import type { CommandStep } from './step.ts';

/** ★ The ids of the diagnostics, in the order in which they are listed. Apart, so that help does not load what runs them. */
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

/** ★ What a diagnostic has to be told, as help names it. On the command line it stands after the id. */
export const diagnosticArguments: Readonly<Partial<Record<DiagnosticId, string>>> = { object: 'KEY' };

/** The loads of `perf`, the names being those of `etcdctl check perf`. */
export const loadSizes = ['s', 'm', 'l', 'xl'] as const;
export type LoadSize = (typeof loadSizes)[number];

/** What the API server stores an object as. */
export const objectEncodings = ['protobuf', 'json', 'cbor'] as const;
export type ObjectEncoding = (typeof objectEncodings)[number];

/** A diagnostic as it is listed and explained; src/diagnostics runs it. */
export type DiagnosticEntry = {
  readonly id: string;
  readonly title: string;
  readonly effect: 'read' | 'write';
  /** What it works from: members that answer, files of the host, also while etcd is down, or only what it is given. */
  readonly needs: 'members' | 'host' | 'nothing';
  /** What has to be said after its id; see `diagnosticArguments`. */
  readonly argument?: string | undefined;
  /** One sentence: what it asks of etcd and what that costs. */
  readonly help: string;
};

/** A diagnostic as it is written on the command line: `object KEY`. */
export const usageOf = ({ id, argument }: Pick<DiagnosticEntry, 'id' | 'argument'>): string =>
  argument === undefined ? id : `${id} ${argument}`;

/** What a diagnostic yields while it runs: progress any number of times, then one result. */
export type DiagnosticEvent =
  | { readonly kind: 'progress'; readonly done: number; readonly total: number; readonly text: string }
  | { readonly kind: 'result'; readonly result: DiagnosticResult };

/** A verdict, a sentence that explains it, and the evidence as a table. */
export type DiagnosticResult = {
  readonly id: string;
  readonly verdict: Level;
  readonly summary: string;
  readonly table?: { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] } | undefined;
  /** Further lines of evidence or advice. */
  readonly notes: readonly string[];
  /** The notes that have a command, in their parts: a report breaks these so that they can still be pasted. */
  readonly commands?: readonly CommandStep[] | undefined;
  /** YAML that is printed as it is; the rest then stands around it as comments. */
  readonly document?: string | undefined;
  /** The same as numbers, for -o json. */
  readonly data: unknown;
};
