import { formatDuration, joinNames } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { peerHostOf } from '../commands/endpoint.ts';
import { answeredSecondsBefore, isJoining, type Restart, restartsOf, trueForSeconds } from '../history/member-state.ts';
import { answered } from '../sample/access.ts';
import type { ErrorKind } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, missingMember, type PossibleCause } from './cause-row.ts';
import { findingsOf, peerConnectionsOf } from './evidence.ts';
import { measuredShortage } from './host-shortage.ts';
import { asFailedReboot } from './node-maintenance.ts';
import { isReachableByPeersOnly } from './partition.ts';

/** A planned restart takes less than this; a longer absence is treated as a failure. */
const restartGraceSeconds = 15;
/** A busy process may stay silent for this long. */
const hangGraceSeconds = 5;

/** A member whose process or host is gone: its host refuses or resets the connection, or has no route. */
export const memberDown: CauseRow = {
  id: 'member-down',
  title: 'member down',
  reads: 'Status and /metrics of each member, etcd_network_active_peers of the others',
  namedBy: ['member-down'],
  find: (context) => [
    ...missingMembers(context, 'DOWN')
      .filter((member) => !isReachableByPeersOnly(context, member))
      .map((member): PossibleCause => {
        const recent = isRecent(context, member, restartGraceSeconds);
        const { disconnectedPeers } = peerConnectionsOf(context, member.id);
        return asFailedReboot(context, member, {
          about: member,
          confidence: recent ? 'low' : disconnectedPeers.length > 0 ? 'high' : 'medium',
          severity: recent ? 'info' : undefined,
          headline: recent ? `${member.label} does not answer: a restart, or a failure.` : `${member.label} is down.`,
          dont: 'take another voter down, or remove this member',
          support: findingsOf(context, ['member-down'], member.id),
          consequences: missingMember,
          evidence: [
            member.sample.statusError?.text ?? 'no answer',
            lastAnswerText(member),
            disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)}: lost the connection too`,
          ],
          against:
            member.sample.statusError?.kind === 'refused'
              ? 'not frozen: its host refuses the connection at once'
              : undefined,
          steps: [
            context.commands.state(member),
            context.commands.logs(member),
            'start it again with the data directory it has',
          ],
        });
      }),
    ...repeatedRestarts(context),
  ],
};

/**
 * A member whose process exists but answers nothing: it is stopped, waits for its disk, or packets to it are dropped.
 */
export const memberHung: CauseRow = {
  id: 'member-hung',
  title: 'member hung',
  reads: 'Status of each member within its deadline, etcd_network_active_peers of the others',
  namedBy: ['member-down'],
  find: (context) =>
    missingMembers(context, 'HUNG').map((member) => {
      const joining = isJoining(context.moment, member.id);
      const recent = joining || isStarting(context, member) || isRecent(context, member, hangGraceSeconds);
      const { connectedPeers, disconnectedPeers } = peerConnectionsOf(context, member.id);
      const connected = connectedPeers.length > 0 && disconnectedPeers.length === 0;
      const shortage = measuredShortage(context, member);
      return asFailedReboot(context, member, {
        about: member,
        confidence: recent ? 'low' : connected ? 'high' : 'medium',
        severity: recent ? 'info' : undefined,
        headline: joining
          ? `${member.label} was just added and takes the data of the others.`
          : `${member.label} hangs: it neither answers nor refuses.`,
        dont: joining ? undefined : 'take another voter down',
        support: findingsOf(context, ['member-down'], member.id),
        consequences: missingMember,
        evidence: [
          shortage && `etcd has no time to run: ${shortage.what}`,
          ...(shortage?.evidence ?? []).map(detail),
          member.sample.statusError?.text ?? 'no answer',
          lastAnswerText(member),
          connected && `${joinNames(connectedPeers)}: connected to it`,
          disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)}: lost the connection`,
        ],
        against: 'not a dead process: nothing refuses the connection',
        steps: [
          ...(shortage?.steps ?? []),
          { where: 'from here', command: `ping -c 3 ${peerHostOf(member)}`, remark: 'does the host answer at all?' },
          onHost(member, 'ps -o pid,stat,wchan:24,cmd -C etcd', 'T: stopped, D: waiting for its disk'),
          onHost(member, 'iostat -x 1 3; dmesg | tail'),
          'kill and start it again only when the host is well',
        ],
      });
    }),
};

const reportedElsewhere: ReadonlySet<ErrorKind | undefined> = new Set(['tls', 'cluster-mismatch']);

/**
 * The members with this health word. None when no member answers at all, which no-answer reports, none that fail by TLS, which certificate
 * reports, and none in whose place another cluster answers, which cluster-mismatch reports.
 */
function missingMembers({ view }: CauseContext, word: 'DOWN' | 'HUNG'): MemberView[] {
  if (view.members.every(({ access }) => access === 'down')) return [];
  return view.members.filter(
    ({ health, access, role, sample }) =>
      access === 'down' && health === word && role !== 'unstarted' && !reportedElsewhere.has(sample.statusError?.kind),
  );
}

/**
 * Whether a member stopped answering less than `grace` seconds ago. It stopped between two samples, on average half
 * an interval after its last answer. A member that never answered is not restarting.
 */
const isRecent = ({ view }: CauseContext, { ageSeconds }: MemberView, grace: number): boolean =>
  ageSeconds !== undefined && ageSeconds - view.intervalSeconds / 2 < grace;

const lastAnswerText = ({ ageSeconds }: MemberView): string =>
  ageSeconds === undefined ? 'it has not answered since we look' : `last answer ${formatDuration(ageSeconds)} ago`;

/**
 * Whether it refused connections a moment ago and now accepts them without an answer: it is starting, and answers
 * once it has found its peers.
 */
function isStarting(context: CauseContext, { id }: MemberView): boolean {
  const silent = trueForSeconds(context.moment, id, ({ statusError }) => statusError?.kind === 'timeout') ?? 0;
  const gone = trueForSeconds(context.moment, id, (sample) => !answered(sample)) ?? 0;
  return gone > silent && silent < restartGraceSeconds;
}

/** A process that ended within `shortRunSeconds`, this many times in `recentSeconds`, does not recover by itself. */
const shortRunSeconds = 20;
const manyShortRuns = 3;
const recentSeconds = 900;

/** A member that restarted and answers again. */
export const restart: CauseRow = {
  id: 'restart',
  title: 'restart',
  reads: 'process_start_time_seconds and counters of each member',
  find: (context) =>
    context.view.members.flatMap((member) => {
      const support = findingsOf(context, ['member-restarted'], member.id);
      const [finding] = support;
      const restarts = restartsOf(context.moment, member.id);
      if (!finding || member.access === 'down' || shortRuns(context, member).length >= manyShortRuns) return [];
      return {
        about: member,
        confidence: 'medium',
        severity: 'info',
        headline: `${member.label} restarted${restarts.length > 1 ? ` ${restarts.length} times` : ''} and is back.`,
        support,
        evidence: [finding.text, ranForText(context, member, restarts.slice(-1))],
        steps: [context.commands.logs(member, 'if nobody meant it: OOM kill, panic, failed probe')],
      };
    }),
};

/** Members whose process ends soon after each start. */
function repeatedRestarts(context: CauseContext): PossibleCause[] {
  return context.view.members.flatMap((member) => {
    const short = shortRuns(context, member);
    const support = findingsOf(context, ['member-restarted'], member.id);
    if (short.length < manyShortRuns || support.length === 0) return [];
    return {
      about: member,
      confidence: 'high',
      severity: 'warning',
      headline: `${member.label} keeps restarting.`,
      dont: 'take another voter down',
      support,
      consequences: ['quorum-margin', 'leader-changes'],
      evidence: [
        `${short.length} times its process ended within ${formatDuration(shortRunSeconds)}`,
        ranForText(context, member, short),
        support[0]?.text,
      ],
      steps: [
        context.commands.logs(member),
        onHost(member, 'dmesg | grep -i oom', 'and look at the free space of the data directory'),
      ],
    };
  });
}

/** Recent restarts before which the process had run only for a short time. */
const shortRuns = ({ moment, view }: CauseContext, { id }: MemberView): readonly Restart[] =>
  restartsOf(moment, id).filter(
    ({ at, ranSeconds }) => ranSeconds < shortRunSeconds && view.at - at < recentSeconds * 1000,
  );

const ranForText = ({ moment }: CauseContext, { id }: MemberView, restarts: readonly Restart[]): string =>
  `before that it was seen running for ${joinNames(restarts.map((restart) => formatDuration(answeredSecondsBefore(moment, id, restart))))}`;
