import { startedAt } from '../../model/history/process-start.ts';
import type { LoggedStall } from '../../model/sample/auto-diagnostics.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { total } from '../../model/sample/series-index.ts';
import type { FindServers } from './local-servers.ts';
import type { Watcher } from './watcher.ts';

const maxStalls = 20;

/** Dates the disk stalls that a local member had before etcdoc first read its metrics. */
export function watchStalls(findServers: FindServers): Watcher {
  const seen = new Set<string>();
  const pending: MemberSample[] = [];
  let stalls: readonly LoggedStall[] = [];
  return {
    observe({ members }) {
      for (const member of members) {
        if (member.metrics === undefined || seen.has(member.id)) continue;
        seen.add(member.id);
        if (hasStalled(member)) pending.push(member);
      }
      return pending.length > 0;
    },
    async run(sample, signal) {
      const members = pending.splice(0);
      const servers = await findServers(sample);
      for (const member of members) {
        const server = servers.find(({ memberId }) => memberId === member.id);
        const since = readStartTime(member);
        if (server === undefined || since === undefined) continue;
        const { readStalls } = await import('./read-log-tail.ts');
        const found = (await readStalls(server, since, signal)).map((stall) => ({ memberId: member.id, ...stall }));
        stalls = [...stalls, ...found].toSorted((a, b) => a.at - b.at).slice(-maxStalls);
      }
    },
    report({ members }) {
      // A restart resets the histogram that these lines belong to.
      stalls = stalls.filter(
        ({ memberId, at }) => at >= (readStartTime(members.find(({ id }) => id === memberId)) ?? 0),
      );
      return stalls.length === 0 ? undefined : { diskStalls: stalls };
    },
  };
}

const readStartTime = (member: MemberSample | undefined) => member?.metrics && startedAt(member.metrics.set);

function hasStalled({ metrics }: MemberSample): boolean {
  const countUpTo = (le: string) =>
    metrics && total(metrics.set, 'etcd_disk_wal_fsync_duration_seconds_bucket', { le });
  return (countUpTo('+Inf') ?? 0) > (countUpTo('1.024') ?? Number.POSITIVE_INFINITY);
}
