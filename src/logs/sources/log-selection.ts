export type LogSelection = {
  /** Files, directories, or `-` for stdin. Never empty. */
  readonly files?: readonly string[] | undefined;
  /** The user selected no cluster, so the log might not belong to the discovered one. */
  readonly isClusterImplicit?: boolean | undefined;
  readonly since?: LogStart | undefined;
  /** Reads only the end of the local logs. */
  readonly tail?: LogTail | undefined;
};

/** `bytes` limits log files, and `lines` limits a journal. */
export type LogTail = {
  readonly bytes: number;
  readonly lines: number;
  /** Whether the lines of the supervisor and the API server are read too. */
  readonly hasClients?: true;
};

export const readsClientLogs = ({ tail }: LogSelection): boolean => tail === undefined || tail.hasClients === true;

/** `seconds` counts back from now, or from the end of explicitly named files. `at` is in epoch ms. */
export type LogStart = { readonly seconds: number } | { readonly at: number };
