import { formatBytes } from '../../../util/format.ts';
import { getRescuePaths, type QuorumEvidence, type RescueFiles } from './evidence.ts';
import { type RescueGuide, type Stage, type StageId, stopRescue } from './guide.ts';
import type { DataSource } from './sources.ts';
import { chainCommands, sh } from './steps/shell.ts';

/** The space that one WAL file needs. etcd preallocates each, and while it runs also the next one. */
const walFileBytes = 64_000_000;

/** A restore needs this much room to grow, because the database grows in steps of 16 MiB. */
const growthBytes = 32 * 2 ** 20;

/** The free space that each step needs, including room for etcd to start afterwards. */
export function measureSteps({ disk, local }: RescueFiles, source: DataSource) {
  return {
    snapshotBytes: (local?.database?.fileBytes ?? 0) + walFileBytes,
    copyBytes: Math.max(0, (disk?.dataBytes ?? 0) - (disk?.partBytes ?? 0)) + walFileBytes,
    restoreBytes: (source.file?.database?.fileBytes ?? 0) + 2 * walFileBytes + growthBytes,
  };
}

type SpaceVerdict = { readonly summary?: string | undefined; readonly refusal?: RescueGuide | undefined };

/** Adds up the remaining stages, so that the rebuild does not begin if it cannot finish. */
export function assessSpace(evidence: QuorumEvidence, source: DataSource, stages: readonly Stage[]): SpaceVerdict {
  const { files, host } = evidence;
  const { disk, local, work } = files;
  if (disk === undefined || host === undefined) return {};
  const isPending = (id: StageId) => stages.some((stage) => stage.id === id && !stage.isDone);
  const sizes = measureSteps(files, source);
  let workBytes = 0;
  if (isPending('snapshot')) workBytes += sizes.snapshotBytes - walFileBytes;
  if (isPending('replay') && !work?.hasReplayed) workBytes += disk.dataBytes;
  if (local !== undefined && (work?.copy === undefined || isPending('archive')))
    workBytes += sizes.copyBytes - walFileBytes;
  const isRestored = stages.some(({ id, isDone }) => id === 'restore' && isDone);
  const dataBytes = isRestored ? 0 : sizes.restoreBytes;

  const { workDir } = getRescuePaths(host.dataDir);
  const disks =
    disk.workFreeBytes === undefined
      ? [{ path: host.dataDir, needed: workBytes + dataBytes, free: disk.freeBytes }]
      : [
          { path: host.dataDir, needed: dataBytes, free: disk.freeBytes },
          { path: workDir, needed: workBytes && workBytes + walFileBytes, free: disk.workFreeBytes },
        ];
  const describe = ({ path, needed, free }: (typeof disks)[number]) =>
    `${formatBytes(needed)}${disks.length > 1 ? ` for ${path}` : ' of space'}, and ${formatBytes(free)} is free`;
  const short = disks.find(({ needed, free }) => needed > free);
  const used = disks.filter(({ needed }) => needed > 0);
  if (short === undefined) return { summary: used.length > 0 ? used.map(describe).join('; ') : undefined };

  const elsewhere = '/OTHER_DISK/etcd-rescue';
  const refusal = stopRescue(
    'refused',
    `A rebuild needs ${describe(short)}.`,
    disk.partBytes > 0 &&
      `Delete ${workDir}/member.part, which is an incomplete copy of ${formatBytes(disk.partBytes)}`,
    dataBytes > disk.freeBytes
      ? 'To rebuild here, free space or enlarge the disk first'
      : {
          where: 'to rebuild here, free space first, or keep the copies on another disk',
          command: chainCommands(
            sh`mkdir -p -m 700 ${workDir}`,
            sh`mv -T ${workDir} ${elsewhere}`,
            sh`ln -s ${elsewhere} ${workDir}`,
          ),
        },
  );
  return { refusal };
}
