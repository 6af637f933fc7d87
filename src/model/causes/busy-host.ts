import { type CauseContext, type CauseRow, detail, slowLeader } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
import { guessedShortage, measuredShortage } from './host-shortage.ts';
import { overload } from './overload.ts';
import { diskChecks, memberConsequences } from './slow-disk.ts';

/** A member is late because its host does not let it run. A busy host alone is no fault: this explains findings, and raises none. */
export const busyHost: CauseRow = {
  id: 'busy-host',
  title: 'busy host',
  reads:
    'cpuWaitSeconds, cpuThrottledPerSecond, majorFaultsPerSecond, hostCpuRatio, hostCpuStolenRatio, hostSwapPagesPerSecond, of a member that is slow',
  chart: 'slow-requests',
  find: (context) =>
    context.view.members.flatMap((member) => {
      if (member.sample.host === undefined) return [];
      const measured = measuredShortage(context, member);
      const shortage = measured ?? guessedShortage(member);
      if (shortage === undefined) return [];
      const ofDisk = findingsOf(context, diskChecks, member.id);
      if (ofDisk.length > 0 && !shortage.looksLikeSlowDisk) return [];
      const support = [...findingsOf(context, memberConsequences, member.id), ...ofDisk];
      if (support.length === 0 || (measured === undefined && hasOtherReason(context))) return [];
      const leads = member.role === 'leader';
      const successor = context.view.members.find(
        ({ id, role, level }) => role === 'follower' && level === 'ok' && id !== member.id,
      );
      return {
        about: member,
        confidence: measured === undefined ? 'medium' : 'high',
        headline: `etcd on ${member.label} has no time to run: ${shortage.what}.`,
        effect: leads ? 'It leads: every write waits for it.' : 'Its clients wait longer for their answers.',
        support,
        ownConsequences: ['peer-rtt-p99'],
        consequences: leads ? slowLeader : [],
        evidence: [...shortage.evidence, ...support.map(({ text }) => detail(text))],
        against: ofDisk.length > 0 ? 'not its disk alone: the time of an fsync includes this wait' : undefined,
        steps: [
          ...shortage.steps,
          leads &&
            context.view.alarms.length === 0 &&
            successor &&
            context.commands.moveLeader(successor, `writes wait for ${successor.label} instead`),
        ],
      };
    }),
};

/** What was measured of a disk, the network or the load says more than a guess. So does a member that is well on a host that is as busy. */
const hasOtherReason = (context: CauseContext): boolean =>
  findingsOf(context, [...diskChecks, 'peer-rtt-p99', 'write-load', 'unusual-writes']).length > 0 ||
  context.view.members.some(
    (one) => guessedShortage(one) && findingsOf(context, memberConsequences, one.id).length === 0,
  ) ||
  [overload.find(context)].flat().length > 0;
