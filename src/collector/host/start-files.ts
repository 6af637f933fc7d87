import { dirname, join, resolve } from 'node:path';
import { type CaFile, caFlags, type StartFiles, type VolatileData } from '../../model/sample/host-sample.ts';
import { toVariableName } from '../../model/sample/next-start.ts';
import { type DeferredRequests, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { findMountForPath, type MountInfo } from '../../system/mount-table.ts';
import { readTrustedCas } from '../../system/pem/pem-files.ts';
import { shorten } from '../../text/shorten.ts';
import { readFlags } from '../discovery/command-line.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import { openProcessRoot, readEtcdEnvironment } from '../discovery/processes.ts';
import { readProcessMounts } from './block-device.ts';
import { listOpenFiles } from './member-process.ts';
import { type ProcessStat, readProcessStart } from './process-stats.ts';

/** Returns a function that inspects the files that etcd needs at its next start, skipping unreadable ones. */
export function watchStartFiles(host: HostFiles, process: ProcessStat): () => Promise<StartFiles | undefined> {
  let caReaders: readonly CaReader[] | undefined;
  const requests: DeferredRequests = new Map();
  return async () => {
    caReaders ??= await openCaFiles(host, process).catch(() => []);
    const openFiles = listOpenFiles(host, process.pid);
    const walFiles = openFiles.filter((path) => /\/[0-9a-f]{16}-[0-9a-f]{16}\.wal( \(deleted\))?$/.test(path));
    const databases = openFiles.filter((path) => /\/member\/snap\/db( \(deleted\))?$/.test(path));
    // Older WAL files are purged in normal operation.
    const newestWal = walFiles.toSorted().at(-1);
    if (newestWal === undefined) return undefined;
    const mounts = readProcessMounts(host, process.pid);
    let volatileData: VolatileData | undefined;
    for (const file of [...databases, newestWal]) {
      const storage = await classifyStorage(host, process.pid, mounts, file);
      volatileData ??= storage && { storage, path: shorten(dirname(file).replace(/\/member\/(snap|wal)$/, '')) };
    }
    const readers = caReaders;
    const caFiles = await runDeferredReads(() => readers.flatMap((read) => read() ?? []), requests);
    return { volatileData, caFiles };
  };
}

async function classifyStorage(host: HostFiles, pid: number, mounts: readonly MountInfo[], file: string) {
  const path = file.replace(/ \(deleted\)$/, '');
  // A snapshot from the leader replaces the open database, so the "(deleted)" suffix alone is no proof.
  if (path !== file && (await guardedFs.exists(join(host.root, `proc/${pid}/root`, path))) === false) return 'deleted';
  const mount = findMountForPath(mounts, path);
  if (mount === undefined) return undefined;
  // A mount shared with etcdoc or init means a sandbox such as a CI job, or an appliance with a persistent overlay.
  const isShared = (point: string) =>
    [readProcessMounts(host, 'self'), readProcessMounts(host, 1)].some((table) => {
      const other = findMountForPath(table, point);
      return other?.device === mount.device && other.root === mount.root;
    });
  if (mount.root.includes('/kubernetes.io~empty-dir/')) return isShared(path) ? undefined : 'empty-dir';
  if (mount.type === 'tmpfs' || mount.type === 'ramfs') return 'memory';
  if (mount.type !== 'overlay' && mount.type !== 'fuse.fuse-overlayfs') return undefined;
  // A bind mount from an overlay is a volume of a nested container, and outlives that container.
  return mount.root !== '/' || isShared('/') ? 'root-overlay' : 'overlay';
}

type CaReader = () => CaFile | undefined;

/** etcd reads its CA files shortly after the process starts. */
const startupMs = 2000;

async function openCaFiles(host: HostFiles, { pid, name }: ProcessStat): Promise<readonly CaReader[]> {
  // A program that embeds etcd has other flags, and creates its CAs after it has started.
  if (!name.startsWith('etcd')) return [];
  const process = { pid, args: (host.text(`/proc/${pid}/cmdline`) ?? '').split('\0') };
  const [flags, environment] = [readFlags(process.args), readEtcdEnvironment(host, process)];
  if (environment === undefined) return [];
  const files = await runDeferredReads(() => openProcessRoot(openHost(host.root), process));
  const toAbsolute = (path: string) => resolve(host.readLink(`/proc/${pid}/cwd`) ?? '/', path);
  let readSetting = (flag: string) => flags[flag] ?? environment[toVariableName(flag)];
  const configFile = readSetting('config-file');
  if (configFile) {
    const { readEtcdConfigFile } = await import('../discovery/evaluate-settings.ts');
    const config = await runDeferredReads(() => readEtcdConfigFile(files, toAbsolute(configFile)));
    readSetting = (flag) => (config.state === 'settings' ? config.settings[flag] : undefined);
  }
  const loadedAt = readProcessStart(host, pid) + startupMs;
  return caFlags.flatMap((flag) => {
    const path = readSetting(flag);
    return path ? watchCaFile(files, flag, toAbsolute(path), loadedAt) : [];
  });
}

/**
 * Distributions rewrite identical files, so a file time proves nothing. A certificate is new if it was issued after
 * `loadedAt`, or if it was not in the file at the first read.
 */
export function watchCaFile(files: HostFiles, flag: CaFile['flag'], path: string, loadedAt: number): CaReader {
  let firstSeen: readonly string[] | undefined;
  let last: { readonly text: string; readonly file: CaFile } | undefined;
  return () => {
    // Another user's process can name any path, and `text` reads only small regular files.
    const text = files.text(path);
    if (text === undefined) return undefined;
    if (text === last?.text) return last.file;
    try {
      const { certificates } = readTrustedCas({ path: files.path(path) });
      firstSeen ??= certificates.map(({ fingerprint256 }) => fingerprint256);
      const isRewritten = (files.stat(path)?.ctimeMs ?? 0) > loadedAt;
      const added = certificates.filter(
        (cert) => !firstSeen?.includes(cert.fingerprint256) || (isRewritten && Date.parse(cert.validFrom) > loadedAt),
      );
      const change = added.length === certificates.length ? 'replaced' : 'extended';
      const notAfter = Math.max(...certificates.map(({ validTo }) => Date.parse(validTo)));
      if (!Number.isFinite(notAfter)) return undefined;
      last = { text, file: { flag, path: shorten(path), notAfter, ...(added.length > 0 && { change }) } };
      return last.file;
    } catch {
      return undefined;
    }
  };
}
