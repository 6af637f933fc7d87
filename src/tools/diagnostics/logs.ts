import { canSeeJournal } from '../../etcd/discovery/visibility.ts';
import { buildApiServerNotes, toApiServerData } from '../../logs/api-server.ts';
import { assessLog, buildLogRows, formatOccurrences, type LogSummaryRow } from '../../logs/assess.ts';
import {
  isUnexplainedSilence,
  type LogEvidence,
  type MemberEvidence,
  readLogEvidence,
  slowApiServerKind,
} from '../../logs/evidence.ts';
import { describeServerExit, exitKinds, type ServerExit } from '../../logs/exits.ts';
import { formatExampleLine, formatExitLine } from '../../logs/format-line.ts';
import { type LineStats, mergeLineStats } from '../../logs/line-stats.ts';
import { restartedKind, unfinishedStartKind } from '../../logs/member-tally.ts';
import { unknownClient } from '../../logs/parse/client-programs.ts';
import type { SavedFile } from '../../logs/parse/detect-output.ts';
import { fatalPattern, otherErrorPattern, otherWarningPattern } from '../../logs/patterns/fallbacks.ts';
import { pickAdvice } from '../../logs/patterns/match-pattern.ts';
import { dataLostPattern, startPattern } from '../../logs/patterns/server.ts';
import {
  buildLogGapNotes,
  buildLogReadNotes,
  describeTimeJump,
  findLogEnd,
  isLogFromCluster,
  isNearLogEnd,
  type LogReadData,
  summarizeLogGaps,
  toLogReadData,
} from '../../logs/read-summary.ts';
import { overlappingStopsKind } from '../../logs/restarts.ts';
import { invisibleJournal } from '../../logs/sources/journal.ts';
import { adviseOnStop } from '../../logs/stops.ts';
import { adviseReplacement } from '../../model/causes/members/join-steps.ts';
import { createCommands } from '../../model/commands/commands.ts';
import { formatLogAdvice } from '../../model/commands/log-advice.ts';
import type { Verdict } from '../../model/core/report.ts';
import { isBreached } from '../../model/core/severity.ts';
import { addRemark, isPresent, type Step, toShortStep } from '../../model/core/step.ts';
import type { KnownLatency } from '../../model/summary/usual-lines.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { formatSeconds, orDash, plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { joinFirstFew, quoteShellArg } from '../../util/strings.ts';
import { formatDayTime, toIsoOrNull } from '../../util/time.ts';
import { listLogClaims } from '../inspect/log-claims.ts';
import { type Contradiction, findContradictions } from '../inspect/model/contradictions.ts';
import type { SavedOutputResult } from '../inspect/saved/assess.ts';
import { collectSavedOutput, createBundleScan } from '../inspect/saved/collect.ts';
import {
  describeClusterNow,
  describeNearbyEvent,
  describeUnloggedReads,
  summarizeApiServerGap,
} from './cluster-notes.ts';
import type { Conclusion, Diagnostic, HostInput } from './diagnostic.ts';

const maxUnknownRows = 5;
const maxExits = 20;
const maxMemberRows = 7;
const maxLabelLength = 22;

/** SIGKILL and power loss leave no log line. */
const unexplained = {
  level: 'unknown',
  headline: 'etcd is unreachable, and its log does not show why: it was possibly killed',
} as const;

/** A log alone cannot show that there is no alarm. */
export const alarmsNotChecked =
  'Alarms were not checked: etcd 3.6 and later can raise NOSPACE without logging it. Run etcdctl alarm list, or etcdoc check.';

type ExitData = {
  readonly at: string | null;
  readonly id: ServerExit['kind']['id'];
  readonly exitCode: number | null;
  /** The description of the exit. */
  readonly told: string;
  /** Null if the log is from a single member. */
  readonly member: string | null;
};

type MessageData = ReturnType<typeof toStatsData>;

type LogsData = LogReadData & {
  readonly lines: number;
  readonly from: string | null;
  readonly to: string | null;
  readonly kinds: ReturnType<typeof toKindData>;
  readonly otherErrors: readonly MessageData[];
  readonly otherWarnings: readonly MessageData[];
  readonly otherClientErrors: readonly MessageData[];
  readonly endings: readonly ExitData[];
  readonly contradictions: readonly Pick<Contradiction, 'id' | 'severity' | 'text'>[];
  readonly endsDown: boolean;
  readonly apiServer: ReturnType<typeof toApiServerData>;
};

export const logsDiagnostic: Diagnostic<LogsData> = {
  id: 'logs',
  title: 'Server log analysis',
  summary: "find problems and exit reasons in etcd's server log",
  effect: 'read',
  needs: 'host',
  usesRates: true,
  help: "Reads the server log of the local etcd (by default the last day), its last exit reason, and slow requests in the API server's log. Works while etcd is down.",
  flags: ['--log-file', '--since'],
  examples: [
    ['Analyze the last two hours on this host', 'sudo etcdoc diagnose logs --since 2h'],
    ['Analyze a file', 'etcdoc diagnose logs etcd.log'],
  ],
  hasNamedFiles: ({ log }) => log.files !== undefined,
  async *run(context) {
    const scan = createBundleScan();
    const watchText = context.log.files && ((file: SavedFile) => collectSavedOutput(file, scan));
    const evidence = yield* readLogEvidence({ ...context, watchText });
    if (evidence === undefined) return undefined;
    const conclusion = concludeLogs(evidence, context);
    const saved =
      scan.texts.length === 0 ? undefined : (await import('../inspect/saved/assess.ts')).assessSavedOutput(scan.texts);
    const result = saved ? withSavedOutput(conclusion, saved, context.log.files ?? []) : conclusion;
    const isLive =
      isLogFromCluster(evidence.read, context.view, context.log) &&
      context.view?.members.some(({ sample }) => sample.status);
    if (result.level !== 'ok' || isLive || saved?.hasAlarmList) return result;
    return { ...result, steps: [alarmsNotChecked, ...result.steps] };
  },
};

/** A bundle's logs can be quiet while its alarm list is not. Saved output never improves the verdict. */
function withSavedOutput(
  conclusion: Conclusion<LogsData>,
  saved: SavedOutputResult,
  paths: readonly string[],
): Conclusion<LogsData> {
  const { level, headline, steps } = conclusion;
  const step = {
    where: `for a report on the saved output in ${joinFirstFew(saved.files, 3)}`,
    command: `etcdoc inspect ${paths.map(quoteShellArg).join(' ')}`,
  };
  if (!isBreached(saved.level)) return { ...conclusion, steps: [...steps, step] };
  const isWorse = level !== 'critical' && level !== saved.level;
  return isWorse
    ? {
        ...conclusion,
        level: saved.level,
        headline: `saved output: ${saved.headline}; log: ${headline}`,
        steps: [step, ...steps],
      }
    : { ...conclusion, headline: `${headline}; saved output: ${saved.headline}`, steps: [...steps, step] };
}

/** `recorded` is the latency of a cluster that is not queried. */
export function concludeLogs(evidence: LogEvidence, context: HostInput, recorded?: KnownLatency): Conclusion<LogsData> {
  const { kinds, apiServer, read } = evidence;
  const { log } = context;
  const isSameCluster = isLogFromCluster(read, context.view, context.log);
  const view = isSameCluster ? context.view : undefined;
  const members = evidence.members.map((member) => ({
    ...member,
    label: formatLabel(member, view),
    unfinishedStart: read.isInterleaved || isServing(member, view, context) ? undefined : member.unfinishedStart,
  }));
  const down = members.filter((member) => member.finalExit !== undefined && !isRunning(member, view, context));
  const lastTimes = [read.lastAt, ...[...kinds.values()].map(({ last }) => last)];
  const rows = buildLogRows({ ...evidence, members }, findLogEnd(read, log, lastTimes), down, view ?? recorded);
  const assessment = assessLog(rows, evidence, down);
  const isSilentlyDown = members.some((member) => !down.includes(member) && isDown(member, view, context));
  const apiServerGap = summarizeApiServerGap(apiServer);
  const hasGap = read.lines === 0 || (summarizeLogGaps(read) ?? evidence.doubt ?? apiServerGap) !== undefined;
  const contradictions = findContradictions(listLogClaims(evidence));
  const { level, headline } = withContradiction(
    isSilentlyDown ? addUnexplainedExit(assessment) : assessment,
    contradictions[0],
  );
  const getMemberName = ({ label }: MemberEvidence) => (members.length > 1 ? label : null);
  const exits = members
    .flatMap((member) => member.exits.map((exit) => ({ ...exit, member: getMemberName(member) })))
    .toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
  const isAnyDown = view === undefined || view.members.some(({ access }) => access === 'down');
  const hidden = rows.filter(({ pattern }) => pattern.isFallback).slice(maxUnknownRows);
  const shown = rows.filter((row) => !hidden.includes(row));
  const listMessages = (id: string) =>
    rows
      .filter(({ pattern }) => pattern.id === id)
      .toSorted((a, b) => b.count - a.count)
      .map((row) => toStatsData(row, view));
  const buildRowNotes = (row: LogSummaryRow): readonly Step[] => {
    const { pattern, severity, count, example, last, isRecent } = row;
    const quoted = formatExampleLine(example, view);
    if (pattern.isFallback && example.quotedIn) return [`Quoted in ${example.quotedIn}: ${quoted}`];
    if (pattern.isFallback) return [`${example.program ?? 'etcd'} logged ${formatOccurrences(count)}: ${quoted}`];
    if (severity === 'info') return [];
    const explanation = `${pattern.title}: ${explainRow(row, view)}`;
    if (pattern === restartedKind || pattern === startPattern || pattern === overlappingStopsKind) return [explanation];
    if (pattern === slowApiServerKind) return [explanation, ...buildApiServerNotes(apiServer)];
    const lost =
      pattern === dataLostPattern && isRecent ? members.find((member) => member.kinds.has(dataLostPattern)) : undefined;
    return [
      `${explanation}${describeNearbyEvent(view, last)} ${pattern === unfinishedStartKind ? 'Last line' : 'Example'}: ${quoted}`,
      ...(pattern === fatalPattern ? listEarlierReasons(exits) : []),
      ...adviseRejoin(view, lost?.id, context),
    ];
  };
  return {
    level,
    isIncomplete: hasGap || isSilentlyDown,
    headline: [headline, apiServerGap].filter(isPresent).join('; ') + describeLastExit(exits.at(-1)),
    table: {
      columns: ['MESSAGE', 'COUNT', 'FIRST', 'LAST', 'LONGEST'],
      rows: shown.flatMap((row) => [
        toCells(row.pattern.title, row),
        ...row.byMember
          .slice(0, row.severity === 'info' ? 0 : maxMemberRows)
          .map((stats) => toCells(`  on ${stats.label}`, stats)),
      ]),
    },
    steps: [
      ...buildLogGapNotes(read),
      describeTimeJump(read, (jump) => hasProblemSince(rows, jump.from) && isUnexplainedSilence(jump, members)),
      ...contradictions.flatMap(({ steps = [] }) => steps),
      ...shown.flatMap(buildRowNotes),
      !rows.some(({ pattern, advice }) => pattern === exitKinds.stopped && advice) && adviseOnStop(down),
      hidden.length > 0 && `-o json lists ${plural(hidden.length, '# more message')} that etcdoc does not know.`,
      ...(read.lines === 0 ? locateEtcdLog(evidence) : []),
      ...(kinds.has(slowApiServerKind) ? [] : buildApiServerNotes(apiServer)),
      log.files === undefined && describeExitSources(context, isAnyDown && exits.length + read.failures.length === 0),
      describeUnloggedReads(view),
      ...buildLogReadNotes(read, members, log),
      isSameCluster && describeClusterNow(view),
    ],
    data: {
      lines: read.lines,
      from: toIsoOrNull(read.from),
      to: toIsoOrNull(read.to),
      ...toLogReadData(read),
      kinds: toKindData(rows, view),
      otherErrors: listMessages(otherErrorPattern.id),
      otherWarnings: listMessages(otherWarningPattern.id),
      otherClientErrors: listMessages('client-error'),
      endings: exits.slice(-maxExits).map((exit) => ({
        at: toIsoOrNull(exit.at),
        id: exit.kind.id,
        exitCode: exit.exitCode ?? null,
        told: describeServerExit(exit),
        member: exit.member,
      })),
      contradictions: contradictions.map(({ id, severity, text }) => ({ id, severity, text })),
      endsDown: down.length > 0,
      apiServer: toApiServerData(apiServer),
    },
  };
}

/** Whether a problem was current at that time, or came later. */
const hasProblemSince = (rows: readonly LogSummaryRow[], at: number): boolean =>
  rows.some(({ severity, last }) => severity !== 'info' && isNearLogEnd(last, at));

function addUnexplainedExit({ level, headline }: Verdict): Verdict {
  if (level === 'ok') return unexplained;
  return { level, headline: level === 'warning' ? `${headline}; ${unexplained.headline}` : headline };
}

/** A contradiction comes first, unless the log has a worse problem. */
function withContradiction({ level, headline }: Verdict, contradiction: Contradiction | undefined): Verdict {
  if (contradiction === undefined) return { level, headline };
  const text = contradiction.text;
  if (level === 'critical') return { level, headline: `${headline}; ${text}` };
  const severity = contradiction.severity === 'critical' ? 'critical' : 'warning';
  return { level: severity, headline: level === 'ok' ? text : `${text}; ${headline}` };
}

function describeExitSources({ location }: HostInput, isExitMissing: boolean): string | false {
  if (!canSeeJournal(location.visibility))
    return `Exits and errors that only systemd or the kernel logged are unknown: ${invisibleJournal}.`;
  return (
    isExitMissing &&
    'systemd, the container runtime and the kernel report no exit of the local etcd. Most hosts let only root read that.'
  );
}

/** Rows that share an id are the messages of one fallback pattern. */
function toKindData(rows: readonly LogSummaryRow[], view: ClusterView | undefined) {
  return [...Map.groupBy(rows, ({ pattern }) => pattern.id)].map(([id, group]) => {
    const total = group.reduce<LineStats>(mergeLineStats, { ...(group[0] as LineStats), count: 0 });
    const byMember = Map.groupBy(
      group.flatMap((row) => row.byMember),
      ({ label }) => label,
    );
    return {
      id,
      severity: (group.find(({ severity }) => severity !== 'info') ?? group[0])?.severity ?? 'info',
      ...toStatsData(total, view),
      longestSeconds: total.longestSeconds ?? null,
      members: [...byMember].map(([name, list]) => ({ name, count: sumBy(list, ({ count }) => count) })),
    };
  });
}

const toStatsData = ({ count, first, last, example }: LineStats, view: ClusterView | undefined) => ({
  count,
  first: toIsoOrNull(first),
  last: toIsoOrNull(last),
  example: formatExampleLine(example, view),
  program: (example.quotedIn === undefined && example.program) || null,
});

function locateEtcdLog({ read, kinds }: LogEvidence): readonly string[] {
  if (read.programs.length === 0 && kinds.size > 0) return [`etcd's own log is ${unknownClient.etcdLog}.`];
  return read.programs.map(({ name, etcdLog }) => `These lines are from ${name}. etcd's own log is ${etcdLog}.`);
}

/** Fixing one error often reveals the next, and the first crash can be the cause of all later ones. */
function listEarlierReasons(exits: readonly ServerExit[]): readonly string[] {
  const reasons = exits.flatMap(({ kind, line }) => (kind === fatalPattern && line ? formatExitLine(line) : []));
  const earlier = [...new Set(reasons)].filter((reason) => reason !== reasons.at(-1));
  return earlier.slice(0, 2).map((reason) => `An earlier exit had another reason: ${reason}`);
}

function explainRow(row: LogSummaryRow, view: ClusterView | undefined): string {
  const { pattern, example, explainedBy } = row;
  const advice = formatLogAdvice(row.advice ?? pickAdvice(pattern, example)) ?? '';
  const { peerAdvice } = pattern;
  // Advice for a mere symptom would distract from its cause.
  if (explainedBy !== undefined)
    return `Probably an effect of "${explainedBy.title}" at the same time.${pattern.severity === 'critical' ? ` ${advice}` : ''}`;
  return peerAdvice === undefined || view?.quorum.voters === 1 ? advice : `${advice} ${peerAdvice}`;
}

/** Prefers the member's name in the cluster to its label in the log. Long labels keep their end. */
function formatLabel({ id, label }: MemberEvidence, view: ClusterView | undefined): string {
  const name = view?.members.find((member) => member.id === id)?.label ?? label;
  return name.length > maxLabelLength ? `...${name.slice(3 - maxLabelLength)}` : name;
}

/** A restart can be missing from the log: a new container has a new log, and the log level can hide a start. */
function isRunning({ id }: MemberEvidence, view: ClusterView | undefined, { log, location }: HostInput): boolean {
  const member = view?.members.find((other) => other.id === id);
  if (member !== undefined && member.access !== 'down') return true;
  if (log.files !== undefined) return false;
  return location.pid !== undefined || (view?.members.every(({ access }) => access !== 'down') ?? false);
}

function isServing({ id }: MemberEvidence, view: ClusterView | undefined, { log }: HostInput): boolean {
  const member = view?.members.find((other) => other.id === id);
  const polled = log.files === undefined ? (view?.members ?? []) : [];
  const candidates = member ? [member] : polled;
  return candidates.length > 0 && candidates.every(({ sample }) => sample.status !== undefined);
}

/** Whether the etcd that wrote this log is unreachable and has no visible process. */
function isDown({ id }: MemberEvidence, view: ClusterView | undefined, { log, location }: HostInput): boolean {
  const isLocalLog = log.files === undefined;
  if (isLocalLog && location.pid !== undefined) return false;
  const member = view?.members.find((other) => other.id === id);
  if (member !== undefined) return member.access === 'down';
  return isLocalLog && (view?.members.every(({ access }) => access === 'down') ?? true);
}

const toCells = (title: string, { count, first, last, longestSeconds }: LineStats): readonly string[] => [
  title,
  String(count),
  orDash(first, formatDayTime),
  orDash(last, formatDayTime),
  orDash(longestSeconds, formatSeconds),
];

/** Applies only to a member that is down and still listed under the ID in its log. */
function adviseRejoin(view: ClusterView | undefined, id: string | undefined, { location }: HostInput): Step[] {
  const member = view?.members.find((other) => other.id === id && other.sample.status === undefined);
  if (view === undefined || member === undefined) return [];
  const commands = createCommands(location.distribution, {}, view);
  // The member's own log says that it has lost data.
  const step = adviseReplacement(view, commands, member, 'only if its data is permanently lost').disruptive;
  return [toShortStep(commands.discoversLocalMember ? step : addRemark(step, 'add your connection flags'))];
}

function describeLastExit(exit: ServerExit | undefined): string {
  if (exit?.exitCode === undefined) return '';
  return `; the process last exited with code ${exit.exitCode}${exit.at === undefined ? '' : ` at ${formatDayTime(exit.at)}`}`;
}
