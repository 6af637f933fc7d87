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

/** What etcd has written to its own log on this host, counted by kinds of messages; how it has ended; what was slow for the API server. */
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

const mostErrors = 5;
const mostEndings = 20;
const mostShares = 7;

function conclude(evidence: LogEvidence, context: HostContext): Conclusion {
  const { kinds, errors, apiServer, read } = evidence;
  const { log } = context;
  const isOwn = isOfCluster(read, context);
  const view = isOwn ? context.view : undefined;
  const members = evidence.members.map((one) => ({ ...one, label: labelOf(one, view) }));
  const down = members.filter((one) => one.lastEnd !== undefined && !runsNow(one, view, context));
  const lasts = [...kinds.values()].map(({ last }) => last);
  const rows = rowsOf({ ...evidence, members }, endOf(read, log, lasts), down);
  const judged = verdictOn(rows, evidence, down);
  const isUnexplained = judged.verdict === 'ok' && members.some((one) => isGone(one, view, context));
  const { verdict, summary } = isUnexplained ? unexplained : judged;
  const whose = ({ label }: MemberEvidence) => (members.length > 1 ? label : null);
  const endings = members
    .flatMap((one) => one.endings.map((ending) => ({ ...ending, member: whose(one) })))
    .toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
  const isOneDown = view === undefined || view.members.some(({ access }) => access === 'down');
  const rowNotes = (row: Row): readonly Step[] => {
    const { pattern, severity, example, last, isRecent: isNow } = row;
    const told = `${pattern.title}: ${explainRow(row, view)}`;
    if (pattern === suppressed) return [];
    if (pattern === restarted || pattern === started) return [told];
    if (pattern === slowInApiServer) return [told, ...apiServerNotes(apiServer)];
    const seen = severity === 'info' ? '' : seenThen(view, last);
    const lost = pattern === dataLost && isNow ? members.find((one) => one.kinds.has(dataLost)) : undefined;
    const steps = rejoinNotes(view, lost?.id, context);
    if (pattern !== otherError) return [`${told}${seen} Example: ${exampleText(example, view)}`, ...steps];
    const each = errors
      .slice(0, mostErrors)
      .map((one) => `error, ${timesText(one.count)}: ${exampleText(one.example, view)}`);
    return [
      errors.length > mostErrors ? `${told} The ${mostErrors} most frequent follow; -o json has more.` : told,
      ...each,
    ];
  };
  return {
    verdict,
    summary: summary + lastEndText(endings.at(-1)),
    table: {
      columns: ['MESSAGE', 'COUNT', 'FIRST', 'LAST', 'LONGEST'],
      rows: rows.flatMap((row) => [
        cellsOf(row.pattern.title, row),
        ...row.shares.slice(0, mostShares).map((share) => cellsOf(`  on ${share.label}`, share)),
      ]),
    },
    notes: [
      ...missingNotes(read),
      ...rows.flatMap(rowNotes),
      ...(kinds.has(slowInApiServer) ? [] : apiServerNotes(apiServer)),
      isOneDown &&
        endings.length === 0 &&
        log.files === undefined &&
        'systemd, the container runtime and the kernel report no exit of the local etcd. Most hosts let only root read that.',
      ...readingNotes(
        read,
        members.map(({ label }) => label),
        log,
      ),
      isOwn && nowLine(view),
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
      endings: endings.slice(-mostEndings).map((ending) => ({
        at: isoTime(ending.at),
        id: ending.kind.id,
        exitCode: ending.exitCode ?? null,
        told: endingText(ending),
        member: ending.member,
      })),
      endsDown: down.length > 0,
      apiServer: apiServerData(apiServer),
    },
  };
}

function explainRow({ pattern, example, explainedBy }: Row, view: ClusterView | undefined): string {
  const { variant, withPeers } = pattern;
  const means = variant?.says.test(joinError(example)) ? variant.means : pattern.means;
  if (explainedBy !== undefined) return `Probably an effect of "${explainedBy.title}" at the same time. ${means}`;
  return withPeers === undefined || view?.quorum.voters === 1 ? means : `${means} ${withPeers}`;
}

const longestLabel = 22;

/** The name that the cluster has for it, or else the end of what the log has. */
function labelOf({ id, label }: MemberEvidence, view: ClusterView | undefined): string {
  const name = view?.members.find((one) => one.id === id)?.label ?? label;
  return name.length > longestLabel ? `...${name.slice(3 - longestLabel)}` : name;
}

/** A log may end before a start: that of a container does, and etcd may be told to write no more than warnings. */
function runsNow({ id }: MemberEvidence, view: ClusterView | undefined, { log, place }: HostContext): boolean {
  const member = view?.members.find((one) => one.id === id);
  if (member !== undefined && member.access !== 'down') return true;
  if (log.files !== undefined) return false;
  return place.pid !== undefined || (view?.members.every(({ access }) => access !== 'down') ?? false);
}

/** SIGKILL and a loss of power leave no line. */
const unexplained = {
  verdict: 'unknown',
  summary: 'etcd is unreachable, and its log does not show why: it was possibly killed',
} as const;

/** Whether the etcd of this log gives no answer, and is not seen to run. */
function isGone({ id }: MemberEvidence, view: ClusterView | undefined, { log, place }: HostContext): boolean {
  const isOfHost = log.files === undefined;
  if (isOfHost && place.pid !== undefined) return false;
  const member = view?.members.find((one) => one.id === id);
  if (member !== undefined) return member.access === 'down';
  return isOfHost && (view?.members.every(({ access }) => access === 'down') ?? true);
}

const cellsOf = (title: string, { count, first, last, seconds }: Counted): readonly string[] => [
  title,
  String(count),
  time(first),
  time(last),
  seconds === undefined ? '-' : formatSeconds(seconds),
];

/** Only for a member that is still listed under the id in its log, and does not run. */
function rejoinNotes(view: ClusterView | undefined, id: string | undefined, { place }: HostContext): readonly Step[] {
  const member = view?.members.find((one) => one.id === id && one.sample.status === undefined);
  if (view === undefined || member === undefined) return [];
  const steps = rejoinSteps(view, commandsFor(place.distribution, {}, view), member);
  const needsExports = steps.some((step) => typeof step === 'object' && step.needsExports);
  return [
    ...(needsExports ? ['for the etcdctl commands below, run eval "$(etcdoc env)" with your connection flags'] : []),
    ...steps.map(shortStep),
  ];
}

function lastEndText(ending: Ending | undefined): string {
  if (ending?.exitCode === undefined) return '';
  return `; the process last exited with code ${ending.exitCode}${ending.at === undefined ? '' : ` at ${dayTime(ending.at)}`}`;
}

const time = (at: number | undefined) => (at === undefined ? '-' : dayTime(at));
