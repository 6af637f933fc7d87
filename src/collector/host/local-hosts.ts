import { isDue } from '../../model/basics/due.ts';
import { startedAt } from '../../model/history/process-start.ts';
import { metricsNotAsked } from '../../model/sample/access.ts';
import type { HostNumbers, HostSample } from '../../model/sample/host-sample.ts';
import { isLate } from '../../model/sample/lateness.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { StartFiles } from '../../model/sample/start-files.ts';
import { listHangs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../text/shorten.ts';
import { type ConnectionHere, placeIn } from '../write-log/connection-here.ts';
import { createDisksAtRest } from './disks-at-rest.ts';
import { openKernelFiles, ticksPerSecond } from './kernel-files.ts';
import { machineNumbers, networkDevicesOf } from './machine-numbers.ts';
import { createSpaceReader, deviceNumbers, diskOfPlace, diskOfProcess, type MemberDisk } from './member-disk.ts';
import { etcdProcesses, listensHere, type RunsHere, runsHere } from './member-process.ts';
import {
  findProcessFiles,
  type ProcessFiles,
  type ProcessStat,
  processNumbers,
  processStat,
} from './process-numbers.ts';
import { createSlowValue, type SlowValue } from './slow-value.ts';
import { watchStartFiles } from './start-files.ts';

/** What is known of one run of a member, which its start tells from the others. */
type Run = {
  /** Undefined until its metrics page has come. */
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

/** Adds this host to the members that run on it. Whether one does is looked up once for each start of it. */
export function createLocalHosts(connection: Pick<ConnectionHere, 'hostRoot' | 'dataDir' | 'walDir' | 'searchHere'>) {
  const host = openKernelFiles(connection.hostRoot);
  const runs = new Map<string, Run>();
  const disks = createDisksAtRest(connection, host);
  let devices: readonly string[] | undefined;
  let lastMachine: HostSample | undefined;

  const lookUpNew = async ({ members }: ClusterSample) => {
    for (const id of runs.keys()) if (!members.some((member) => member.id === id)) runs.delete(id);
    let processes: readonly ProcessStat[] | undefined;
    const looks = members.map(async (member) => {
      const page = member.metrics?.relay === undefined ? member.metrics : undefined;
      const at = page && startedAt(page.set);
      if (!runs.has(member.id) && member.metrics === undefined && isLate(member)) {
        processes ??= etcdProcesses(host);
        runs.set(member.id, { startedAt: undefined, here: await listensHere(host, processes, member) });
      }
      if (page === undefined || at === undefined || runs.get(member.id)?.startedAt === at) return;
      processes ??= etcdProcesses(host);
      runs.set(member.id, { startedAt: at, here: await runsHere(host, processes, member, page) });
    });
    await Promise.all(looks);
  };

  const watchSpace = (run: Run, id: string) => {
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

  const listFiles = (run: Run, { pid, threads }: ProcessStat, member: MemberSample, sample: ClusterSample) => {
    const { mono, intervalSeconds } = sample;
    // A CPU limit that was just set could explain a slow response.
    const isStale = isLate(member) || isDue(mono, run.listed?.mono, listEverySeconds, intervalSeconds);
    if (run.listed === undefined || run.listed.threads !== threads || isStale)
      run.listed = { mono, threads, files: findProcessFiles(host, pid) };
    return run.listed.files;
  };

  const hostOf = (member: MemberSample, sample: ClusterSample, machine: HostSample): HostSample | undefined => {
    const { id } = member;
    const run = runs.get(id);
    if (run?.here === undefined) return undefined;
    const known = run.here.process;
    const now = known && processStat(host.polled, known.pid);
    if (now?.startTicks !== known?.startTicks) {
      run.here = undefined;
      return undefined;
    }
    const own = now && {
      etcdStartSeconds: now.startTicks / ticksPerSecond,
      ...(run.inspected?.files && { startFiles: run.inspected.files }),
      ...processNumbers(host.polled, now, {
        ...listFiles(run, now, member, sample),
        swapUsedBytes: machine.swapUsedBytes,
      }),
    };
    return { ...machine, ...own, ...run.space?.get(), ...(run.disk && deviceNumbers(host.polled, run.disk)) };
  };

  const withRunning = async (sample: ClusterSample): Promise<ClusterSample> => {
    await lookUpNew(sample);
    if (![...runs.values()].some(({ here }) => here)) return sample;
    // A quick check reads no metrics, and skips this too.
    if (!sample.members.every(metricsNotAsked)) await inspectStartFiles(sample);
    await measureSpace(sample);
    devices ??= networkDevicesOf(host);
    const machine = machineNumbers(host.polled, devices, lastMachine);
    lastMachine = machine;
    if (machine === undefined) return sample;
    const members = sample.members.map((member) => {
      const found = hostOf(member, sample, machine);
      return found === undefined ? member : { ...member, host: found };
    });
    return { ...sample, members };
  };

  return async (sample: ClusterSample): Promise<ClusterSample> => withHangs(await disks.add(await withRunning(sample)));
}

function withHangs(sample: ClusterSample): ClusterSample {
  const hungFileSystems = listHangs().map(({ mountPoint, type, path, seconds }) => ({
    mountPoint: shorten(mountPoint),
    type: shorten(type),
    path: shorten(path),
    seconds,
  }));
  return hungFileSystems.length === 0 ? sample : { ...sample, hungFileSystems };
}
