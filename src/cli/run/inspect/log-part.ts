import { type LogEvidence, readLogEvidence } from '../../../logs/evidence.ts';
import type { LineStats } from '../../../logs/line-stats.ts';
import { etcdMessage } from '../../../logs/patterns/about-etcd.ts';
import { type LogKind, slowRequests } from '../../../logs/patterns/log-pattern.ts';
import type { TextWatcher } from '../../../logs/sources/log-source.ts';
import { isBreached, type Level } from '../../../model/core/severity.ts';
import { formatStep } from '../../../model/core/step.ts';
import type { KnownLatency } from '../../../model/summary/usual-lines.ts';
import { formatReportDetails } from '../../../report/diagnostic-report.ts';
import type { InputFile } from '../../../system/input/input-files.ts';
import { runToEnd } from '../../../system/progress.ts';
import { type HostInput, toDiagnosticResult } from '../../../tools/diagnostics/diagnostic.ts';
import { alarmsNotChecked, concludeLogs } from '../../../tools/diagnostics/logs.ts';
import { listLogClaims } from '../../../tools/inspect/log-claims.ts';
import type { ReportPart } from '../../../tools/inspect/report/combined-report.ts';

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

/** Feeds files to the reader of `diagnose logs` one at a time. */
export function openLogReader(paths: readonly string[], watchText: TextWatcher): LogReader {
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
  const found = { sources: [{ name: paths.join(', '), isLocal: false, needsProof: true, open }] };
  const { signal } = new AbortController();
  const evidence = runToEnd(readLogEvidence({ ...createInput(paths), found, watchText, signal }));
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
  /** Whether its headline is about something that saved output can explain or measure. */
  readonly isSymptom: boolean;
};

/** What the other readers found. */
export type LogContext = {
  readonly paths: readonly string[];
  readonly isAlone: boolean;
  readonly areAlarmsKnown: boolean;
  /** Whether the saved output has the warnings of etcdctl, together with the result of its command. */
  readonly hasClientErrors: boolean;
  /** From the recording that came with the log. */
  readonly latency: KnownLatency | undefined;
};

/** Returns undefined if the files say nothing about etcd, or only repeat the saved output. */
export function buildLogPart(found: LogEvidence, context: LogContext): LogPart | undefined {
  const { paths, areAlarmsKnown } = context;
  // K3s and the API server can run without etcd, so their exits and slow requests alone say nothing about it.
  const evidence: LogEvidence = found.read.related.length > 0 ? found : { ...found, kinds: new Map(), members: [] };
  // `inspect` lists the skipped files of all readers itself.
  const read = { ...evidence.read, names: evidence.read.etcdLogs, nonLogs: [], unconfirmed: [] };
  const conclusion = concludeLogs({ ...evidence, read }, createInput(paths), context.latency);
  if (!isRelevant(evidence, conclusion.level, context)) return undefined;
  const lacksAlarms = conclusion.level === 'ok' && !areAlarmsKnown;
  const result = toDiagnosticResult('logs', {
    ...conclusion,
    steps: [lacksAlarms && alarmsNotChecked, ...conclusion.steps],
  });
  const { level, steps, table, data } = result;
  const headline = `${result.headline}${lacksAlarms ? '; alarms were not checked' : ''}.`;
  const notes = steps.map(formatStep);
  return {
    title: 'Log',
    level,
    headline,
    steps,
    table,
    details: formatReportDetails(result),
    json: [{ path: paths[0], kind: 'server-log', serverLog: { table, data }, judgement: { level, headline, notes } }],
    claims: listLogClaims(evidence),
    files: read.etcdLogs,
    isSymptom: [...evidence.kinds].some(
      ([kind, stats]) => kind.id === conclusion.data?.kinds[0]?.id && isSymptom(kind, stats),
    ),
  };
}

const isSymptom = ({ id, isFallback, isMeasured }: LogKind, { example }: LineStats): boolean =>
  [...slowRequests, 'peer-lost', 'client-leader-changed', 'perf-failed'].includes(id) ||
  Boolean(isFallback || (example.quotedIn && isMeasured));

function isRelevant({ read, kinds }: LogEvidence, level: Level, { isAlone, hasClientErrors }: LogContext): boolean {
  if (read.lines > 0 || read.unparsed.length > 0) return true;
  // The log of a client that says nothing about etcd still gets a hint where etcd's own log is.
  if (!isBreached(level)) return isAlone && read.programs.length > 0;
  const isRepeated = ({ example: { message } }: LineStats) =>
    /^(?:Error: |retrying of unary)/.test(message) && !etcdMessage.test(message);
  return !hasClientErrors || ![...kinds.values()].every(isRepeated);
}
