import { dayTime } from '../model/basics/clock.ts';
import { formatSeconds } from '../model/basics/format.ts';
import { type Step, shortStep } from '../model/basics/step.ts';
import { rejoinSteps } from '../model/causes/lost-data.ts';
import { commandsFor } from '../model/commands/commands.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { Conclusion, Diagnostic, HostContext } from './diagnostic.ts';
import { nowLine, seenThen } from './now-line.ts';
import { apiServerData, apiServerNotes, isoTime } from './server-log/api-server.ts';
import { type Counted, exampleText, joinError } from './server-log/counted.ts';
import { type Ending, endingText } from './server-log/ending.ts';
import {
  type LogEvidence,
  type MemberEvidence,
  readEvidence,
  restarted,
  slowInApiServer,
  suppressed,
} from './server-log/evidence.ts';
import { type Row, rowsOf, timesText, verdictOn } from './server-log/judge.ts';
import { otherError } from './server-log/pattern-of.ts';
import { dataLost, started } from './server-log/patterns.ts';
import { endOf, isOfCluster, missingNotes, readingData, readingNotes } from './server-log/reading-words.ts';

export const logs: Diagnostic = {
  id: 'logs',
  title: 'Server log analysis',
  effect: 'read',
  needs: 'host',
  help: "Reads the server log of the local etcd (by default the last day), its last exit reason, and slow requests in the API server's log. Works while etcd is down.",
  async *run(context) {
    const evidence = yield* readEvidence(context);
    return evidence && conclude(evidence, context);
  },
};

const maxErrors = 5;
const maxExits = 20;
const maxMemberRows = 7;

function conclude(evidence: LogEvidence, context: HostContext): Conclusion {
  const { kinds, errors, apiServer, read } = evidence;
  const { log } = context;
  const isSameCluster = isOfCluster(read, context);
  const view = isSameCluster ? context.view : undefined;
  const members = evidence.members.map((member) => ({ ...member, label: formatLabel(member, view) }));
  const down = members.filter((member) => member.lastEnd !== undefined && !isRunning(member, view, context));
  const lastTimes = [...kinds.values()].map(({ last }) => last);
  const rows = rowsOf({ ...evidence, members }, endOf(read, log, lastTimes), down);
  const assessment = verdictOn(rows, evidence, down);
  const isUnexplained = assessment.verdict === 'ok' && members.some((member) => isDown(member, view, context));
  const { verdict, summary } = isUnexplained ? unexplained : assessment;
  const getMemberName = ({ label }: MemberEvidence) => (members.length > 1 ? label : null);
  const exits = members
    .flatMap((member) => member.endings.map((exit) => ({ ...exit, member: getMemberName(member) })))
    .toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
  const isAnyDown = view === undefined || view.members.some(({ access }) => access === 'down');
  const buildRowNotes = (row: Row): readonly Step[] => {
    const { pattern, severity, example, last, isRecent: isNow } = row;
    const explanation = `${pattern.title}: ${explainRow(row, view)}`;
    if (pattern === suppressed) return [];
    if (pattern === restarted || pattern === started) return [explanation];
    if (pattern === slowInApiServer) return [explanation, ...apiServerNotes(apiServer)];
    const nearbyEvent = severity === 'info' ? '' : seenThen(view, last);
    const lost = pattern === dataLost && isNow ? members.find((member) => member.kinds.has(dataLost)) : undefined;
    const steps = adviseRejoin(view, lost?.id, context);
    if (pattern !== otherError)
      return [`${explanation}${nearbyEvent} Example: ${exampleText(example, view)}`, ...steps];
    const examples = errors
      .slice(0, maxErrors)
      .map((error) => `error, ${timesText(error.count)}: ${exampleText(error.example, view)}`);
    return [
      errors.length > maxErrors
        ? `${explanation} The ${maxErrors} most frequent follow; -o json has more.`
        : explanation,
      ...examples,
    ];
  };
  return {
    verdict,
    summary: summary + describeLastExit(exits.at(-1)),
    table: {
      columns: ['MESSAGE', 'COUNT', 'FIRST', 'LAST', 'LONGEST'],
      rows: rows.flatMap((row) => [
        toCells(row.pattern.title, row),
        ...row.shares.slice(0, maxMemberRows).map((share) => toCells(`  on ${share.label}`, share)),
      ]),
    },
    notes: [
      ...missingNotes(read),
      ...rows.flatMap(buildRowNotes),
      ...(kinds.has(slowInApiServer) ? [] : apiServerNotes(apiServer)),
      isAnyDown &&
        exits.length === 0 &&
        log.files === undefined &&
        'systemd, the container runtime and the kernel report no exit of the local etcd. Most hosts let only root read that.',
      ...readingNotes(read, members, log),
      isSameCluster && nowLine(view),
    ],
    data: {
      lines: read.lines,
      from: isoTime(read.from),
      to: isoTime(read.to),
      ...readingData(read),
      kinds: rows.map(({ pattern, severity, count, first, last, seconds, example, shares }) => ({
        id: pattern.id,
        severity,
        count,
        first: isoTime(first),
        last: isoTime(last),
        longestSeconds: seconds ?? null,
        example: exampleText(example, view),
        members: shares.map((share) => ({ name: share.label, count: share.count })),
      })),
      otherErrors: errors.map(({ count, first, last, example }) => ({
        count,
        first: isoTime(first),
        last: isoTime(last),
        example: exampleText(example, view),
      })),
      endings: exits.slice(-maxExits).map((exit) => ({
        at: isoTime(exit.at),
        id: exit.kind.id,
        exitCode: exit.exitCode ?? null,
        told: endingText(exit),
        member: exit.member,
      })),
      endsDown: down.length > 0,
      apiServer: apiServerData(apiServer),
    },
  };
}

function explainRow({ pattern, example, explainedBy }: Row, view: ClusterView | undefined): string {
  const { variant, withPeers } = pattern;
  const meaning = variant?.says.test(joinError(example)) ? variant.means : pattern.means;
  if (explainedBy !== undefined) return `Probably an effect of "${explainedBy.title}" at the same time. ${meaning}`;
  return withPeers === undefined || view?.quorum.voters === 1 ? meaning : `${meaning} ${withPeers}`;
}

const maxLabelLength = 22;

/** Prefers the member's name in the cluster to its label in the log. Long labels keep their end. */
function formatLabel({ id, label }: MemberEvidence, view: ClusterView | undefined): string {
  const name = view?.members.find((member) => member.id === id)?.label ?? label;
  return name.length > maxLabelLength ? `...${name.slice(3 - maxLabelLength)}` : name;
}

/** A restart can be missing from the log: a new container has a new log, and the log level can hide a start. */
function isRunning({ id }: MemberEvidence, view: ClusterView | undefined, { log, place }: HostContext): boolean {
  const member = view?.members.find((other) => other.id === id);
  if (member !== undefined && member.access !== 'down') return true;
  if (log.files !== undefined) return false;
  return place.pid !== undefined || (view?.members.every(({ access }) => access !== 'down') ?? false);
}

/** SIGKILL and power loss leave no log line. */
const unexplained = {
  verdict: 'unknown',
  summary: 'etcd is unreachable, and its log does not show why: it was possibly killed',
} as const;

/** Whether the etcd that wrote this log is unreachable and has no visible process. */
function isDown({ id }: MemberEvidence, view: ClusterView | undefined, { log, place }: HostContext): boolean {
  const isOfHost = log.files === undefined;
  if (isOfHost && place.pid !== undefined) return false;
  const member = view?.members.find((other) => other.id === id);
  if (member !== undefined) return member.access === 'down';
  return isOfHost && (view?.members.every(({ access }) => access === 'down') ?? true);
}

const toCells = (title: string, { count, first, last, seconds }: Counted): readonly string[] => [
  title,
  String(count),
  formatTime(first),
  formatTime(last),
  seconds === undefined ? '-' : formatSeconds(seconds),
];

/** Applies only to a member that is down and still listed under the ID in its log. */
function adviseRejoin(view: ClusterView | undefined, id: string | undefined, { place }: HostContext): readonly Step[] {
  const member = view?.members.find((other) => other.id === id && other.sample.status === undefined);
  if (view === undefined || member === undefined) return [];
  const steps = rejoinSteps(view, commandsFor(place.distribution, {}, view), member);
  const needsExports = steps.some((step) => typeof step === 'object' && step.needsExports);
  return [
    ...(needsExports ? ['for the etcdctl commands below, run eval "$(etcdoc env)" with your connection flags'] : []),
    ...steps.map(shortStep),
  ];
}

function describeLastExit(exit: Ending | undefined): string {
  if (exit?.exitCode === undefined) return '';
  return `; the process last exited with code ${exit.exitCode}${exit.at === undefined ? '' : ` at ${dayTime(exit.at)}`}`;
}

const formatTime = (at: number | undefined) => (at === undefined ? '-' : dayTime(at));
