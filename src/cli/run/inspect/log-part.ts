import { type HostInput, runToEnd, toDiagnosticResult } from '../../../diagnostics/diagnostic.ts';
import { concludeLogs } from '../../../diagnostics/logs.ts';
import { type LogEvidence, readLogEvidence } from '../../../diagnostics/server-log/evidence.ts';
import { isBreached } from '../../../model/core/severity.ts';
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
  /** False if the files only look like the logs of a program that uses etcd, and say nothing about it. */
  readonly hasEvidence: boolean;
};

export function buildLogPart(evidence: LogEvidence, paths: readonly string[]): LogPart {
  // `inspect` lists the skipped and unread files of all readers itself.
  const read = { ...evidence.read, names: evidence.read.etcdLogs, nonLogs: [] };
  const result = toDiagnosticResult('logs', concludeLogs({ ...evidence, read }, createInput(paths)));
  const { verdict: level, summary, table, notes, data } = result;
  const headline = `${summary}.`;
  return {
    title: 'Log',
    level,
    headline,
    details: formatDiagnosticDetails(result),
    json: [{ path: paths[0], kind: 'server-log', serverLog: { table, data }, judgement: { level, headline, notes } }],
    files: read.etcdLogs,
    hasEvidence: isBreached(level) || read.lines > 0 || read.unparsed.length > 0,
  };
}
