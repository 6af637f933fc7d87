import { release } from 'node:os';
import { join, resolve } from 'node:path';
import { listUnreadableCertificates, readCertificateExpiries } from '../../../collector/poll/certificate-expiry.ts';
import type { CertificateFile } from '../../../etcd/discovery/candidate.ts';
import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import { listServerCertificates } from '../../../etcd/discovery/evaluate-settings.ts';
import { type HostFiles, openHost } from '../../../etcd/discovery/host-files.ts';
import { listServerEntries } from '../../../etcd/discovery/local-etcd.ts';
import { readProgramOutput } from '../../../etcd/host/program-output.ts';
import { rancherStart } from '../../../logs/parse/client-programs.ts';
import type { DistributionId } from '../../../model/commands/distributions.ts';
import { isPresent } from '../../../model/core/step.ts';
import { guardedFs } from '../../../system/guarded-fs/guarded-fs.ts';
import { formatBytes } from '../../../util/format.ts';
import { formatRfc3339 } from '../../../util/time.ts';
import { findFileLock } from '../../inspect/file-lock.ts';

export type HostFacts = {
  readonly lines: readonly string[];
  /** Set if the host has a data directory that no etcd is using. */
  readonly idleData: (Pick<EtcdLocation, 'walDir'> & { readonly dataDir: string }) | undefined;
};

/** Reads what a recovery needs to know about the host, without any request to etcd. `log` is the copied log. */
export async function readHostFacts(
  location: EtcdLocation,
  known: readonly CertificateFile[],
  log: string,
): Promise<HostFacts> {
  const { root, dataDir, walDir, pid, distribution } = location;
  const host = openHost(root);
  const servers = dataDir === undefined ? [] : (await listServerEntries(root, dataDir)).map(({ server }) => server);
  // Discovery lists no certificates if it cannot use them, or if the user named the endpoints.
  const configured = servers.flatMap(({ settings }) => listServerCertificates(settings));
  const files = [...known, ...configured.flatMap(([what, path]) => (path ? { what, path: host.path(path) } : []))];
  const logged = rancherStart.exec(log.split('\n').findLast((line) => rancherStart.test(line)) ?? '')?.groups?.release;
  const lines = [
    `OS: ${/^PRETTY_NAME="?([^"\n]+)/m.exec(host.text('/etc/os-release') ?? '')?.[1] ?? 'unknown'}, kernel ${release()}`,
    `Distribution: ${distribution ?? 'unknown'}, ${(await readRelease(host, distribution)) ?? logged ?? 'release unknown'}`,
    ...servers.flatMap(({ image }) => (image === undefined ? [] : `Image: ${image}`)),
    ...(await Promise.all([dataDir, walDir, root].filter(isPresent).map(describeFreeSpace))),
    ...readCertificateExpiries(files).map(
      ({ what, notAfter }) => `${notAfter < Date.now() ? 'EXPIRED' : 'Expires'}: ${formatRfc3339(notAfter)}, ${what}`,
    ),
    ...listUnreadableCertificates(files).map(({ text }) => `Expiry unknown: ${text}`),
  ];
  const isIdle = dataDir !== undefined && pid === undefined && !findFileLock(join(dataDir, 'member/snap/db'));
  return { lines: [...new Set(lines)], idleData: isIdle ? { dataDir, walDir } : undefined };
}

async function readRelease(host: HostFiles, distribution: DistributionId | undefined): Promise<string | undefined> {
  const ownName = ['rke2', 'k3s', 'k0s', 'microshift'].find((name) => name === distribution);
  const paths = (ownName ? [ownName] : ['kubelet', 'etcd']).flatMap((name) =>
    ['/usr/local/bin', '/usr/bin', '/opt/rke2/bin', '/opt/bin'].map((directory) => join(directory, name)),
  );
  const isRootTrusted = resolveTrustedPath(openHost(), resolve(host.root)) !== undefined;
  const program = isRootTrusted ? paths.map((path) => resolveTrustedPath(host, path)).find(isPresent) : undefined;
  const argument = ownName === 'k0s' || ownName === 'microshift' ? 'version' : '--version';
  return program && (await readProgramOutput(program, [argument], {}))?.match(/.{1,200}/)?.[0];
}

const maxLinks = 40;

/**
 * Resolves the symlinks of a program. Returns undefined unless only root can change the file and every directory on
 * the way to it, because nobody else is allowed to choose what etcdoc runs.
 */
export function resolveTrustedPath(host: HostFiles, path: string): string | undefined {
  const belongsToRoot = (file: string) => {
    const stat = host.stat(file);
    return stat?.uid === 0 && (stat.mode & 0o022) === 0;
  };
  const pending = path.split('/');
  let resolved = '/';
  for (let links = 0; links <= maxLinks && belongsToRoot(resolved);) {
    const part = pending.shift();
    if (part === undefined) return host.path(resolved);
    const target = host.readLink(join(resolved, part));
    if (target === undefined) resolved = join(resolved, part);
    else {
      links += 1;
      pending.unshift(...target.split('/'));
      if (target.startsWith('/')) resolved = '/';
    }
  }
  return undefined;
}

async function describeFreeSpace(path: string): Promise<string> {
  const disk = await guardedFs.statfs(path).catch(() => undefined);
  const free = disk && `${formatBytes(disk.bavail * disk.bsize)} of ${formatBytes(disk.blocks * disk.bsize)}`;
  return `Free space: ${free ?? 'unknown'} for ${path}`;
}
