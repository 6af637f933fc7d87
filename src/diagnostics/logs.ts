import { dayTime } from '../model/basics/clock.ts';
import { formatSeconds } from '../model/basics/format.ts';
import { compareSeverity, type Level, type Severity } from '../model/basics/severity.ts';
import { shortStep, stepText } from '../model/basics/step.ts';
import { rejoinSteps } from '../model/causes/lost-data.ts';
import { commandsFor } from '../model/commands/commands.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { Conclusion, Diagnostic, HostContext } from './diagnostic.ts';
import { nowLine, seenThen } from './now-line.ts';
import { apiServerData, apiServerNotes, isoTime } from './server-log/api-server.ts';
import { type Counted, exampleText } from './server-log/counted.ts';
import { type Ending, endingText } from './server-log/ending.ts';
import { type LogEvidence, readEvidence, slowInApiServer } from './server-log/evidence.ts';
import type { LogKind } from './server-log/log-pattern.ts';
import { otherError } from './server-log/pattern-of.ts';
import { dataLost } from './server-log/patterns.ts';
import { endOf, isRecent, type LogRead, readingNotes, recentWords } from './server-log/read.ts';

/** What etcd has written to its own log on this host, counted by kinds of messages; how it has ended; what was slow for the API server. */
export const logs: Diagnostic = {
  id: 'logs',
  title: "What etcd's own log says",
  effect: 'read',
  needs: 'host',
  help: 'Reads the newest part of the log of the etcd of this host, by default of the last day; how its process has ended; and slow requests in the log of the API server. It works also when etcd does not answer.',
  async *run(context) {
    const evidence = yield* readEvidence(context);
    return evidence && conclude(evidence, context);
  },
};

type Row = Counted & { readonly pattern: LogKind; readonly severity: Severity; readonly isRecent: boolean };

/** What is harmless once is a warning when it comes again and again. */
function severityOf({ severity, often }: LogKind, { count, first, last }: Counted): Severity {
  const minutes = ((last ?? 0) - (first ?? 0)) / 60_000;
  return often !== undefined && count >= often.times && minutes <= often.minutes * (count - 1) ? 'warning' : severity;
}

const mostErrors = 5;
const mostEndings = 20;

function conclude({ kinds, errors, endings, apiServer, read, owner }: LogEvidence, context: HostContext): Conclusion {
  const { log } = context;
  const isOwn = isOfCluster(owner, context);
  const view = isOwn ? context.view : undefined;
  const end = endOf(
    read,
    log,
    [...kinds.values()].map(({ last }) => last),
  );
  const rows = [...kinds]
    .map(
      ([pattern, kind]): Row => ({
        ...kind,
        pattern,
        severity: severityOf(pattern, kind),
        isRecent: isRecent(kind.last, end),
      }),
    )
    .toSorted(
      (a, b) => Number(b.isRecent) - Number(a.isRecent) || compareSeverity(a.severity, b.severity) || b.count - a.count,
    );
  const { verdict, summary } = verdictOn(rows, read);
  const isOneDown = view === undefined || view.members.some(({ access }) => access === 'down');
  const rowNotes = ({ pattern, severity, example, last, isRecent: isNow }: Row): readonly string[] => {
    const told = `${pattern.title}: ${pattern.means}`;
    if (pattern === slowInApiServer) return [told, ...apiServerNotes(apiServer)];
    const seen = severity === 'info' ? '' : seenThen(view, last);
    const steps = pattern === dataLost && isNow ? rejoinNotes(view, owner.memberId, context) : [];
    if (pattern !== otherError) return [`${told}${seen} Example: ${exampleText(example, view)}`, ...steps];
    const each = errors
      .slice(0, mostErrors)
      .map((one) => `error, ${timesText(one.count)}: ${exampleText(one.example, view)}`);
    return [
      errors.length > mostErrors ? `${told} The ${mostErrors} most frequent follow, more in -o json.` : told,
      ...each,
    ];
  };
  return {
    verdict,
    summary: summary + lastEndText(endings.at(-1)),
    table: {
      columns: ['MESSAGE', 'COUNT', 'FIRST', 'LAST', 'LONGEST'],
      rows: rows.map(({ pattern, count, first, last, seconds }) => [
        pattern.title,
        String(count),
        time(first),
        time(last),
        seconds === undefined ? '-' : formatSeconds(seconds),
      ]),
    },
    notes: [
      ...rows.flatMap(rowNotes),
      ...(kinds.has(slowInApiServer) ? [] : apiServerNotes(apiServer)),
      isOneDown &&
        endings.length === 0 &&
        log.file === undefined &&
        'No end of the etcd of this host was found in what systemd, the container runtime and the kernel tell; most hosts let only root read that.',
      ...readingNotes(read),
      isOwn && nowLine(view),
    ],
    data: {
      lines: read.lines,
      from: isoTime(read.from),
      to: isoTime(read.to),
      kinds: rows.map(({ pattern, severity, count, first, last, seconds, example }) => ({
        id: pattern.id,
        severity,
        count,
        first: isoTime(first),
        last: isoTime(last),
        longestSeconds: seconds ?? null,
        example: exampleText(example, view),
      })),
      otherErrors: errors.map(({ count, first, last, example }) => ({
        count,
        first: isoTime(first),
        last: isoTime(last),
        example: exampleText(example, view),
      })),
      endings: endings.slice(-mostEndings).map((ending) => ({
        at: isoTime(ending.at),
        id: ending.kind.id,
        exitCode: ending.exitCode ?? null,
        told: endingText(ending),
      })),
      apiServer: apiServerData(apiServer),
    },
  };
}

/** A file may come from anywhere: what the members say now stands beside it only where it is theirs. */
function isOfCluster({ memberId, clusterId }: LogEvidence['owner'], { view, log }: HostContext): boolean {
  if (log.file === undefined) return true;
  if (view?.members.some(({ id }) => id === memberId)) return true;
  if (view?.clusterId !== undefined && clusterId !== undefined) return view.clusterId === clusterId;
  return log.isOfAnyCluster !== true;
}

/** Only for a member that is still listed under the id in its log, and does not run. */
function rejoinNotes(view: ClusterView | undefined, id: string | undefined, { place }: HostContext): readonly string[] {
  const member = view?.members.find((one) => one.id === id && one.sample.status === undefined);
  if (view === undefined || member === undefined) return [];
  const steps = rejoinSteps(view, commandsFor(place.distribution, {}, view), member);
  const needsExports = steps.some((step) => typeof step === 'object' && step.needsExports);
  return [
    ...(needsExports ? ['for etcdctl below: eval "$(etcdoc env)", with the flags that reach the cluster'] : []),
    ...steps.map((step) => stepText(shortStep(step))),
  ];
}

function lastEndText(ending: Ending | undefined): string {
  if (ending?.exitCode === undefined) return '';
  return `; the process last ended with code ${ending.exitCode}${ending.at === undefined ? '' : ` at ${dayTime(ending.at)}`}`;
}

function verdictOn(rows: readonly Row[], { lines, cut }: LogRead): Pick<Conclusion, 'verdict' | 'summary'> {
  const verdict = verdictOf(rows);
  if (lines + cut === 0 && verdict === 'ok') return { verdict: 'unknown', summary: "no line of etcd's log was found" };
  // The trouble may stand in what could not be read.
  if (verdict === 'ok' && cut > lines / 10)
    return { verdict: 'unknown', summary: `${cut} of ${cut + lines} lines are cut off; no trouble in the others` };
  return { verdict, summary: summaryOf(rows) };
}

/** What happened lately counts as it is; what is over is a warning at most. */
function verdictOf(rows: readonly Row[]): Level {
  const has = (severity: Severity, isRecent: boolean) =>
    rows.some((row) => row.severity === severity && row.isRecent === isRecent);
  if (has('critical', true)) return 'critical';
  return has('warning', true) || has('critical', false) ? 'warning' : 'ok';
}

function summaryOf(rows: readonly Row[]): string {
  const troubles = rows.filter(({ severity }) => severity !== 'info');
  const [first, ...others] = troubles.filter(({ isRecent }) => isRecent);
  const earlier = troubles.filter(({ isRecent }) => !isRecent);
  const before = earlier.length === 0 ? '' : `; before that: ${earlier.map(({ pattern }) => pattern.title).join(', ')}`;
  if (first === undefined) return `no trouble in ${recentWords}${before}`;
  const also = others.length === 0 ? '' : `; also: ${others.map(({ pattern }) => pattern.title).join(', ')}`;
  const longest = first.seconds === undefined ? '' : `, the longest ${formatSeconds(first.seconds)}`;
  return `${first.pattern.title} ${timesText(first.count)}${longest}${also}${before}`;
}

const timesText = (count: number): string => (count === 1 ? 'once' : `${count} times`);
const time = (at: number | undefined) => (at === undefined ? '-' : dayTime(at));
