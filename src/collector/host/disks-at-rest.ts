import { isDue } from '../../model/basics/due.ts';
import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { answered, unstarted } from '../../model/sample/access.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { type ConnectionHere, placeIn } from '../write-log/connection-here.ts';
import { type DataPlace, logOwnerIn } from '../write-log/log-owner.ts';
import { readUptime } from './machine-numbers.ts';
import { createSpaceReader, diskOfPlace } from './member-disk.ts';
import { createSlowValue, type SlowValue } from './slow-value.ts';

const measureEverySeconds = 4;
/** Looking through the files and processes of a host takes a moment, and most members that are down are elsewhere. */
const searchEverySeconds = 300;
/** How long a sample waits for the search. A later result counts for the next one. */
const searchWaitMs = 200;

/** Adds the room on their disks to members whose files are here while no process of theirs is seen. The log in a directory tells whose it is. */
export function createDisksAtRest(
  connection: Pick<ConnectionHere, 'dataDir' | 'walDir' | 'searchHere'>,
  files: HostFiles,
) {
  const places = new Map<string, DataPlace>();
  const looks = new Map<string, SlowValue<HostSample>>();
  let searchedMono: number | undefined;

  const search = async () => {
    const { found = [], others = [] } = (await connection.searchHere?.()) ?? {};
    for (const place of [...others, ...found].flatMap((one) => placeIn(one) ?? [])) {
      const id = (await logOwnerIn(place))?.memberId;
      if (id === undefined) continue;
      places.set(id, place);
      looks.delete(id);
    }
  };

  const watchDisk = (id: string) => {
    const readSpace = createSpaceReader();
    return createSlowValue(measureEverySeconds, async (): Promise<HostSample | undefined> => {
      const disk = (await diskOfPlace(placeIn(connection), id)) ?? (await diskOfPlace(places.get(id), id));
      const upSeconds = disk && readUptime(files);
      return disk === undefined || upSeconds === undefined ? undefined : { upSeconds, ...(await readSpace(disk)) };
    });
  };

  const withDisk = async (member: MemberSample, sample: ClusterSample): Promise<MemberSample> => {
    const { id } = member;
    if (member.host?.diskBytes !== undefined || member.host?.from !== undefined) {
      looks.delete(id);
      return member;
    }
    // A member whose page is read and whose process is not here runs elsewhere, unless it has ended since.
    if (member.metrics !== undefined && !places.has(id) && !looks.get(id)?.get()) return member;
    const look = getOrCreate(looks, id, () => watchDisk(id));
    await look.refresh(sample);
    const host = look.get();
    return host === undefined ? member : { ...member, host: { ...host, ...member.host } };
  };

  const withDisks = (sample: ClusterSample) => Promise.all(sample.members.map((member) => withDisk(member, sample)));

  return {
    /** Where the process of a member has had its files. */
    remember: (id: string, place: DataPlace): void => void places.set(id, place),
    add: async (sample: ClusterSample): Promise<ClusterSample> => {
      const { mono, intervalSeconds } = sample;
      for (const known of [places, looks])
        for (const id of known.keys()) if (!sample.members.some((member) => member.id === id)) known.delete(id);
      const members = await withDisks(sample);
      const isMissing = (member: MemberSample) => !answered(member) && !unstarted(member) && member.host === undefined;
      if (!members.some(isMissing) || !isDue(mono, searchedMono, searchEverySeconds, intervalSeconds))
        return { ...sample, members };
      searchedMono = mono;
      // If this fails, the disk usage is unknown.
      await endsWithin(
        search().catch(() => {}),
        searchWaitMs,
      );
      return { ...sample, members: await withDisks(sample) };
    },
  };
}
