import { formatBytes, formatSeconds } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { listChecksTagged } from '../checks/checks.ts';
import { describeCalls, explainCpuUse } from '../checks/unusual-cpu.ts';
import { mainWriter, writerShare, writerText } from '../view/main-writer.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf, isOutOfBounds, readingTexts } from './evidence.ts';
import { limitRate } from './limit-client.ts';
import { stopWriter } from './who-writes.ts';

export const loadChecks = listChecksTagged('load');

/**
 * A member has more to do than it can although disk and network are fine: slow requests, large reads, or no CPU left.
 */
export const overload: CauseRow = {
  id: 'overload',
  title: 'overload',
  diagnostic: 'clients',
  reads:
    'slowApplyPerSecond, clientSentBytesPerSecond, cpuCores and proposalsPending, while walFsyncP99 and peerRttP99 are normal',
  chart: 'slow-requests',
  find: (context) =>
    context.view.members.flatMap((member) => {
      if (member.access !== 'full' || isOutOfBounds(member, 'walFsyncP99') || isOutOfBounds(member, 'peerRttP99'))
        return [];
      const { slowApplyPerSecond, clientSentBytesPerSecond, cpuCores, walFsyncP99 } = member.readings;
      const support = findingsOf(context, loadChecks, member.id);
      const slow = (slowApplyPerSecond.value ?? 0) >= slowPerSecond || support.length > 0;
      const [sent, cpu] = [clientSentBytesPerSecond.value ?? 0, cpuCores.value ?? 0];
      const reads = sent >= largeReads;
      const floods = sent >= floodReads;
      if (
        !(slow || floods) ||
        !(
          reads ||
          cpu >= busyCores ||
          findingsOf(context, ['proposals-pending', 'apply-backlog'], member.id).length > 0
        )
      )
        return [];
      const leads = member.role === 'leader';
      const writer = reads ? undefined : mainWriter(context.moment);
      return {
        about: member,
        confidence: slow && reads && walFsyncP99.value !== undefined ? 'high' : 'medium',
        severity: support.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
        headline: reads
          ? `${member.label} is busy with large reads: it sends ${formatBytes(sent)}/s to clients.`
          : `${member.label} is overloaded${writer ? `: ${writerText(writer)}` : ''}.`,
        brief: `${member.label} is ${reads ? 'busy with large reads' : 'overloaded'}`,
        effect: slow
          ? 'Reads and writes work, but requests take longer than 100 ms.'
          : 'Reads and writes work. That rate exceeds a gigabit link.',
        support,
        ownConsequences: [
          ...([
            'follower-lag',
            'heartbeat-failures',
            'linearizable-read',
            'backend-commit-p99',
            'grpc-failed',
          ] as const),
        ],
        consequences: leads ? ['leader-changes', 'no-leader', 'proposals-pending', 'slow-read-index'] : [],
        evidence: [
          ...readingTexts(member, [
            'slowApplyPerSecond',
            'clientSentBytesPerSecond',
            'rangesPerSecond',
            'cpuCores',
            'proposalsPending',
          ]),
          writer && `${writerText(writer)}: ${writerShare(writer)}`,
          ...(explainCpuUse(context.moment, member, context.view)?.changed ?? []).slice(0, 2).map(describeCalls),
        ],
        against:
          walFsyncP99.value !== undefined && walFsyncP99.level === 'ok'
            ? `not its disk (fsync p99 ${formatSeconds(walFsyncP99.value)})`
            : undefined,
        steps: [
          ...stopWriter(context, writer),
          reads
            ? onHost(
                member,
                'etcdoc diagnose clients',
                'shows the heavy readers, such as unpaginated lists or restarting caches',
              )
            : onHost(member, 'top', 'check CPU and steal time; fewer or smaller requests help'),
          context.commands.logs(member, '"apply request took too long" names the request'),
          leads && 'Spread clients over all endpoints, and give etcd dedicated CPU',
          ...limitRate(context),
        ],
      };
    }),
};

const slowPerSecond = 0.1;
const largeReads = 8 * 2 ** 20;
/** What a link of 1 Gbit/s carries. More than this harms others on the link even when the member answers in time. */
const floodReads = 120 * 2 ** 20;
const busyCores = 1.5;
