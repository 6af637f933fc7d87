import { isDue } from '../../model/basics/clock.ts';
import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { startedAt } from '../../model/history/process-start.ts';
import { answered, metricsNotAsked, unstarted } from '../../model/sample/access.ts';
import type { HostNumbers, HostSample } from '../../model/sample/host-sample.ts';
import { isLate } from '../../model/sample/lateness.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { StartFiles } from '../../model/sample/start-files.ts';
import { endsWithin } from '../../system/deadline.ts';
import { listHangs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../text/shorten.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { type ConnectionHere, placeIn } from '../write-log/connection-here.ts';
import { type DataPlace, logOwnerIn } from '../write-log/log-owner.ts';
import { openKernelFiles, ticksPerSecond } from './kernel-files.ts';
import { machineNumbers, networkDevicesOf, readUptime } from './machine-numbers.ts';
import { createSpaceReader, deviceNumbers, diskOfPlace, diskOfProcess, type MemberDisk } from './member-disk.ts';
import { etcdProcesses, listensHere, type RunsHere, runsHere } from './member-process.ts';
import {
  findProcessFiles,
  type ProcessFiles,
  type ProcessStat,
  processNumbers,
  processStat,
} from './process-numbers.ts';
import { watchStartFiles } from './start-files.ts';

/** Cached state for one run of a member, identified by its start time. */
type MemberRun = {
  /** Undefined until the member's metrics page has been read. */
  readonly startedAt: number | undefined;
  here: RunsHere | undefined;
  disk?: MemberDisk | undefined;
  space?: SlowValue<HostNumbers>;
  listed?: { readonly mono: number; readonly threads: number | undefined; readonly files: ProcessFiles };
  readStartFiles?: () => Promise<StartFiles | undefined>;
  inspected?: { readonly mono: number; readonly files: StartFiles | undefined };
};

const measureEverySeconds = 10;
const listEverySeconds = 30;
const inspectEverySeconds = 60;

/** Adds host metrics to local members. Whether a member is local is detected once per run. */
export function createLocalHosts(connection: Pick<ConnectionHere, 'hostRoot' | 'dataDir' | 'walDir' | 'searchHere'>) {
  const host = openKernelFiles(connection.hostRoot);
  const runs = new Map<string, MemberRun>();
  const disks = createDisksAtRest(connection, host);
  let devices: readonly string[] | undefined;
  let lastMachine: HostSample | undefined;

  const detectNewRuns = async ({ members }: ClusterSample) => {
    for (const id of runs.keys()) if (!members.some((member) => member.id === id)) runs.delete(id);
    let processes: readonly ProcessStat[] | undefined;
    const lookups = members.map(async (member) => {
      const page = member.metrics?.relay === undefined ? member.metrics : undefined;
      const startTime = page && startedAt(page.set);
      if (!runs.has(member.id) && member.metrics === undefined && isLate(member)) {
        processes ??= etcdProcesses(host);
        runs.set(member.id, { startedAt: undefined, here: await listensHere(host, processes, member) });
      }
      if (page === undefined || startTime === undefined || runs.get(member.id)?.startedAt === startTime) return;
      processes ??= etcdProcesses(host);
      runs.set(member.id, { startedAt: startTime, here: await runsHere(host, processes, member, page) });
    });
    await Promise.all(lookups);
  };

  const watchSpace = (run: MemberRun, id: string) => {
    const readSpace = createSpaceReader();
    return createSlowValue(measureEverySeconds, async () => {
      const pid = run.here?.process?.pid;
      run.disk ??=
        (pid === undefined ? undefined : diskOfProcess(host, pid)) ?? (await diskOfPlace(placeIn(connection), id));
      if (run.disk?.place !== undefined) disks.remember(id, run.disk.place);
      return run.disk && readSpace(run.disk);
    });
  };

  const measureSpace = (sample: ClusterSample) =>
    Promise.all(
      [...runs].map(([id, run]) => {
        if (run.here === undefined) return undefined;
        run.space ??= watchSpace(run, id);
        return run.space.refresh(sample);
      }),
    );

  const inspectStartFiles = async ({ mono, intervalSeconds }: ClusterSample) => {
    for (const run of runs.values()) {
      const process = run.here?.process;
      if (process === undefined || !isDue(mono, run.inspected?.mono, inspectEverySeconds, intervalSeconds)) continue;
      run.readStartFiles ??= watchStartFiles(host, process);
      run.inspected = { mono, files: await run.readStartFiles() };
    }
  };

  const listFiles = (run: MemberRun, { pid, threads }: ProcessStat, member: MemberSample, sample: ClusterSample) => {
    const { mono, intervalSeconds } = sample;
    // A CPU limit that was just set could explain a slow response.
    const isStale = isLate(member) || isDue(mono, run.listed?.mono, listEverySeconds, intervalSeconds);
    if (run.listed === undefined || run.listed.threads !== threads || isStale)
      run.listed = { mono, threads, files: findProcessFiles(host, pid) };
    return run.listed.files;
  };

  const readHostSample = (member: MemberSample, sample: ClusterSample, machine: HostSample): HostSample | undefined => {
    const { id } = member;
    const run = runs.get(id);
    if (run?.here === undefined) return undefined;
    const detected = run.here.process;
    const current = detected && processStat(host.polled, detected.pid);
    if (current?.startTicks !== detected?.startTicks) {
      run.here = undefined;
      return undefined;
    }
    const etcdStats = current && {
      etcdStartSeconds: current.startTicks / ticksPerSecond,
      ...(run.inspected?.files && { startFiles: run.inspected.files }),
      ...processNumbers(host.polled, current, {
        ...listFiles(run, current, member, sample),
        swapUsedBytes: machine.swapUsedBytes,
      }),
    };
    return { ...machine, ...etcdStats, ...run.space?.get(), ...(run.disk && deviceNumbers(host.polled, run.disk)) };
  };

  const addRunningHosts = async (sample: ClusterSample): Promise<ClusterSample> => {
    await detectNewRuns(sample);
    if (![...runs.values()].some(({ here }) => here)) return sample;
    // A quick check reads no metrics, and skips this too.
    if (!sample.members.every(metricsNotAsked)) await inspectStartFiles(sample);
    await measureSpace(sample);
    devices ??= networkDevicesOf(host);
    const machine = machineNumbers(host.polled, devices, lastMachine);
    lastMachine = machine;
    if (machine === undefined) return sample;
    const members = sample.members.map((member) => {
      const hostSample = readHostSample(member, sample, machine);
      return hostSample === undefined ? member : { ...member, host: hostSample };
    });
    return { ...sample, members };
  };

  return async (sample: ClusterSample): Promise<ClusterSample> =>
    addHungFileSystems(await disks.add(await addRunningHosts(sample)));
}

function addHungFileSystems(sample: ClusterSample): ClusterSample {
  const hungFileSystems = listHangs().map(({ mountPoint, type, path, seconds }) => ({
    mountPoint: shorten(mountPoint),
    type: shorten(type),
    path: shorten(path),
    seconds,
  }));
  return hungFileSystems.length === 0 ? sample : { ...sample, hungFileSystems };
}

const measureOfflineEverySeconds = 4;
/** Searching the host's files and processes is slow, and most members that are down are remote. */
const searchEverySeconds = 300;
/** How long a sample waits for the search. A later result goes into the next sample. */
const searchWaitMs = 200;

/** Adds disk usage to members that have local files but no visible process. The WAL identifies the member. */
export function createDisksAtRest(
  connection: Pick<ConnectionHere, 'dataDir' | 'walDir' | 'searchHere'>,
  files: HostFiles,
) {
  const locations = new Map<string, DataPlace>();
  const usageById = new Map<string, SlowValue<HostSample>>();
  let searchedMono: number | undefined;

  const search = async () => {
    const { found = [], others = [] } = (await connection.searchHere?.()) ?? {};
    for (const location of [...others, ...found].flatMap((candidate) => placeIn(candidate) ?? [])) {
      const id = (await logOwnerIn(location))?.memberId;
      if (id === undefined) continue;
      locations.set(id, location);
      usageById.delete(id);
    }
  };

  const watchDisk = (id: string) => {
    const readSpace = createSpaceReader();
    return createSlowValue(measureOfflineEverySeconds, async (): Promise<HostSample | undefined> => {
      const disk = (await diskOfPlace(placeIn(connection), id)) ?? (await diskOfPlace(locations.get(id), id));
      const upSeconds = disk && readUptime(files);
      return disk === undefined || upSeconds === undefined ? undefined : { upSeconds, ...(await readSpace(disk)) };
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
    const usage = getOrCreate(usageById, id, () => watchDisk(id));
    await usage.refresh(sample);
    const host = usage.get();
    return host === undefined ? member : { ...member, host: { ...host, ...member.host } };
  };

  const addDisks = (sample: ClusterSample) => Promise.all(sample.members.map((member) => addDisk(member, sample)));

  return {
    /** Records where a running member keeps its files, for use after it exits. */
    remember: (id: string, location: DataPlace): void => void locations.set(id, location),
    add: async (sample: ClusterSample): Promise<ClusterSample> => {
      const { mono, intervalSeconds } = sample;
      for (const byId of [locations, usageById])
        for (const id of byId.keys()) if (!sample.members.some((member) => member.id === id)) byId.delete(id);
      const members = await addDisks(sample);
      const isMissing = (member: MemberSample) => !answered(member) && !unstarted(member) && member.host === undefined;
      if (!members.some(isMissing) || !isDue(mono, searchedMono, searchEverySeconds, intervalSeconds))
        return { ...sample, members };
      searchedMono = mono;
      // If this fails, the disk usage is unknown.
      await endsWithin(
        search().catch(() => {}),
        searchWaitMs,
      );
      return { ...sample, members: await addDisks(sample) };
    },
  };
}

/** How long a sample waits for a read. The first can be the only sample; a slow result goes into the next. */
const waitMs = { first: 2500, later: 200 };

export type SlowValue<T> = ReturnType<typeof createSlowValue<T>>;

/** Caches a periodic disk read, so that a slow disk cannot delay samples. A failed read makes the value unknown. */
export function createSlowValue<T>(everySeconds: number, read: () => Promise<T | undefined>) {
  let value: T | undefined;
  let readMono: number | undefined;
  let isReading = false;

  const readNow = async () => {
    isReading = true;
    value = await read().catch(() => undefined);
    isReading = false;
  };

  return {
    get: () => value,
    /** Returns undefined if no read is due. */
    refresh: ({ mono, intervalSeconds }: ClusterSample): Promise<unknown> | undefined => {
      if (isReading || !isDue(mono, readMono, everySeconds, intervalSeconds)) return undefined;
      const ms = readMono === undefined ? waitMs.first : waitMs.later;
      readMono = mono;
      return endsWithin(readNow(), ms);
    },
  };
}
