import { formatBytes, formatPerSecond, formatRatio, formatSeconds } from '../../../util/format.ts';
import { listChecksTagged } from '../../checks/checks.ts';
import { describeCalls, explainCpuUsage } from '../../checks/load/unusual-cpu.ts';
import { getWorstSeverity } from '../../core/severity.ts';
import { onHost } from '../../core/step.ts';
import { hasStoppedApplying } from '../../history/apply-lag.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { isExpectedLatency } from '../../metrics/latency/judgment.ts';
import type { Finding } from '../../view/finding.ts';
import type { MemberView } from '../../view/view.ts';
import { describeWriter, findMainWriter, formatWriterShare } from '../../view/writes.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings, isOverThreshold, listReadingTexts, suggestClientCheck } from '../evidence.ts';
import { adviseRateLimit, adviseStopWriter, explainGatewayWriter } from './writer-advice.ts';

const loadMetrics = [
  'slowApplyPerSecond',
  'clientSentBytesPerSecond',
  'rangesPerSecond',
  'cpuCores',
  'proposalsPending',
] as const;

export const loadChecks = listChecksTagged('load');

const minSlowAppliesPerSecond = 0.1;
export const largeReadBytesPerSecond = 8 * 2 ** 20;
/** The capacity of a 1 Gbit/s link. More harms other traffic even if the member responds in time. */
const gigabitBytesPerSecond = 120 * 2 ** 20;
const busyCores = 1.5;

/** A member cannot keep up although its disk and network are fine: slow requests, large reads or high CPU usage. */
export const overload: CauseDefinition = {
  id: 'overload',
  title: 'overload',
  alertRemedy: 'Run etcdoc diagnose clients on an etcd node to find the expensive requests.',
  isInferred: true,
  outranks: ['leader-flapping', 'runaway-writer'],
  pastState: 'was overloaded',
  diagnostic: 'clients',
  chart: 'slow-requests',
  find: (context) =>
    context.view.members.flatMap((member) => {
      if (member.access !== 'full' || isOverThreshold(member, 'walFsyncP99') || isOverThreshold(member, 'peerRttP99'))
        return [];
      const { slowApplyPerSecond, clientSentBytesPerSecond, cpuCores } = member.readings;
      const support = getFindings(context, loadChecks, member.id);
      const sent = clientSentBytesPerSecond.value ?? 0;
      const isBusy =
        sent >= largeReadBytesPerSecond ||
        (cpuCores.value ?? 0) >= busyCores ||
        // A member that applies nothing has a backlog too.
        (getFindings(context, ['proposals-pending', 'apply-backlog'], member.id).length > 0 &&
          !hasStoppedApplying(context.moment, member.id));
      if (!isBusy) return [];
      const isUsual = isExpectedLatency(member.latency?.judgments.slowApplyPerSecond);
      const isSlow =
        support.length > 0 ||
        (!isUsual &&
          ((slowApplyPerSecond.value ?? 0) >= minSlowAppliesPerSecond || isStillOverloaded(context, member)));
      return isSlow || sent >= gigabitBytesPerSecond ? explainOverload(context, member, support, isSlow) : [];
    }),
};

/** Lists come in bursts, so a known overload lasts until no request has been slow for a minute. */
function isStillOverloaded({ moment, earlierCauses = [] }: CauseContext, { id }: MemberView): boolean {
  const last = earlierCauses.findLast(({ cause, subject }) => cause === 'overload' && subject === id);
  if (last?.seenAt === undefined || last.seenAt < (moment.previous?.at ?? moment.at)) return false;
  return sumIncrease(getPageSpan(moment, id, 60), 'etcd_server_slow_apply_total') > 0;
}

function explainOverload(
  context: CauseContext,
  member: MemberView,
  support: Finding[],
  isSlow: boolean,
): PossibleCause {
  const { clientSentBytesPerSecond, walFsyncP99 } = member.readings;
  const sent = clientSentBytesPerSecond.value ?? 0;
  const hasLargeReads = sent >= largeReadBytesPerSecond;
  const isLeader = member.role === 'leader';
  const writer = hasLargeReads ? undefined : findMainWriter(context.moment);
  const gateway = explainGatewayWriter(writer);
  return {
    about: member,
    confidence: isSlow && hasLargeReads && walFsyncP99.value !== undefined ? 'high' : 'medium',
    severity: getWorstSeverity(support, 'warning'),
    headline: hasLargeReads
      ? `${member.label} is busy with large reads: it sends ${formatBytes(sent)}/s to clients.`
      : `${member.label} is overloaded${writer ? `: ${describeWriter(writer)}` : ''}.`,
    brief: `${member.label} is ${hasLargeReads ? 'busy with large reads' : 'overloaded'}`,
    affectsClients: isSlow && isLeader,
    effect: isSlow
      ? 'Reads and writes work, but requests take longer than 100 ms.'
      : 'Reads and writes work. That rate exceeds a gigabit link.',
    support,
    ownConsequences: ['follower-lag', 'heartbeat-failures', 'linearizable-read', 'backend-commit-p99', 'grpc-failed'],
    consequences: isLeader ? ['leader-changes', 'no-leader', 'proposals-pending', 'slow-read-index'] : [],
    evidence: [
      writer && `${describeWriter(writer)}: ${formatWriterShare(writer)}`,
      // A reading of zero would argue against an overload.
      ...listReadingTexts(
        member,
        loadMetrics.filter((metric) => member.readings[metric].value !== 0),
      ),
      gateway,
      ...(explainCpuUsage(context.moment, member, context.view)?.elevated ?? []).slice(0, 2).map(describeCalls),
    ],
    against:
      walFsyncP99.value !== undefined && walFsyncP99.level === 'ok'
        ? `not its disk (fsync p99 ${formatSeconds(walFsyncP99.value)})`
        : undefined,
    steps: [
      ...adviseStopWriter(context, writer),
      gateway !== undefined && suggestClientCheck(member),
      hasLargeReads
        ? suggestClientCheck(member, 'shows the heavy readers, such as unpaginated lists or restarting caches')
        : onHost(member, 'top', 'check CPU and steal time; fewer or smaller requests help'),
      context.commands.logs(member, '"apply request took too long" names the request'),
      isLeader && 'Spread clients over all endpoints, and give etcd dedicated CPU',
      ...adviseRateLimit(context),
    ],
  };
}

/** Calls of one gRPC method use up a member's CPU, which then looks like a slow disk, network or host. */
export const expensiveCalls: CauseDefinition = {
  id: 'expensive-calls',
  title: 'expensive calls',
  outranks: ['busy-host'],
  pastState: 'was busy',
  chart: 'cpu',
  diagnostic: 'clients',
  states: ['notice'],
  find: (context) =>
    context.view.members.flatMap((member) => {
      const support = getFindings(context, ['unusual-cpu'], member.id);
      const usage = support.length > 0 ? explainCpuUsage(context.moment, member, context.view) : undefined;
      if (usage?.culprit === undefined) return [];
      const { culprit, elevated } = usage;
      const isLogin = culprit.name === 'Authenticate';
      const brief = `${member.label} is busy with ${isLogin ? 'password logins' : `${culprit.name} calls`}`;
      return {
        about: member,
        confidence: isLogin ? 'high' : 'medium',
        headline: `${brief}: ${formatPerSecond(culprit.perSecond)}, at ${formatRatio(usage.cores)} of a CPU.`,
        brief,
        effect: 'Reads and writes work, but can be slow.',
        support,
        ownConsequences: [...loadChecks, 'heartbeat-failures', 'linearizable-read'],
        evidence: [
          isLogin && 'each login checks a bcrypt hash, which is slow by design',
          ...[culprit, ...elevated.filter((calls) => calls !== culprit).slice(0, 2)].map(describeCalls),
        ],
        steps: [
          isLogin
            ? 'Change the clients to log in once and reuse the token, or to use client certificates'
            : `Make the client call ${culprit.name} less often`,
          suggestClientCheck(member),
        ],
      };
    }),
};
