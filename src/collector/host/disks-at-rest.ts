import { isDue } from '../../model/basics/due.ts';
import { answered, unstarted } from '../../model/sample/access.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { type ConnectionHere, placeIn } from '../write-log/connection-here.ts';
import { type DataPlace, logOwnerIn } from '../write-log/log-owner.ts';
import { machineNumbers } from './machine-numbers.ts';
import { diskOfPlace, spaceNumbers } from './member-disk.ts';

const measureEverySeconds = 4;
/** Looking through the files and processes of a host takes a moment, and most members that are down are elsewhere. */
const searchEverySeconds = 300;
/** How long a sample waits for the search. A later result counts for the next one. */
const searchWaitMs = 200;

type Look = { readonly mono: number; readonly host: HostSample | undefined };

/** Adds the room on their disks to members whose files are here while no process of theirs is seen. The log in a directory tells whose it is. */
export function createDisksAtRest(
  connection: Pick<ConnectionHere, 'dataDir' | 'walDir' | 'searchHere'>,
  files: HostFiles,
) {
  const places = new Map<string, DataPlace>();
  const looks = new Map<string, Look>();
  let searchedMono: number | undefined;

  const search = async () => {
    const { found = [], others = [] } = (await connection.searchHere?.()) ?? {};
    for (const place of [...others, ...found].flatMap((one) => placeIn(one) ?? [])) {
      const id = logOwnerIn(place)?.memberId;
      if (id === undefined) continue;
      places.set(id, place);
      looks.delete(id);
    }
  };

  const measure = (id: string): HostSample | undefined => {
    const disk = diskOfPlace(placeIn(connection), id) ?? diskOfPlace(places.get(id), id);
    const upSeconds = disk && machineNumbers(files, [])?.upSeconds;
    return disk === undefined || upSeconds === undefined ? undefined : { upSeconds, ...spaceNumbers(disk) };
  };

  const withDisk = (member: MemberSample, { mono, intervalSeconds }: ClusterSample): MemberSample => {
    if (member.host?.diskBytes !== undefined || member.host?.from !== undefined) {
      looks.delete(member.id);
      return member;
    }
    // A member whose page is read and whose process is not here runs elsewhere, unless it has ended since.
    if (member.metrics !== undefined && !places.has(member.id) && !looks.get(member.id)?.host) return member;
    if (isDue(mono, looks.get(member.id)?.mono, measureEverySeconds, intervalSeconds))
      looks.set(member.id, { mono, host: measure(member.id) });
    const host = looks.get(member.id)?.host;
    return host === undefined ? member : { ...member, host: { ...host, ...member.host } };
  };

  return {
    /** Where the process of a member has had its files. */
    remember: (id: string, place: DataPlace): void => void places.set(id, place),
    add: async (sample: ClusterSample): Promise<ClusterSample> => {
      const { mono, intervalSeconds } = sample;
      for (const known of [places, looks])
        for (const id of known.keys()) if (!sample.members.some((member) => member.id === id)) known.delete(id);
      const isMissing = (member: MemberSample) =>
        !answered(member) && !unstarted(member) && withDisk(member, sample).host === undefined;
      if (sample.members.some(isMissing) && isDue(mono, searchedMono, searchEverySeconds, intervalSeconds)) {
        searchedMono = mono;
        // Where it fails, the disk is not known.
        await endsWithin(
          search().catch(() => {}),
          searchWaitMs,
        );
      }
      return { ...sample, members: sample.members.map((member) => withDisk(member, sample)) };
    },
  };
}
