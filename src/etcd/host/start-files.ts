import { basename, isAbsolute, join, resolve } from 'node:path';
import { caFlags } from '../../model/sample/field-values.ts';
import type { CaFile, ClosedData, StartFiles } from '../../model/sample/host-sample.ts';
import { toVariableName } from '../../model/sample/next-start.ts';
import { type DeferredRequests, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { findFileSystem } from '../../system/guarded-fs/file-systems.ts';
import { readTrustedCas } from '../../system/pem/pem-files.ts';
import { shorten } from '../../util/shorten.ts';
import { readFlags } from '../discovery/command-line.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import { openProcessRoot, readEtcdEnvironment } from '../discovery/processes.ts';
import { findClosedData, readRestrictedCredentials } from './data-access.ts';
import { type ProcessStat, readProcessStart } from './process-stats.ts';
import { findOpenDataFiles, findVolatileFiles } from './volatile-files.ts';

/** Returns a function that inspects the files that etcd needs at its next start, skipping unreadable ones. */
export function watchStartFiles(host: HostFiles, process: ProcessStat): () => Promise<StartFiles | undefined> {
  let setup: ProcessSetup | undefined;
  const requests: DeferredRequests = new Map();
  return async () => {
    const { pid } = process;
    setup ??= await readProcessSetup(host, process).catch(() => noSetup);
    const { caReaders, readClosedData } = setup;
    const openFiles = findOpenDataFiles(host, pid);
    if (openFiles === undefined) return undefined;
    const volatileFiles = await findVolatileFiles(host, pid, openFiles);
    const firstLockedWal = basename(openFiles.walFiles[0]?.path ?? '');
    const read = (): StartFiles => {
      const closedData = readClosedData?.(firstLockedWal);
      return { caFiles: caReaders.flatMap((readCa) => readCa() ?? []), ...(closedData && { closedData }) };
    };
    return { ...(volatileFiles.length > 0 && { volatileFiles }), ...(await runDeferredReads(read, requests)) };
  };
}

type CaReader = () => CaFile | undefined;

/** Readers for the files that the settings of the process name. Call them inside `runDeferredReads`. */
type ProcessSetup = {
  readonly caReaders: readonly CaReader[];
  readonly readClosedData?: ((firstLockedWal: string) => ClosedData | undefined) | undefined;
};

const noSetup: ProcessSetup = { caReaders: [] };

/** etcd reads its CA files shortly after the process starts. */
const startupMs = 2000;

async function readProcessSetup(host: HostFiles, { pid, name }: ProcessStat): Promise<ProcessSetup> {
  // A program that embeds etcd has other flags, and creates its CAs after it has started.
  if (!name.startsWith('etcd')) return noSetup;
  const process = { pid, args: (host.text(`/proc/${pid}/cmdline`) ?? '').split('\0') };
  const [flags, environment] = [readFlags(process.args), readEtcdEnvironment(host, process)];
  if (environment === undefined) return noSetup;
  const files = await runDeferredReads(() => openProcessRoot(openHost(host.root), process));
  const cwd = host.readLink(`/proc/${pid}/cwd`) ?? '/';
  let readSetting = (flag: string) => flags[flag] ?? environment[toVariableName(flag)];
  const configFile = readSetting('config-file');
  if (configFile) {
    const { readEtcdConfigFile } = await import('../discovery/evaluate-settings.ts');
    const config = await runDeferredReads(() => readEtcdConfigFile(files, resolve(cwd, configFile)));
    readSetting = (flag) => (config.state === 'settings' ? config.settings[flag] : undefined);
  }
  const loadedAt = readProcessStart(host, pid) + startupMs;
  const caReaders = caFlags.flatMap((flag) => {
    const path = readSetting(flag);
    return path ? watchCaFile(files, flag, resolve(cwd, path), loadedAt) : [];
  });
  // The next start opens these paths, even if the open files have been moved elsewhere.
  const dataDir = readSetting('data-dir') || `${readSetting('name') || 'default'}.etcd`;
  const walDir = readSetting('wal-dir');
  const directories = {
    dataDir: resolve(cwd, dataDir),
    walDir: walDir ? resolve(cwd, walDir) : undefined,
    cwd: isAbsolute(dataDir) ? undefined : cwd,
  };
  const credentials = readRestrictedCredentials(host, pid);
  // A file server can map users, so the owner that it shows does not decide.
  if (credentials === undefined || (await findFileSystem(join(files.root, directories.dataDir))).isRemote)
    return { caReaders };
  const readClosedData = (firstLockedWal: string) =>
    findClosedData(files, { ...directories, firstLockedWal }, credentials);
  return { caReaders, readClosedData };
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
