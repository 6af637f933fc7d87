import { formatDuration, joinNames } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { timings } from '../basics/timings.ts';
import { peerHostOf } from '../commands/endpoint.ts';
import { endsOf, lostOftenBy } from '../history/member-ends.ts';
import { isHostUnreachable } from '../sample/access.ts';
import type { ErrorKind, MemberSample } from '../sample/sample.ts';
import { isStarting } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, missingMember, type PossibleCause } from './cause-row.ts';
import { findingsOf, peerConnectionsOf } from './evidence.ts';
import { measuredShortage } from './host-shortage.ts';
import { type Lack, lackOf } from './last-seen.ts';
import { explainExit, withExitReason } from './logged-exit.ts';
import { asFailedReboot } from './node-maintenance.ts';
import { isReachableByPeersOnly } from './partition.ts';
import { endsText, lastWordsSteps, lostOftenText, restartLoop } from './restart.ts';
import { withUnfinishedStart } from './unfinished-start.ts';

/** A member whose process or host is gone: its host refuses or resets the connection, or has no route. Or its process ends after each start. */
export const memberDown: CauseRow = {
  id: 'member-down',
  title: 'member down',
  diagnostic: 'health',
  states: ['no-leader', 'no-tolerance'],
  isAbsence: true,
  reads:
    'Status and /metrics of each member, etcd_network_active_peers and etcd_network_disconnected_peers_total of its peers, and the last readings of its host',
  namedBy: ['member-down'],
  find: (context) => [
    ...missingMembers(context, ({ state }) => state.kind === 'down' || state.kind === 'stopping')
      .filter((member) => !isReachableByPeersOnly(context, member))
      .map((member) => withLoggedExit(context, member, endedMember(context, member))),
    ...(anyAnswers(context) ? context.view.members : [])
      .filter(({ state }) => state.kind === 'crash-looping')
      .map((member) => withExitReason(explainExit(context, [member]), restartLoop(context, member))),
  ],
};

const withLoggedExit = (context: CauseContext, member: MemberView, cause: PossibleCause): PossibleCause =>
  withExitReason(
    explainExit(context, [member]),
    withUnfinishedStart(context, [member], asFailedReboot(context, member, cause)),
  );

function endedMember(context: CauseContext, member: MemberView): PossibleCause {
  const { disconnectedPeers } = peerConnectionsOf(context, member.id);
  const { seen, again, areMany } = endsOf(context.moment, member.id);
  const lack = lackOf(context, member);
  const isStopping = member.state.kind === 'stopping';
  const hasFailedToStart = areMany || again.at(-1)?.by === 'peers';
  const recent = !hasFailedToStart && !lack?.isNow && (isStopping || isRecent(context, member, timings.restartSeconds));
  const lostOften = lostOftenText(context, member);
  const mayLoop = !recent && (hasFailedToStart || isLostAgainAndAgain(context, member));
  const { state, logs } = context.commands;
  const start = isHostUnreachable(member.sample.statusError)
    ? `Bring the host of ${member.label} back online`
    : `Start etcd on ${member.label} with its existing data directory`;
  return {
    about: member,
    confidence: recent ? 'low' : disconnectedPeers.length > 0 ? 'high' : 'medium',
    severity: recent ? 'info' : undefined,
    headline: `${member.label} ${isStopping ? 'is shutting down' : endText(member, lack, { recent, mayLoop })}.`,
    brief: isStopping
      ? undefined
      : `${member.label} is ${member.sample.statusError?.code === 'port-closed' && !recent ? 'down' : 'unreachable'}`,
    dont: mayLoop ? 'take another voter down' : 'take another voter down, or remove a member that still has its data',
    support: findingsOf(context, ['member-down'], member.id),
    consequences: missingMember,
    ownConsequences: ['disk-space'],
    evidence: [
      lack?.why,
      hasFailedToStart && endsText(context, seen),
      mayLoop && lostOften,
      member.sample.statusError?.text ?? 'no response',
      lastAnswerText(member),
      disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)} also lost the connection`,
      !mayLoop && detail(lostOften),
    ],
    against:
      member.sample.statusError?.code === 'port-closed'
        ? 'not frozen: its host refuses connections immediately'
        : undefined,
    steps: lack
      ? [...lack.steps, start, logs(member)]
      : mayLoop
        ? lastWordsSteps(context, member)
        : [start, state(member), logs(member), 'If it crashes again or its data is gone, its log shows why'],
  };
}

function endText(
  { sample }: MemberView,
  lack: Lack | undefined,
  { recent, mayLoop }: { recent: boolean; mayLoop: boolean },
): string {
  if (lack !== undefined) return lack.isNow ? `is down: ${lack.what}` : `went down with ${lack.what}`;
  if (isHostUnreachable(sample.statusError)) return 'is unreachable: its host is off or disconnected';
  if (recent) return 'is unreachable: restarting or failed';
  return mayLoop ? 'is down and possibly crash-looping' : 'is down';
}

/** Twice the longest pause of kubelet. */
const oftenSeconds = 600;

/** Whether it ended before we looked, and a peer has lost it so often in its own short run that it may wait for its next start. */
const isLostAgainAndAgain = ({ moment }: CauseContext, { id, ageSeconds }: MemberView): boolean =>
  ageSeconds === undefined &&
  moment.historySeconds() < oftenSeconds &&
  (lostOftenBy(moment, id)?.everySeconds ?? oftenSeconds) < oftenSeconds;

/**
 * A member whose process exists but answers nothing: it is stopped, waits for its disk, or packets to it are dropped.
 */
export const memberHung: CauseRow = {
  id: 'member-hung',
  title: 'member hung',
  diagnostic: 'health',
  states: ['no-leader', 'no-tolerance'],
  isNote: true,
  isAbsence: true,
  reads: 'Status timeouts of each member, etcd_network_active_peers of its peers',
  namedBy: ['member-down'],
  find: (context) =>
    missingMembers(context, isSilent).map((member) => {
      const joining = isStarting(member, 'joining');
      const starts = isStarting(member, 'loading');
      const recent = joining || starts || isRecent(context, member, timings.pauseSeconds);
      const { connectedPeers, disconnectedPeers } = peerConnectionsOf(context, member.id);
      const connected = connectedPeers.length > 0 && disconnectedPeers.length === 0;
      const shortage = measuredShortage(context, member);
      return withLoggedExit(context, member, {
        about: member,
        confidence: recent ? 'low' : connected ? 'high' : 'medium',
        severity: recent ? 'info' : undefined,
        headline: joining
          ? `${member.label} was just added and does not serve clients yet.`
          : starts
            ? `${member.label} is starting.`
            : `${member.label} is not responding: frozen, powered off or cut off.`,
        brief: joining || starts ? undefined : `${member.label} is not responding`,
        dont: joining ? undefined : 'take another voter down',
        support: findingsOf(context, ['member-down'], member.id),
        consequences: missingMember,
        evidence: [
          shortage && `etcd is starved: ${shortage.what}`,
          ...(shortage?.evidence ?? []).map(detail),
          member.sample.statusError?.text ?? 'no response',
          lastAnswerText(member),
          connected && `${joinNames(connectedPeers)}: connected to it`,
          disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)}: lost the connection`,
        ],
        against: starts ? undefined : 'not an exited process: connections are not refused',
        steps: [
          ...(shortage?.steps ?? []),
          { where: 'from here', command: `ping -c 3 ${peerHostOf(member)}`, remark: 'shows whether the host responds' },
          onHost(member, 'ps -o pid,stat,wchan:24,cmd -C etcd', 'T is stopped, D is waiting for the disk'),
          onHost(member, 'iostat -x 1 3; dmesg | tail'),
          'Kill and restart etcd only once the host is healthy',
        ],
      });
    }),
};

const reportedElsewhere: ReadonlySet<ErrorKind | undefined> = new Set(['tls', 'cluster-mismatch']);

/** Leaves out what no-answer, certificate and cluster-mismatch report. */
function missingMembers(context: CauseContext, isWanted: (member: MemberView) => boolean): MemberView[] {
  if (!anyAnswers(context)) return [];
  return context.view.members.filter((member) => isWanted(member) && !isReportedElsewhere(member.sample));
}

/** If the metrics of a hung member respond, its disk or its load is the cause. */
const isSilent = ({ state, access }: MemberView): boolean =>
  state.kind === 'starting' ? state.phase !== 'waiting-for-peers' : state.kind === 'hung' && access === 'down';

const anyAnswers = ({ view }: CauseContext): boolean => view.members.some(({ access }) => access !== 'down');

const isReportedElsewhere = ({ statusError }: MemberSample): boolean => reportedElsewhere.has(statusError?.kind);

/**
 * Whether a member stopped answering less than `grace` seconds ago. It stopped between two samples, on average half
 * an interval after its last answer. A member that never answered is not restarting.
 */
const isRecent = ({ view }: CauseContext, { ageSeconds }: MemberView, grace: number): boolean =>
  ageSeconds !== undefined && ageSeconds - view.intervalSeconds / 2 < grace;

const lastAnswerText = ({ ageSeconds }: MemberView): string =>
  ageSeconds === undefined ? 'down since before etcdoc started' : `last response ${formatDuration(ageSeconds)} ago`;
