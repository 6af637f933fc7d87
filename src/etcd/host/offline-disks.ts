import { hasResponded, isUnstarted } from '../../model/sample/access.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { NextStartSample } from '../../model/sample/next-start.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { isDue } from '../../util/time.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { type LocalConnection, toDataLocation } from '../wal/local-connection.ts';
import { type DataLocation, findWalOwner } from '../wal/wal-files.ts';
import { type CachedRead, createCachedRead } from './cached-read.ts';
import { readUptime } from './host-stats.ts';
import { createSpaceReader, findDiskByPath } from './member-disk.ts';
import { getDataDir, watchNextStart } from './watch-settings.ts';

const measureOfflineEverySeconds = 4;

/** Searching the host's files and processes is slow, and most members that are down are remote. */
const searchEverySeconds = 300;

/** How long a sample waits for the search. A later result goes into the next sample. */
const searchWaitMs = 200;

/** Adds disk usage to members that have local files but no visible process. The WAL identifies the member. */
export function createOfflineDisks(
  connection: Pick<LocalConnection, 'dataDir' | 'walDir' | 'searchLocal' | 'hostRoot'>,
  files: HostFiles,
) {
  const locations = new Map<string, DataLocation>();
  const usageById = new Map<string, CachedRead<HostSample>>();
  let searchedMono: number | undefined;

  const search = async () => {
    const { found = [], others = [] } = (await connection.searchLocal?.()) ?? {};
    for (const location of [...others, ...found].flatMap((candidate) => toDataLocation(candidate) ?? [])) {
      const id = (await findWalOwner(location))?.memberId;
      if (id === undefined) continue;
      locations.set(id, location);
      usageById.delete(id);
    }
  };

  const watchDisk = (id: string) => {
    const readSpace = createSpaceReader();
    let settings: CachedRead<NextStartSample> | undefined;
    return createCachedRead(measureOfflineEverySeconds, async (sample): Promise<HostSample | undefined> => {
      const disk =
        (await findDiskByPath(toDataLocation(connection), id)) ?? (await findDiskByPath(locations.get(id), id));
      const upSeconds = disk && readUptime(files);
      if (disk === undefined || upSeconds === undefined) return undefined;
      settings ??= watchNextStart(connection.hostRoot, id, () => ({ dataDir: getDataDir(disk) }));
      const [space] = await Promise.all([readSpace(disk), settings.refresh(sample)]);
      const nextStart = settings.get();
      return { upSeconds, ...space, ...(nextStart && { nextStart }) };
    });
  };

  const addDisk = async (member: MemberSample, sample: ClusterSample): Promise<MemberSample> => {
    const { id } = member;
    if (member.host?.diskBytes !== undefined || member.host?.from !== undefined) {
      usageById.delete(id);
      return member;
    }
    // A member that serves metrics without a local process is remote, unless it has just exited.
    if (member.metrics !== undefined && !locations.has(id) && !usageById.get(id)?.get()) return member;
    const usage = usageById.getOrInsertComputed(id, () => watchDisk(id));
    await usage.refresh(sample);
    const host = usage.get();
    return host === undefined ? member : { ...member, host: { ...host, ...member.host } };
  };

  const addDisks = (sample: ClusterSample) => Promise.all(sample.members.map((member) => addDisk(member, sample)));

  return {
    /** Records where a running member keeps its files, for use after it exits. */
    remember: (id: string, location: DataLocation): void => void locations.set(id, location),
    add: async (sample: ClusterSample): Promise<ClusterSample> => {
      const { mono, intervalSeconds } = sample;
      for (const byId of [locations, usageById]) dropUnlistedIds(byId, sample.members);
      const members = await addDisks(sample);
      const isMissing = (member: MemberSample) =>
        !hasResponded(member) && !isUnstarted(member) && member.host === undefined;
      if (!members.some(isMissing) || !isDue(mono, searchedMono, searchEverySeconds, intervalSeconds))
        return { ...sample, members };
      searchedMono = mono;
      // If this fails, the disk usage is unknown.
      const searching = search().catch(() => {});
      await waitAtMost(searching, searchWaitMs);
      return { ...sample, members: await addDisks(sample) };
    },
  };
}
