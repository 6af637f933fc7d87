import { isAbsolute, join, relative, resolve } from 'node:path';
import { parsePodContainers } from '../../etcd/discovery/containers.ts';
import { type HostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import { readHostYaml } from '../../etcd/discovery/yaml-values.ts';
import { isWalFile } from '../../etcd/files/wal-file.ts';
import { readProcessMounts } from '../../etcd/host/block-device.ts';
import { listSegments, openSegment } from '../../etcd/wal/wal-files.ts';
import { isPresent } from '../../model/core/step.ts';
import type { FaultFact } from '../../model/sample/fault-facts.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { toDisposable } from '../../system/disposable.ts';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { findMountForPath } from '../../system/mount-table.ts';
import { tryOr } from '../../system/try-or.ts';
import {
  areSettingsProven,
  canJudgePath,
  hasChangedSince,
  isExpandedLater,
  type StartContext,
} from './start-context.ts';

/** Would etcd find its data, and be able to write to it? */
export function findDataFaults(context: StartContext): readonly StartFault[] {
  const { launch } = context;
  const { 'data-dir': dataDir = '', 'wal-dir': walDir } = launch.server.settings;
  if (!areSettingsProven(context) && lacksVolume(context))
    return [toDataLoss({ kind: 'no-volume', config: launch.path })];
  const directories = [dataDir, walDir].filter(isPresent).filter((path) => canJudgePath(context, path));
  const faults = directories.map((directory) => checkMount(context, directory));
  if (directories.includes(dataDir)) faults.push(checkFiles(context, dataDir, walDir || `${dataDir}/member/wal`));
  return faults.filter(isPresent);
}

/** Only volumes survive a restart of a pod's container. RKE2's config does not show that it is for a pod. */
function lacksVolume({ host, launch }: StartContext): boolean {
  const { image, settings, sources } = launch.server;
  const { 'data-dir': dataDir = '' } = settings;
  if ((image === undefined && launch.id !== 'rke2') || isExpandedLater(dataDir)) return false;
  if (!isAbsolute(dataDir)) return true;
  const inside = { ...sources?.environment, ...sources?.flags }['data-dir'];
  const manifest = image === undefined || sources?.config ? undefined : readHostYaml(host, launch.path);
  if (inside === undefined || manifest?.state !== 'value') return false;
  const { mountPaths = [] } = parsePodContainers(manifest.value).find((container) => container.image === image) ?? {};
  return mountPaths.length > 0 && !mountPaths.some((path) => `${inside}/member/`.startsWith(`${path}/`));
}

/** bbolt creates four pages. */
const minDatabaseBytes = 16 * 1024;

function checkFiles(context: StartContext, dataDir: string, walDir: string): StartFault | undefined {
  const { host, process, launch } = context;
  const database = `${dataDir}/member/snap/db`;
  const size = host.stat(database)?.size;
  if (size && size < minDatabaseBytes) return toDataLoss({ kind: 'truncated-database', file: database, dataDir });
  // A member that is down and has no data can be a new one.
  if (!process || !canJudgePath(context, walDir) || host.list(walDir).some(isWalFile)) return undefined;
  // The process has its WAL, and nothing was removed here, so etcdoc has misread which volume that is.
  const isElsewhere = process.dataDir !== undefined && openHost().list(`${process.dataDir}/member/wal`).some(isWalFile);
  if (isElsewhere && areSettingsProven(context) && !hasChangedSince(host, walDir, process.startedAt)) return undefined;
  const config = launch.configFile ?? launch.path;
  return toDataLoss(size === undefined ? { kind: 'no-data', dataDir, config } : { kind: 'no-wal', walDir, config });
}

const toDataLoss = (fact: FaultFact): StartFault => ({ effect: 'data', answer: 'no', fact });

/** etcd preallocates each WAL file. A repair shortens it, but leaves its entries. */
const walFileBytes = 64_000_000;

export async function findTruncatedWal({ host, launch }: StartContext): Promise<StartFault | undefined> {
  const { dataDir, walDir = `${dataDir}/member/wal`, settings } = launch.server;
  const name = dataDir && (await listSegments(walDir)).at(-1);
  if (!name || (await guardedFs.stat(`${walDir}/${name}`)).size >= walFileBytes) return undefined;
  using wal = toDisposable(await openSegment(walDir, name));
  await wal.load();
  for (let record = wal.next('unverified'); record; record = wal.next('unverified'))
    if (record.type === 'entry') return undefined;
  // A later file can end before its first entry.
  if (wal.hasMore() || !name.startsWith('0'.repeat(16))) return undefined;
  const onHost = join('/', relative(host.root, walDir));
  return toDataLoss({ kind: 'truncated-wal', walDir: onHost, dataDir: settings['data-dir'] ?? '' });
}

/** Uses the mounts of init, because a sandbox around etcdoc makes its own read-only. */
function checkMount({ host, visibility }: StartContext, directory: string): StartFault | undefined {
  const mounts = visibility.kind === 'host' || host.root !== '/' ? readProcessMounts(host, 1) : [];
  const path = resolveLinks(host, directory);
  const mount = findMountForPath(mounts, path);
  if (mount === undefined) return undefined;
  const { mountPoint, source, root } = mount;
  const configured = listFstabMounts(host);
  const missing = configured.find((point) => {
    const target = resolveLinks(host, point);
    // A mount below the missing one still has the data.
    const isCovered =
      `${mountPoint}/`.startsWith(`${target}/`) || findMountForPath(mounts, target)?.mountPoint === target;
    return !isCovered && [path, directory].some((one) => `${one}/`.startsWith(`${point}/`));
  });
  if (missing !== undefined) return toDataLoss({ kind: 'not-mounted', mountPoint: missing });
  if (mount.isReadOnly) return { effect: 'exit', answer: 'no', fact: { kind: 'read-only', directory, mountPoint } };
  const unit = `/etc/systemd/system/${mountPoint.slice(1).replaceAll('-', '\\x2d').replaceAll('/', '-')}.mount`;
  const isByHand = source.startsWith('/dev/') && root === '/' && !configured.includes(mountPoint) && !host.stat(unit);
  if (!isByHand || !configured.includes('/')) return undefined;
  return { effect: 'data', answer: 'note', fact: { kind: 'not-in-fstab', mountPoint } };
}

const resolveLinks = (host: HostFiles, path: string): string =>
  join(
    '/',
    relative(
      host.root,
      tryOr(() => deferredFs.realpath(host.path(path)), host.path(path)),
    ),
  );

const listFstabMounts = (host: HostFiles): readonly string[] =>
  (host.text('/etc/fstab') ?? '').split('\n').flatMap((line) => {
    const [source = '', point = '', , options = ''] = line.trim().split(/\s+/);
    const isMounted = !source.startsWith('#') && point.startsWith('/') && !options.split(',').includes('noauto');
    return isMounted ? resolve(point.replaceAll('\\040', ' ')) : [];
  });
