import { shiftClock } from '../inject/clock-shift.ts';
import { createCpuLimit } from '../inject/cpu-limit.ts';
import { slowDownDisk } from '../inject/slow-disk.ts';
import { type Fault, type Faults, matchAtRisk } from './fault.ts';

export const hostFaults = {
  'slow-disk-follower': {
    description: 'the disk of a follower takes 80 ms more for each fdatasync',
    aliases: ['slow-disk'],
    inject: delayFsync(80),
    headline: ({ name }) => new RegExp(`^(DEGRADED|UNHEALTHY) .*\\b${name}\\b.* disk`),
    expected: { cause: 'slow-disk' },
    recording: { name: 'slow-disk', seconds: { before: 10, during: 25 } },
    isInDemo: true,
  },
  'slow-disk-leader': {
    description: 'the disk of the leader takes 150 ms more for each fdatasync',
    target: 'leader',
    inject: delayFsync(150),
    expected: { cause: 'slow-disk' },
  },
  'hung-disk': {
    description: 'fdatasync never returns on a follower',
    load: { putsPerSecond: 2, valueBytes: 4096 },
    inject: delayFsync(600_000),
    headline: matchAtRisk,
    expected: { cause: 'entries-not-stored', precededBy: ['not-serving'] },
  },
  'cpu-limit': {
    description: 'all members share a CPU limit of 3% of one core',
    reports: ['sapcc/kubernikus#442'],
    load: { putsPerSecond: 10 },
    inject: async ({ members }) => {
      const limit = createCpuLimit(0.03);
      if (limit === undefined) throw new Error('cannot create a cgroup (needs root)');
      for (const member of members) limit.applyTo(member);
      return { recover: () => limit.lift(), close: () => limit.remove() };
    },
    headline: () => /(DEGRADED|UNHEALTHY|AT RISK|NO ANSWER) +All 3 members are starved of CPU/,
    // etcd smooths peer RTT, and heartbeat failures are counted over a minute.
    expected: { cause: 'busy-host', settleSeconds: 65 },
  },
  'clock-drift': {
    description: 'the clock of a follower is off by 90 seconds',
    isPreexisting: true,
    inject: async (_, member) => {
      const page = await shiftClock(member.clientUrl, 90);
      return { metricsUrls: [page.url], recover: () => page.setSeconds(0), close: page.close };
    },
    expected: { cause: 'clock-drift' },
  },
} satisfies Faults;

function delayFsync(milliseconds: number): Fault['inject'] {
  return async (_, member) => ({ recover: await slowDownDisk(member, milliseconds) });
}
