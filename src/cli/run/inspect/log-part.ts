import { type HostInput, runToEnd, toDiagnosticResult } from '../../../diagnostics/diagnostic.ts';
import { alarmsNotChecked, concludeLogs } from '../../../diagnostics/logs.ts';
import { listLogClaims } from '../../../diagnostics/server-log/claims.ts';
import { type LogEvidence, readLogEvidence } from '../../../diagnostics/server-log/evidence.ts';
import { unknownClient } from '../../../diagnostics/server-log/parse/client-programs.ts';
import { isBreached, type Level } from '../../../model/core/severity.ts';
import { formatDiagnosticDetails } from '../../../report/diagnostic-report.ts';
import type { ReportPart } from '../../../report/files/combined-report.ts';
import type { InputFile } from '../../../system/input/input-files.ts';

export type LogReader = {
  /** Resolves when the file has been read, or rejected as another kind of file. */
  readonly read: (file: InputFile) => Promise<void>;
  readonly finish: () => Promise<LogEvidence | undefined>;
};

/** The files can come from any cluster, so none is queried. */
const createInput = (files: readonly string[]): HostInput => ({
  view: undefined,
  location: { root: '/', clientPorts: [] },
  log: { files, isClusterImplicit: true },
});

/** Feeds files to the reader of `diagnose logs` one at a time. `isMixed` is false if there is only one file. */
export function openLogReader(paths: readonly string[], isMixed: boolean): LogReader {
  type Request = { readonly file: InputFile; readonly onDone: () => void };
  let next = Promise.withResolvers<Request | undefined>();
  async function* open(): AsyncGenerator<InputFile, void> {
    for (let request = await next.promise; request !== undefined; request = await next.promise) {
      next = Promise.withResolvers();
      try {
        yield request.file;
      } finally {
        request.onDone();
      }
    }
  }
  const found = { sources: [{ name: paths.join(', '), isLocal: false, isMixed, open }] };
  const evidence = runToEnd(readLogEvidence({ ...createInput(paths), found, signal: new AbortController().signal }));
  let current: Request | undefined;
  // If the reader fails, it requests no further file.
  let hasEnded = false;
  const end = () => {
    hasEnded = true;
    current?.onDone();
  };
  evidence.then(end, end);
  return {
    read: (file) =>
      new Promise((onDone) => {
        current = { file, onDone };
        if (hasEnded) onDone();
        else next.resolve(current);
      }),
    finish() {
      next.resolve(undefined);
      return evidence;
    },
  };
}

export type LogPart = ReportPart & {
  /** The files that it is based on. */
  readonly files: readonly string[];
};

/** What the other readers found. */
export type LogContext = {
  readonly paths: readonly string[];
  readonly isAlone: boolean;
  readonly areAlarmsKnown: boolean;
  /** Whether the saved output has the warnings of etcdctl, together with the result of its command. */
  readonly hasClientErrors: boolean;
};

/** Returns undefined if the files say nothing about etcd, or only repeat the saved output. */
export function buildLogPart(evidence: LogEvidence, context: LogContext): LogPart | undefined {
  const { paths, areAlarmsKnown } = context;
  // `inspect` lists the skipped files of all readers itself.
  const read = { ...evidence.read, names: evidence.read.etcdLogs, nonLogs: [], unconfirmed: [] };
  const conclusion = concludeLogs({ ...evidence, read }, createInput(paths));
  if (!isRelevant(evidence, conclusion.verdict, context)) return undefined;
  const lacksAlarms = conclusion.verdict === 'ok' && !areAlarmsKnown;
  const result = toDiagnosticResult('logs', {
    ...conclusion,
    notes: [lacksAlarms && alarmsNotChecked, ...conclusion.notes],
  });
  const { verdict: level, summary, table, notes, data } = result;
  const headline = `${summary}${lacksAlarms ? '; alarms were not checked' : ''}.`;
  return {
    title: 'Log',
    level,
    headline,
    details: formatDiagnosticDetails(result),
    json: [{ path: paths[0], kind: 'server-log', serverLog: { table, data }, judgement: { level, headline, notes } }],
    claims: listLogClaims(evidence),
    files: read.etcdLogs,
  };
}

function isRelevant({ read, kinds }: LogEvidence, level: Level, { isAlone, hasClientErrors }: LogContext): boolean {
  // The quiet log of another Go program must not pass as etcd's.
  if (level === 'ok') return read.isConfirmed;
  if (read.lines > 0 || read.unparsed.length > 0) return true;
  // The log of a client that says nothing about etcd still gets a hint where etcd's own log is.
  if (!isBreached(level)) return isAlone && read.programs.length > 0;
  const tools: readonly unknown[] = ['etcdctl', unknownClient.name];
  return !hasClientErrors || [...kinds.values()].some(({ example }) => !tools.includes(example.program));
}
