import { hasResponded, hasSlowResponse, isScrapeSkipped } from '../../model/sample/access.ts';
import type { HostSample, HostStats, StartFiles } from '../../model/sample/host-sample.ts';
import type { NextStartSample } from '../../model/sample/next-start.ts';
import type { ClusterSample, MemberSample, StartFlags } from '../../model/sample/sample.ts';
import { listHangs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../util/shorten.ts';
import { isDue } from '../../util/time.ts';
import { openHost } from '../discovery/host-files.ts';
import { hasNoAddress } from '../discovery/visibility.ts';
import { type LocalConnection, toDataLocation } from '../wal/local-connection.ts';
import { type CachedRead, createCachedRead } from './cached-read.ts';
import { addConfiguredMember } from './configured-member.ts';
import { listNetworkDevices, readHostStats } from './host-stats.ts';
import { openKernelFiles, ticksPerSecond } from './kernel-files.ts';
import { createRunFinder, type LocalRun, trackLocalEtcd } from './local-runs.ts';
import {
  createSpaceReader,
  findDiskByPath,
  findDiskByProcess,
  type MemberDisk,
  readDeviceStats,
} from './member-disk.ts';
import { createOfflineDisks } from './offline-disks.ts';
import {
  findProcessFiles,
  type ProcessFiles,
  type ProcessStat,
  readProcessState,
  readStallStats,
} from './process-stats.ts';
import { watchStartFiles } from './start-files.ts';
import { toStartFlags } from './start-flags.ts';
import { findFilesInMemory } from './volatile-files.ts';
import { getDataDir, watchNextStart } from './watch-settings.ts';

/** What is cached about one run of a local member. */
type RunCache = {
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

/** Gets each sample, and the data directory of its own member if that is known. */
export type NodeWatcher = (sample: ClusterSample, dataDir: string | undefined) => ClusterSample;

/** Adds host metrics to local members. Whether a member is local is detected once per run. */
export function createLocalHosts(connection: Partial<LocalConnection>, addNode?: NodeWatcher) {
  if (hasNoAddress(connection)) return async (sample: ClusterSample): Promise<ClusterSample> => sample;
  const host = openKernelFiles(connection.hostRoot);
  const runs = createRunFinder(host, connection);
  const addLocalEtcd = trackLocalEtcd(connection, runs.get);
  const caches = new WeakMap<LocalRun, RunCache>();
  const offlineDisks = createOfflineDisks(connection, host);
  let devices: readonly string[] | undefined;
  let lastMachine: HostSample | undefined;

  const getCache = (run: LocalRun): RunCache => caches.getOrInsertComputed(run, () => ({}));

  const watchSpace = (id: string, run: LocalRun) => {
    const readSpace = createSpaceReader();
    const cache = getCache(run);
    return createCachedRead(measureEverySeconds, async () => {
      const pid = run.process?.pid;
      cache.disk ??=
        (pid === undefined ? undefined : findDiskByProcess(host, pid)) ??
        (await findDiskByPath(toDataLocation(connection), id));
      if (cache.disk?.location !== undefined) offlineDisks.remember(id, cache.disk.location);
      return cache.disk && readSpace(cache.disk);
    });
  };

  const measureSpace = (sample: ClusterSample, id: string, run: LocalRun) => {
    const cache = getCache(run);
    cache.space ??= watchSpace(id, run);
    return cache.space.refresh(sample);
  };

  const inspectStartFiles = (sample: ClusterSample, run: LocalRun) => {
    const cache = getCache(run);
    const watchFiles = () => {
      const readByProcess = run.process && watchStartFiles(host, run.process);
      return async () => (await readByProcess?.()) ?? (cache.disk && findFilesInMemory(openHost(), cache.disk));
    };
    if (run.process === undefined && cache.disk === undefined) return undefined;
    cache.startFiles ??= createCachedRead(inspectEverySeconds, watchFiles());
    return cache.startFiles.refresh(sample);
  };

  const inspectSettings = (sample: ClusterSample, id: string, run: LocalRun) => {
    const cache = getCache(run);
    const getQuery = () => ({ pid: run.process?.pid, dataDir: getDataDir(cache.disk) });
    cache.nextStart ??= watchNextStart(connection.hostRoot, id, getQuery);
    return cache.nextStart.refresh(sample);
  };

  const listFiles = (cache: RunCache, { pid, threads }: ProcessStat, member: MemberSample, sample: ClusterSample) => {
    const { mono, intervalSeconds } = sample;
    // A CPU limit that was just set could explain a slow response.
    const isStale = hasSlowResponse(member) || isDue(mono, cache.processFiles?.mono, listEverySeconds, intervalSeconds);
    if (cache.processFiles === undefined || cache.processFiles.threads !== threads || isStale)
      cache.processFiles = { mono, threads, files: findProcessFiles(host, pid) };
    return cache.processFiles.files;
  };

  const readHostSample = (member: MemberSample, sample: ClusterSample, machine: HostSample): HostSample | undefined => {
    const { id } = member;
    const run = runs.get(id);
    const current = runs.readProcess(id, host.polled);
    if (run === undefined || runs.get(id) !== run) return undefined;
    const cache = getCache(run);
    const startFiles = cache.startFiles?.get();
    const etcdStats = current && {
      etcdStartSeconds: current.startTicks / ticksPerSecond,
      ...(member.statusError && !hasResponded(member) && { etcdProcess: readProcessState(host, current.pid) }),
      // These are counters, which a single status-only poll cannot use.
      ...(!sample.members.every(isScrapeSkipped) &&
        readStallStats(host.polled, current, {
          ...listFiles(cache, current, member, sample),
          swapUsedBytes: machine.swapUsedBytes,
        })),
    };
    const nextStart = cache.nextStart?.get();
    const deviceStats = cache.disk && readDeviceStats(host.polled, cache.disk);
    const start = { ...(startFiles && { startFiles }), ...(nextStart && { nextStart }) };
    return { ...machine, ...etcdStats, ...cache.space?.get(), ...deviceStats, ...start };
  };

  /** `/debug/vars` is not read from a member whose metrics come from another port, which is usual for the local one. */
  const addFlags = (member: MemberSample): MemberSample => {
    const run = runs.get(member.id);
    const pid = run?.process?.pid;
    if (run === undefined || pid === undefined || member.flags !== undefined) return member;
    const cache = getCache(run);
    cache.commandLine ??= { flags: toStartFlags(host.text(`/proc/${pid}/cmdline`)?.split('\0').slice(0, -1) ?? []) };
    return cache.commandLine.flags === undefined ? member : { ...member, flags: cache.commandLine.flags };
  };

  const addRunningHosts = async (sample: ClusterSample): Promise<ClusterSample> => {
    await runs.update(sample);
    const local = runs.list();
    if (local.length === 0) return sample;
    await Promise.all(local.map(([id, run]) => measureSpace(sample, id, run)));
    // Status-only polls read no metrics, and skip this too.
    if (!sample.members.every(isScrapeSkipped))
      await Promise.all(local.map(([, run]) => inspectStartFiles(sample, run)));
    // Members that are inspected together share their reads.
    await Promise.all(local.map(([id, run]) => inspectSettings(sample, id, run)));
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
    const members = sample.members.map((member): MemberSample => {
      const pid = runs.findExitedPid(member);
      if (pid === undefined || member.host === undefined) return member;
      return { ...member, host: { ...member.host, etcdProcess: { pid, state: 'exited' } } };
    });
    return { ...sample, members };
  };

  return async (sample: ClusterSample): Promise<ClusterSample> => {
    const withHosts = addExits(await offlineDisks.add(await addRunningHosts(sample)));
    const named = addConfiguredMember(await addHungFileSystems(withHosts), connection);
    const tracked = addLocalEtcd(named);
    const own = runs.get(tracked.localEtcd?.memberId ?? '');
    return addNode?.(tracked, own && getDataDir(getCache(own).disk)) ?? tracked;
  };
}

async function addHungFileSystems(sample: ClusterSample): Promise<ClusterSample> {
  const hungFileSystems = (await listHangs()).map(({ mountPoint, type, path, seconds }) => ({
    mountPoint: shorten(mountPoint),
    type: shorten(type),
    path: shorten(path),
    seconds,
  }));
  return hungFileSystems.length === 0 ? sample : { ...sample, hungFileSystems };
}
