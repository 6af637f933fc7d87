import { execFile } from 'node:child_process';
import { access, constants, stat } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { withLock } from '../lock.ts';
import { refuseInUnitTier } from '../runtime.ts';
import { unpackFromSuite } from './apt.ts';
import { resolveCachePath } from './cache.ts';
import { buildServers, type GoRelease, goReleases, readPinnedVersion } from './go-servers.ts';

const run = promisify(execFile);

const debianReleases = ['3.4', '3.5'] as const;
type DebianRelease = (typeof debianReleases)[number];

/** The releases that the lab can start. A minor version means its newest available patch release. */
export const releases = [...debianReleases, ...goReleases] as const;
export type EtcdVersion = (typeof releases)[number];
/** `etcdctl` is the expected path next to etcd. The file might not exist. */
export type EtcdBinary = { readonly etcd: string; readonly etcdctl: string; readonly version: string };

/** The Debian suites that ship each version, in the order tried. */
const suites: Record<DebianRelease, readonly string[]> = { '3.4': ['bookworm'], '3.5': ['trixie', 'sid'] };
const binaryCache = new Map<EtcdVersion, Promise<EtcdBinary>>();

/** Looks in ETCD_BIN_3_4 (3_5, ...), ETCD_BIN, PATH and the cache, then fetches with apt or builds with Go. */
export function resolveEtcdBinary(version: EtcdVersion): Promise<EtcdBinary> {
  refuseInUnitTier('etcd');
  let binary = binaryCache.get(version);
  if (binary === undefined) {
    binary = findOrFetch(version);
    binaryCache.set(version, binary);
  }
  return binary;
}

/** Like `resolveEtcdBinary`, but never fetches or builds. */
export async function findEtcdBinary(version: EtcdVersion): Promise<EtcdBinary | undefined> {
  const explicitPath = process.env[toEnvName(version)];
  if (explicitPath !== undefined && explicitPath !== '')
    return matchBinary(await resolveEtcdPath(explicitPath), version);
  return (
    (await findInstalled(version)) ?? (await matchBinary(join(resolveInstallRoot(version), 'usr/bin/etcd'), version))
  );
}

/** Drops the releases that this run leaves out because Go is not installed. */
export function filterTestable(...requested: readonly EtcdVersion[]): readonly EtcdVersion[] {
  const skipped = process.env.ETCDOC_LAB_WITHOUT?.split(',') ?? [];
  return requested.filter((release) => !skipped.includes(release));
}

async function findOrFetch(version: EtcdVersion): Promise<EtcdBinary> {
  const explicitPath = process.env[toEnvName(version)];
  if (explicitPath !== undefined && explicitPath !== '') {
    const binary = await inspectBinary(await resolveEtcdPath(explicitPath));
    if (binary !== undefined && isRelease(binary, version)) return binary;
    throw new Error(`lab: ${explicitPath} is not an etcd ${version}`);
  }
  const root = resolveInstallRoot(version);
  return (
    (await findEtcdBinary(version)) ??
    (await withLock(`${root}.lock`, async () => (await findEtcdBinary(version)) ?? (await fetchBinary(version, root))))
  );
}

async function findInstalled(version: EtcdVersion): Promise<EtcdBinary | undefined> {
  const explicitPath = process.env.ETCD_BIN;
  const candidates = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'etcd'));
  if (explicitPath !== undefined && explicitPath !== '') candidates.unshift(await resolveEtcdPath(explicitPath));
  for (const candidate of candidates) {
    const binary = await matchBinary(candidate, version);
    if (binary !== undefined) return binary;
  }
  return undefined;
}

async function fetchBinary(version: EtcdVersion, root: string): Promise<EtcdBinary> {
  const failures: string[] = [];
  for (const { name, install } of listOrigins(version)) {
    try {
      await install(root);
      const binary = await matchBinary(join(root, 'usr/bin/etcd'), version);
      if (binary !== undefined) return binary;
      failures.push(`${name} has another version`);
    } catch (error) {
      failures.push(`${name}: ${summarizeError(error)}`);
    }
  }
  throw new Error(
    `lab: etcd ${version} is not installed and cannot be fetched (${failures.join('; ')}); set ${toEnvName(version)} to its path`,
  );
}

type Origin = { readonly name: string; readonly install: (root: string) => Promise<void> };

function listOrigins(version: EtcdVersion): readonly Origin[] {
  if (isGoRelease(version)) return [{ name: 'Go', install: (root) => buildServers(version, root) }];
  return suites[version].map((suite) => ({
    name: `Debian ${suite}`,
    install: (root) => unpackFromSuite(suite, ['etcd-server', 'etcd-client'], root),
  }));
}

async function matchBinary(etcd: string, version: EtcdVersion): Promise<EtcdBinary | undefined> {
  const binary = await inspectBinary(etcd);
  return binary !== undefined && isRelease(binary, version) ? binary : undefined;
}

async function inspectBinary(etcd: string): Promise<EtcdBinary | undefined> {
  const etcdctl = join(dirname(etcd), 'etcdctl');
  try {
    await access(etcd, constants.X_OK);
    const { stdout } = await run(etcd, ['--version']);
    const version = /etcd Version: (\S+)/.exec(stdout)?.[1];
    return version === undefined ? undefined : { etcd, etcdctl, version };
  } catch {
    return undefined;
  }
}

function toEnvName(version: EtcdVersion): string {
  return `ETCD_BIN_${version.replaceAll('.', '_')}`;
}

export const isGoRelease = (version: EtcdVersion): version is GoRelease =>
  goReleases.some((release) => release === version);

/** Patch releases of `version` match too. */
const isRelease = (binary: EtcdBinary, version: EtcdVersion): boolean => `${binary.version}.`.startsWith(`${version}.`);

/** A Go build is cached under its full version, so that pinning a newer one triggers a rebuild. */
const resolveInstallRoot = (version: EtcdVersion): string =>
  resolveCachePath(isGoRelease(version) ? readPinnedVersion(version) : version);

async function resolveEtcdPath(explicitPath: string): Promise<string> {
  const isDirectory = await stat(explicitPath).then(
    (entry) => entry.isDirectory(),
    () => false,
  );
  return isDirectory ? join(explicitPath, 'etcd') : explicitPath;
}

function summarizeError(error: unknown): string {
  const stderr = (error as { stderr?: string }).stderr
    ?.split('\n')
    .find((line) => /^([EW]|go): (?!downloading)/.test(line));
  return stderr ?? (error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error));
}
