import { execFile } from 'node:child_process';
import { access, constants, stat } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { unpackFromSuite } from './apt.ts';
import { resolveCachePath } from './cache.ts';
import { buildServers, type GoRelease, goReleases, pinnedVersion } from './go-servers.ts';
import { withLock } from './lock.ts';

const run = promisify(execFile);

const debianReleases = ['3.4', '3.5'] as const;
type DebianRelease = (typeof debianReleases)[number];

/** The releases that can be started; a minor release stands for the newest patch release that is at hand. */
export const releases = [...debianReleases, ...goReleases] as const;
export type EtcdVersion = (typeof releases)[number];
/** etcdctl: where it would be, beside etcd. */
export type EtcdBinary = { readonly etcd: string; readonly etcdctl: string; readonly version: string };

/** The Debian suites that ship each version, in the order tried. */
const suites: Record<DebianRelease, readonly string[]> = { '3.4': ['bookworm'], '3.5': ['trixie', 'sid'] };
const found = new Map<EtcdVersion, Promise<EtcdBinary>>();

/** An etcd and etcdctl of this version: from ETCD_BIN_3_4 (3_5, 3_6 …), ETCD_BIN, PATH, the cache, else from apt or built with Go. */
export function etcdBinary(version: EtcdVersion): Promise<EtcdBinary> {
  let binary = found.get(version);
  if (binary === undefined) {
    binary = findOrFetch(version);
    found.set(version, binary);
  }
  return binary;
}

/** The same, but only what is on this machine already. */
export async function etcdHere(version: EtcdVersion): Promise<EtcdBinary | undefined> {
  const named = process.env[versionVariable(version)];
  if (named !== undefined && named !== '') return matching(await etcdPath(named), version);
  return (await installed(version)) ?? (await matching(join(rootOf(version), 'usr/bin/etcd'), version));
}

/** Of these releases, those that this run tests: `npm run test:all` leaves out what cannot be built for want of Go. */
export function testedHere(...wanted: readonly EtcdVersion[]): readonly EtcdVersion[] {
  const without = process.env.ETCDOC_LAB_WITHOUT?.split(',') ?? [];
  return wanted.filter((release) => !without.includes(release));
}

async function findOrFetch(version: EtcdVersion): Promise<EtcdBinary> {
  const named = process.env[versionVariable(version)];
  if (named !== undefined && named !== '') {
    const binary = await inspect(await etcdPath(named));
    if (binary !== undefined && isRelease(binary, version)) return binary;
    throw new Error(`lab: ${named} is not an etcd ${version}`);
  }
  const root = rootOf(version);
  return (
    (await etcdHere(version)) ??
    (await withLock(`${root}.lock`, async () => (await etcdHere(version)) ?? (await fetchBinary(version, root))))
  );
}

async function installed(version: EtcdVersion): Promise<EtcdBinary | undefined> {
  const named = process.env.ETCD_BIN;
  const candidates = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'etcd'));
  if (named !== undefined && named !== '') candidates.unshift(await etcdPath(named));
  for (const candidate of candidates) {
    const binary = await matching(candidate, version);
    if (binary !== undefined) return binary;
  }
  return undefined;
}

async function fetchBinary(version: EtcdVersion, root: string): Promise<EtcdBinary> {
  const failures: string[] = [];
  for (const { name, bring } of originsOf(version)) {
    try {
      await bring(root);
      const binary = await matching(join(root, 'usr/bin/etcd'), version);
      if (binary !== undefined) return binary;
      failures.push(`${name} has another version`);
    } catch (error) {
      failures.push(`${name}: ${firstLine(error)}`);
    }
  }
  throw new Error(
    `lab: etcd ${version} is not installed and cannot be fetched (${failures.join('; ')}); set ${versionVariable(version)} to its path`,
  );
}

type Origin = { readonly name: string; readonly bring: (root: string) => Promise<void> };

function originsOf(version: EtcdVersion): readonly Origin[] {
  if (isBuilt(version)) return [{ name: 'Go', bring: (root) => buildServers(version, root) }];
  return suites[version].map((suite) => ({
    name: `Debian ${suite}`,
    bring: (root) => unpackFromSuite(suite, ['etcd-server', 'etcd-client'], root),
  }));
}

async function matching(etcd: string, version: EtcdVersion): Promise<EtcdBinary | undefined> {
  const binary = await inspect(etcd);
  return binary !== undefined && isRelease(binary, version) ? binary : undefined;
}

async function inspect(etcd: string): Promise<EtcdBinary | undefined> {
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

function versionVariable(version: EtcdVersion): string {
  return `ETCD_BIN_${version.replaceAll('.', '_')}`;
}

/** Whether it is built with Go, and no package of a distribution. */
export const isBuilt = (version: EtcdVersion): version is GoRelease =>
  goReleases.some((release) => release === version);

/** Whether this is that release, or a patch release of it. */
const isRelease = (binary: EtcdBinary, version: EtcdVersion): boolean => `${binary.version}.`.startsWith(`${version}.`);

/** Where a release lies that was fetched: one that is built has its whole version in the name, so that a newer one is built anew. */
const rootOf = (version: EtcdVersion): string => resolveCachePath(isBuilt(version) ? pinnedVersion(version) : version);

async function etcdPath(named: string): Promise<string> {
  const directory = await stat(named).then(
    (entry) => entry.isDirectory(),
    () => false,
  );
  return directory ? join(named, 'etcd') : named;
}

function firstLine(error: unknown): string {
  const stderr = (error as { stderr?: string }).stderr
    ?.split('\n')
    .find((line) => /^([EW]|go): (?!downloading)/.test(line));
  return stderr ?? (error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error));
}
