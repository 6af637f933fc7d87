import { isOnThisHost } from '../../model/sample/access.ts';
import type { DiskHog } from '../../model/sample/auto-diagnostics.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import type { FindServers } from './local-servers.ts';
import type { Watcher } from './watcher.ts';

/** A run scans all processes twice. The pause doubles while it finds nobody, as on a disk that is always slow. */
const pauseMs = { first: 10_000, max: 60_000 };
const resultMs = 15_000;
/** The share of slow fsyncs is measured over one to two of these periods. */
const periodMs = 30_000;

type FsyncCounts = { readonly mono: number; readonly all: number; readonly slow: number };
type FsyncHistory = { readonly start: FsyncCounts; readonly middle: FsyncCounts; readonly last: FsyncCounts };

/** Looks for the process that saturates the disk of a local member, while that member's fsyncs are slow. */
export function watchDiskHog(findServers: FindServers): Watcher {
  const histories = new Map<string, FsyncHistory>();
  let slowIds: readonly string[] = [];
  let hog: DiskHog | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let delayMs = pauseMs.first;

  /** Returns whether the member just had a slow fsync, and more than 1% of its recent ones were slow. */
  const trackFsyncs = (member: MemberSample): boolean => {
    const last = countFsyncs(member);
    if (last === undefined) return false;
    const known = histories.get(member.id);
    const before = known && known.last.all <= last.all ? known : { start: last, middle: last, last };
    const isNewPeriod = last.mono - before.middle.mono >= periodMs;
    const [start, middle] = isNewPeriod ? [before.middle, last] : [before.start, before.middle];
    histories.set(member.id, { start, middle, last });
    return last.slow > before.last.slow && last.slow - start.slow > 0.01 * (last.all - start.all);
  };

  return {
    observe({ members, mono }) {
      dropUnlistedIds(histories, members);
      slowIds = members.filter((member) => isOnThisHost(member) && trackFsyncs(member)).map(({ id }) => id);
      return slowIds.length > 0 && mono >= lastRunMono + delayMs;
    },
    async run(sample, signal) {
      const ids = slowIds;
      const isNewIncident = sample.mono - lastRunMono > 2 * pauseMs.max;
      delayMs = isNewIncident ? pauseMs.first : Math.min(2 * delayMs, pauseMs.max);
      lastRunMono = sample.mono;
      const [servers, { findDiskHog }] = await Promise.all([
        findServers(sample),
        import('../../etcd/host/find-disk-hog.ts'),
      ]);
      const { memberId, location } = servers.find((server) => ids.some((id) => id === server.memberId)) ?? {};
      const found = location && (await findDiskHog(location, signal));
      hog = found && memberId !== undefined ? { memberId, ...found } : undefined;
      if (hog !== undefined) delayMs = pauseMs.first;
    },
    report({ mono, intervalSeconds }) {
      if (mono - lastRunMono > resultMs + intervalSeconds * 1000) hog = undefined;
      return hog && { diskHog: hog };
    },
  };
}

function countFsyncs({ metrics }: MemberSample): FsyncCounts | undefined {
  if (metrics === undefined) return undefined;
  const all = sumSeries(metrics.set, 'etcd_disk_wal_fsync_duration_seconds_count');
  const fast = sumSeries(metrics.set, 'etcd_disk_wal_fsync_duration_seconds_bucket', fastBucket);
  return all === undefined || fast === undefined ? undefined : { mono: metrics.mono, all, slow: all - fast };
}

/** The first bucket above etcd's requirement of 10 ms. */
const fastBucket = { le: '0.016' };
