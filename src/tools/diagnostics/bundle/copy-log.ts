import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import { hasJournal, journalAccessHint } from '../../../etcd/host/read-journal.ts';
import { createApiServerLog, parseTrace } from '../../../logs/api-server.ts';
import { type ExitReport, exitKinds, parseServiceEvent } from '../../../logs/exits.ts';
import { readHostExits } from '../../../logs/host-exits.ts';
import { createClientLineReader } from '../../../logs/parse/client-lines.ts';
import { isKnownClient } from '../../../logs/parse/client-programs.ts';
import type { ServerLogEntry } from '../../../logs/parse/log-entry.ts';
import { matchLogPattern } from '../../../logs/patterns/match-pattern.ts';
import { readOtherLog, resolveLocalSince } from '../../../logs/read.ts';
import { bundleFiles } from '../../../logs/sources/bundle-layout.ts';
import {
  describeMissingLog,
  explainInvisibleLog,
  findServerLog,
  getLogLocations,
  kernelLogFiles,
} from '../../../logs/sources/find-logs.ts';
import { findJournal } from '../../../logs/sources/journal.ts';
import { readLogSources } from '../../../logs/sources/log-source.ts';
import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { formatStep } from '../../../model/core/step.ts';
import { runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import type { Progress } from '../../../system/progress.ts';
import { formatBytes } from '../../../util/format.ts';
import { concludeUnknown, type Diagnostic, type HostContext } from '../diagnostic.ts';
import {
  formatClientRecord,
  formatContainerExit,
  formatEtcdRecord,
  formatGapRecord,
  formatProgramRecord,
  formatServiceRecord,
} from './log-records.ts';

export type LogFileCopy = { readonly name: string; readonly text: string; readonly lines: number };

/** `order` breaks ties between equal times. `file` is set for the lines of etcd's own log. */
type CopiedLine = {
  readonly at: number;
  readonly order: number;
  readonly text: string;
  readonly file?: string | undefined;
};

const maxCopyChars = 8 * 2 ** 20;

/** Has the form of a diagnostic, so that it finds the log of the same etcd. */
export const logCopier: Diagnostic<readonly LogFileCopy[]> = {
  id: 'server log',
  title: 'Redacted copy of the server log',
  summary: 'copy the server log into a bundle',
  effect: 'read',
  needs: 'host',
  help: 'Copies the lines that the log analysis uses.',
  examples: [],
  async *run(context) {
    const tail = createTail();
    const { gaps, isIncomplete } = yield* copyServerLog(context, tail.add);
    const notes = [...gaps, ...(yield* copyHostLogs(context, tail.add))];
    if (context.signal.aborted) return undefined;
    const { lines, isCut } = tail.finish();
    if (lines.length === 0) return { ...concludeUnknown(notes.join(' ')), isIncomplete };
    const cut = isCut && `Only the newest ${formatBytes(maxCopyChars)} are included.`;
    return { level: 'ok', isIncomplete, headline: '', steps: [...notes, cut], data: splitIntoFiles(lines) };
  },
};

type AddLine = (line: CopiedLine) => void;

/** `gaps` says what is missing. `isIncomplete` is set if a log exists but could not be read. */
type LogGaps = { readonly gaps: readonly string[]; readonly isIncomplete?: boolean };

async function* copyServerLog(context: HostContext, add: AddLine): AsyncGenerator<Progress, LogGaps> {
  const { location, log, signal } = context;
  const [locations, since] = [getLogLocations(location), resolveLocalSince(log)];
  const { sources, limitNote } = await runDeferredReads(() => findServerLog(locations, location, since));
  if (sources.length === 0)
    return { gaps: [explainInvisibleLog(locations, location) ?? describeMissingLog(locations)] };
  // A journal is read newest first.
  const isJournal = sources.some(({ bytes }) => bytes === undefined);
  let count = 0;
  let hasOlder = false;
  const { failures } = yield* readLogSources(sources, { signal, since }, ({ name }) => {
    const format = createRecordFormatter(name, location);
    const file = /\/(etcd\/\d+\.log)[^/]*$/.exec(name)?.[1] ?? bundleFiles.log;
    let at: number | undefined;
    return (entry) => {
      at = (entry.kind === 'etcd' ? entry.line.at : entry.at) ?? at;
      const isOld = (at ?? since) < since;
      hasOlder ||= isOld;
      const text = isOld ? undefined : format(entry, at);
      if (text === undefined) return;
      count += 1;
      add({ at: at ?? 0, order: isJournal ? -count : count, text, file });
    };
  });
  const gaps = [...failures.map(formatStep), ...(limitNote === undefined || hasOlder ? [] : [limitNote])];
  if (count > 0) for (const gap of gaps) add({ at: Date.now(), order: 0, text: formatGapRecord(gap, undefined) });
  // The journal is also the default on a host that has none.
  const exists = !isJournal || count > 0 || (await hasJournal(location.root, location.visibility));
  if (count > 0 || gaps.length > 0) return { gaps, isIncomplete: exists && failures.length > 0 };
  const hint = isJournal && process.geteuid?.() !== 0 ? `; ${journalAccessHint}` : '';
  return { gaps: [`No line from the last day is in ${sources.map(({ name }) => name).join(', ')}${hint}.`] };
}

/** Adds the exits that the runtime and the kernel report, and what RKE2 and the API server say about etcd. */
async function* copyHostLogs(context: HostContext, add: AddLine): AsyncGenerator<Progress, readonly string[]> {
  const { location, log } = context;
  const since = resolveLocalSince(log);
  let order = 0;
  const addText = (text: string | undefined, at = 0) => text !== undefined && add({ at, order: ++order, text });
  const copyFrom = (program: string) => {
    const format = createRecordFormatter(program, location, program);
    return (entry: Extract<ServerLogEntry, { kind: 'other' }>) => void addText(format(entry, entry.at), entry.at);
  };
  const exitNotes = yield* readHostExits(context, (report) => addText(formatRuntimeReport(report), report.at));
  yield* readOtherLog(kernelLogFiles, context, copyFrom('kernel'), await findJournal(undefined, location, since));
  const { supervisorUnit: unit } = getDistributionProfile(location.distribution);
  const supervisor =
    unit === undefined
      ? undefined
      : yield* readOtherLog([], context, copyFrom(unit), await findJournal(unit, location, since));
  const apiServer = yield* createApiServerLog(context).finish(copyFrom('kube-apiserver'));
  return [...exitNotes, ...(supervisor?.notes ?? []), ...apiServer.notes];
}

function formatRuntimeReport({ source, exitCode, kind, at }: ExitReport): string | undefined {
  if (source !== 'the container runtime' || exitCode === undefined) return undefined;
  if (kind === exitKinds.outOfMemory) return formatContainerExit(exitCode, 'OOMKilled', at);
  return formatContainerExit(exitCode, kind === exitKinds.stopped && exitCode === 255 ? 'Unknown' : undefined, at);
}

/** The formatter returns undefined for a line that the log analysis does not use, such as most of K3s's. */
export function createRecordFormatter(name: string, location: EtcdLocation, program?: string) {
  const units = getLogLocations(location).flatMap((source) => ('unit' in source ? source.unit : []));
  const readClientLine = createClientLineReader(name);
  const defaultApp = program ?? (location.distribution === 'k3s' ? 'k3s' : undefined);
  return (entry: ServerLogEntry, at: number | undefined): string | undefined => {
    if (entry.kind === 'etcd') return formatEtcdRecord({ ...entry.line, at });
    if (entry.kind === 'unparsed') return formatGapRecord('a line that could not be parsed', at);
    const writer = { app: entry.program ?? defaultApp, pid: entry.pid };
    if (parseTrace(entry.text) !== undefined) return formatProgramRecord(writer, entry.text, at);
    const line = program === 'kernel' ? undefined : readClientLine(entry);
    if (parseServiceEvent(entry, units) !== undefined || (line && (entry.program === 'systemd' || line.fields.systemd)))
      return formatServiceRecord({ ...writer, app: entry.program }, entry.text, at);
    if (line === undefined || !(isKnownClient(line.program) || matchLogPattern(line))) return undefined;
    return formatClientRecord(writer, { ...line, at: line.at ?? at });
  };
}

/** Keeps the newest lines, whatever order they come in. */
function createTail() {
  let lines: CopiedLine[] = [];
  let chars = 0;
  let isCut = false;
  const trim = () => {
    lines.sort((a, b) => a.at - b.at || a.order - b.order);
    let first = 0;
    for (; chars > maxCopyChars; first += 1) chars -= lines[first]?.text.length ?? 0;
    isCut ||= first > 0;
    lines = lines.slice(first);
  };
  return {
    add(line: CopiedLine): void {
      lines.push(line);
      chars += line.text.length;
      if (chars > 1.25 * maxCopyChars) trim();
    },
    finish() {
      trim();
      return { lines, isCut };
    },
  };
}

/**
 * The logs of a container that has restarted keep the kubelet's names, because those are its restart count. A line of
 * another program joins the file that etcd was writing at the time.
 */
function splitIntoFiles(lines: readonly CopiedLine[]): readonly LogFileCopy[] {
  const hasRestarted = lines.some(({ file }) => file !== undefined && file !== 'etcd/0.log');
  let current = lines.find(({ file }) => file !== undefined)?.file ?? bundleFiles.log;
  const files = Map.groupBy(lines, ({ file }) => {
    current = file ?? current;
    return hasRestarted ? current : bundleFiles.log;
  });
  return [...files].map(([name, own]) => ({ name, text: own.map(({ text }) => text).join(''), lines: own.length }));
}
