import { getStartTime } from '../../model/history/episodes/process-start.ts';
import { hasResponded, hasSlowResponse, isScrapeSkipped, isUnstarted } from '../../model/sample/access.ts';
import type { HostSample, HostStats, StartFiles } from '../../model/sample/host-sample.ts';
import type { NextStartSample } from '../../model/sample/next-start.ts';
import type { ClusterSample, MemberSample, StartFlags } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { listHangs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../text/shorten.ts';
import { dropUnlistedIds, getOrCreate } from '../../util/collections.ts';
import { isDue } from '../../util/time.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import type { NextStartQuery } from '../discovery/next-start.ts';
import { hasNoAddress } from '../discovery/visibility.ts';
import { type LocalConnection, toDataLocation } from '../wal/local-connection.ts';
import { type DataLocation, findWalOwner } from '../wal/wal-files.ts';
import { type CachedRead, createCachedRead } from './cached-read.ts';
import { addConfiguredMember } from './configured-member.ts';
import { listNetworkDevices, readHostStats, readUptime } from './host-stats.ts';
import type { SettingsInspector } from './inspect-settings.ts';
import { openKernelFiles, ticksPerSecond } from './kernel-files.ts';
import {
  createSpaceReader,
  findDiskByPath,
  findDiskByProcess,
  type MemberDisk,
  readDeviceStats,
} from './member-disk.ts';
import { type LocalProcessMatch, listEtcdProcessStats, matchByListener, matchByStartTime } from './member-process.ts';
import {
  findProcessFiles,
  type ProcessFiles,
  type ProcessStat,
  readProcessStat,
  readProcessState,
  readStallStats,
} from './process-stats.ts';
import { watchStartFiles } from './start-files.ts';
import { toStartFlags } from './start-flags.ts';

/** Cached state for one run of a member, identified by its start time. */
type MemberRun = {
  /** Undefined until the member's metrics page has been read. */
  readonly startedAt: number | undefined;
  local: LocalProcessMatch | undefined;
  /** Read once, because the command line of a process does not change. */
  commandLine?: { readonly flags: StartFlags | undefined };
  disk?: MemberDisk | undefined;
  space?: CachedRead<HostStats>;
  processFiles?: { readonly mono: number; readonly threads: number | undefined; readonly files: ProcessFiles };
  nextStart?: CachedRead<NextStartSample>;
  startFiles?: CachedRead<StartFiles>;
};

const measureEverySeconds = 10;
const listEverySeconds = 30;
const inspectEverySeconds = 60;

/** Gets each sample, and a function that identifies the process of a local member. */
export type NodeWatcher = (sample: ClusterSample, findProcess: (id: string) => NextStartQuery) => ClusterSample;

/** Adds host metrics to local members. Whether a member is local is detected once per run. */
export function createLocalHosts(connection: Partial<LocalConnection>, addNode?: NodeWatcher) {
  if (hasNoAddress(connection)) return async (sample: ClusterSample): Promise<ClusterSample> => sample;
  const host = openKernelFiles(connection.hostRoot);
  const runs = new Map<string, MemberRun>();
  /** The last process of each member that has not been seen running since. */
  const exitedPids = new Map<string, number>();
  const offlineDisks = createOfflineDisks(connection, host);
  let devices: readonly string[] | undefined;
  let lastMachine: HostSample | undefined;

  const detectNewRuns = async ({ members }: ClusterSample) => {
    dropUnlistedIds(runs, members);
    let processes: readonly ProcessStat[] | undefined;
    // A status-only poll has no start times. Without a data directory, only the port identifies the local member.
    const needsListener = connection.dataDir === undefined && members.every(isScrapeSkipped);
    const lookups = members.map(async (member) => {
      const page = member.metrics?.relay === undefined ? member.metrics : undefined;
      const startTime = page && getStartTime(page.set);
      if (!runs.has(member.id) && member.metrics === undefined && (needsListener || hasSlowResponse(member))) {
        processes ??= listEtcdProcessStats(host);
        runs.set(member.id, { startedAt: undefined, local: await matchByListener(host, processes, member) });
      }
      if (page === undefined || startTime === undefined || runs.get(member.id)?.startedAt === startTime) return;
      processes ??= listEtcdProcessStats(host);
      runs.set(member.id, { startedAt: startTime, local: await matchByStartTime(host, processes, member, page) });
    });
    await Promise.all(lookups);
  };

  const watchSpace = (run: MemberRun, id: string) => {
    const readSpace = createSpaceReader();
    return createCachedRead(measureEverySeconds, async () => {
      const pid = run.local?.process?.pid;
      run.disk ??=
        (pid === undefined ? undefined : findDiskByProcess(host, pid)) ??
        (await findDiskByPath(toDataLocation(connection), id));
      if (run.disk?.location !== undefined) offlineDisks.remember(id, run.disk.location);
      return run.disk && readSpace(run.disk);
    });
  };

  const measureSpace = (sample: ClusterSample) =>
    Promise.all(
      [...runs].map(([id, run]) => {
        if (run.local === undefined) return undefined;
        run.space ??= watchSpace(run, id);
        return run.space.refresh(sample);
      }),
    );

  const inspectStartFiles = async (sample: ClusterSample) => {
    for (const run of runs.values()) {
      const process = run.local?.process;
      if (process === undefined) continue;
      run.startFiles ??= createCachedRead(inspectEverySeconds, watchStartFiles(host, process));
    }
    await Promise.all([...runs.values()].map(({ startFiles }) => startFiles?.refresh(sample)));
  };

  const inspectSettings = async (sample: ClusterSample) => {
    for (const [id, run] of runs) {
      if (run.local === undefined) continue;
      run.nextStart ??= watchNextStart(connection.hostRoot, id, () => toQuery(run));
    }
    // Members that are inspected together share their reads.
    await Promise.all([...runs.values()].map(({ nextStart }) => nextStart?.refresh(sample)));
  };

  const listFiles = (run: MemberRun, { pid, threads }: ProcessStat, member: MemberSample, sample: ClusterSample) => {
    const { mono, intervalSeconds } = sample;
    // A CPU limit that was just set could explain a slow response.
    const isStale = hasSlowResponse(member) || isDue(mono, run.processFiles?.mono, listEverySeconds, intervalSeconds);
    if (run.processFiles === undefined || run.processFiles.threads !== threads || isStale)
      run.processFiles = { mono, threads, files: findProcessFiles(host, pid) };
    return run.processFiles.files;
  };

  const readHostSample = (member: MemberSample, sample: ClusterSample, machine: HostSample): HostSample | undefined => {
    const { id } = member;
    const run = runs.get(id);
    if (run?.local === undefined) return undefined;
    const detected = run.local.process;
    const current = detected && readProcessStat(host.polled, detected.pid);
    if (current?.startTicks !== detected?.startTicks) {
      // The next process has to be detected even if it never serves metrics.
      runs.delete(id);
      if (detected) exitedPids.set(id, detected.pid);
      return undefined;
    }
    const startFiles = run.startFiles?.get();
    const etcdStats = current && {
      etcdStartSeconds: current.startTicks / ticksPerSecond,
      ...(member.statusError && !hasResponded(member) && { etcdProcess: readProcessState(host, current.pid) }),
      ...(startFiles && { startFiles }),
      // These are counters, which a single status-only poll cannot use.
      ...(!sample.members.every(isScrapeSkipped) &&
        readStallStats(host.polled, current, {
          ...listFiles(run, current, member, sample),
          swapUsedBytes: machine.swapUsedBytes,
        })),
    };
    const nextStart = run.nextStart?.get();
    const deviceStats = run.disk && readDeviceStats(host.polled, run.disk);
    return { ...machine, ...etcdStats, ...run.space?.get(), ...deviceStats, ...(nextStart && { nextStart }) };
  };

  /** `/debug/vars` is not read from a member whose metrics come from another port, which is usual for the local one. */
  const addFlags = (member: MemberSample): MemberSample => {
    const run = runs.get(member.id);
    const pid = run?.local?.process?.pid;
    if (run === undefined || pid === undefined || member.flags !== undefined) return member;
    run.commandLine ??= { flags: toStartFlags(host.text(`/proc/${pid}/cmdline`)?.split('\0').slice(0, -1) ?? []) };
    return run.commandLine.flags === undefined ? member : { ...member, flags: run.commandLine.flags };
  };

  const addRunningHosts = async (sample: ClusterSample): Promise<ClusterSample> => {
    await detectNewRuns(sample);
    if (![...runs.values()].some(({ local }) => local)) return sample;
    // Status-only polls read no metrics, and skip this too.
    if (!sample.members.every(isScrapeSkipped)) await inspectStartFiles(sample);
    await measureSpace(sample);
    await inspectSettings(sample);
    devices ??= listNetworkDevices(host);
    const machine = readHostStats(host.polled, devices, lastMachine);
    lastMachine = machine;
    if (machine === undefined) return sample;
    const members = sample.members.map((member) => {
      const hostSample = readHostSample(member, sample, machine);
      return hostSample === undefined ? member : { ...addFlags(member), host: hostSample };
    });
    return { ...sample, members };
  };

  const addExits = (sample: ClusterSample): ClusterSample => {
    if (exitedPids.size === 0) return sample;
    dropUnlistedIds(exitedPids, sample.members);
    const members = sample.members.map((member): MemberSample => {
      if (member.status !== undefined || runs.get(member.id)?.local?.process) exitedPids.delete(member.id);
      const pid = exitedPids.get(member.id);
      if (pid === undefined || member.host === undefined) return member;
      return { ...member, host: { ...member.host, etcdProcess: { pid, state: 'exited' } } };
    });
    return { ...sample, members };
  };

  return async (sample: ClusterSample): Promise<ClusterSample> => {
    const withHosts = addExits(await offlineDisks.add(await addRunningHosts(sample)));
    const named = addConfiguredMember(await addHungFileSystems(withHosts), connection);
    return addNode?.(named, (id) => toQuery(runs.get(id))) ?? named;
  };
}

function watchNextStart(hostRoot: string | undefined, id: string, getQuery: () => NextStartQuery) {
  let inspect: SettingsInspector | undefined;
  // Files that differ from the process are about to be corrected or applied.
  const getPeriod = (last: NextStartSample | undefined) =>
    last?.drift?.differences.length ? measureEverySeconds : inspectEverySeconds;
  return createCachedRead(getPeriod, async ({ members }) => {
    inspect ??= (await import('./inspect-settings.ts')).createSettingsInspector(hostRoot);
    return inspect(
      getQuery(),
      members.find((member) => member.id === id),
    );
  });
}

const toQuery = (run: MemberRun | undefined): NextStartQuery => ({
  pid: run?.local?.process?.pid,
  dataDir: getDataDir(run?.disk),
});

const getDataDir = (disk: MemberDisk | undefined): string | undefined =>
  disk?.databaseDirectory?.replace(/(\/member)?\/snap$/, '');

async function addHungFileSystems(sample: ClusterSample): Promise<ClusterSample> {
  const hungFileSystems = (await listHangs()).map(({ mountPoint, type, path, seconds }) => ({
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
function createOfflineDisks(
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
    const usage = getOrCreate(usageById, id, () => watchDisk(id));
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
