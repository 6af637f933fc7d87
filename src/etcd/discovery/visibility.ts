import { join, resolve } from 'node:path';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { parseMounts } from '../../system/mount-table.ts';
import { pathExists } from '../../system/regular-file.ts';
import { tryOr } from '../../system/try-or.ts';
import { type HostFiles, openHost } from './host-files.ts';
import { listPids } from './processes.ts';

/**
 * What this process can see of a member's host: all of it, the parts that are mounted into its pod, or nothing. Only
 * what is visible can be reported as missing. This is plain data, because it is passed to child processes.
 */
export type Visibility = { readonly kind: 'host' | 'remote' } | PodVisibility;

/** Also applies to etcdoc's image under another runtime. */
type PodVisibility = {
  readonly kind: 'pod';
  /** The mount points other than the container's own root. */
  readonly volumes: readonly string[];
  readonly seesProcesses: boolean;
  readonly seesJournal: boolean;
};

type Target = {
  readonly hostRoot?: string | undefined;
  readonly dataDir?: string | undefined;
  readonly endpoints?: readonly string[] | undefined;
  readonly metricsUrls?: readonly string[] | undefined;
};

/** The process itself. Tests replace it, so that they do not depend on where they run. */
export type OwnProcess = { readonly files: HostFiles; readonly env: Readonly<Record<string, string | undefined>> };

type VisibilityOptions = {
  /** Members respond, but none was found here. In a pod, that counts only if processes are visible. */
  readonly isElsewhere?: boolean | undefined;
  readonly own?: OwnProcess | undefined;
};

export function detectVisibility(
  target: Target,
  { isElsewhere = false, own = { files: openHost(), env: process.env } }: VisibilityOptions = {},
): Visibility {
  if (hasNoAddress(target)) return { kind: 'remote' };
  if (!isInPod(own)) return { kind: isElsewhere ? 'remote' : 'host' };
  const { files, env } = own;
  const { hostRoot = '/' } = target;
  const seesProcesses = [openHost(join(files.root, hostRoot)), files].some(showsHostProcesses);
  if (isElsewhere && seesProcesses) return { kind: 'remote' };
  const mounts = parseMounts(files.text('/proc/self/mountinfo') ?? '').map(({ mountPoint }) => mountPoint);
  const volumes = mounts.filter((mountPoint) => mountPoint !== '/');
  // A root that is given as a symlink is not in the mount table under that name.
  const realRoot = tryOr(() => deferredFs.realpath(hostRoot), hostRoot);
  if (isInVolume(volumes, realRoot)) volumes.push(resolve(hostRoot));
  // The journal is read with the host's journalctl.
  const hasChroot = (env.PATH ?? '').split(':').some((directory) => has(files, join(directory, 'chroot')));
  return { kind: 'pod', volumes, seesProcesses, seesJournal: hasChroot && isInVolume(volumes, hostRoot) };
}

/** Whether the cluster is reached only through the Kubernetes API, so that nothing on this machine belongs to it. */
export const hasNoAddress = ({ endpoints, metricsUrls, dataDir }: Target): boolean =>
  endpoints?.length === 0 && metricsUrls?.length === 0 && dataDir === undefined;

/** Whether a path, which includes the host root, leads to the host's files. */
export function canSeePath(visibility: Visibility | undefined, path: string): boolean {
  return visibility?.kind === 'pod' ? isInVolume(visibility.volumes, path) : visibility?.kind !== 'remote';
}

export const canSeeProcesses = (visibility: Visibility | undefined): boolean =>
  visibility?.kind === 'pod' ? visibility.seesProcesses : visibility?.kind !== 'remote';

export const canSeeJournal = (visibility: Visibility | undefined): boolean =>
  visibility?.kind === 'pod' ? visibility.seesJournal : visibility?.kind !== 'remote';

/** Says why `subject`, such as "the host's logs", is not visible, and what to do. */
export function explainInvisible(visibility: Visibility | undefined, subject: string): string {
  if (visibility?.kind !== 'pod') return 'no member was found on this host: run etcdoc in a shell on an etcd node';
  const remedy = visibility.volumes.includes('/host') ? 'pass' : "mount the host's / at /host and pass";
  return `this pod cannot see ${subject}: run etcdoc on the node, or ${remedy} --host-root /host`;
}

const has = (files: HostFiles, path: string): boolean => pathExists(files.path(path));

const isInVolume = (volumes: readonly string[], path: string): boolean =>
  volumes.some((volume) => `${resolve(path)}/`.startsWith(`${volume}/`));

/**
 * An overlay root or /.dockerenv proves nothing, because a container can be the node, as in kind. Every node has a
 * shell, and etcdoc's image has none. The variable alone is no proof either: it survives nsenter and chroot.
 */
function isInPod({ files, env }: OwnProcess): boolean {
  if (!has(files, '/bin/sh')) return has(files, '/proc/self');
  if (env.KUBERNETES_SERVICE_HOST === undefined || !has(files, '/dev/termination-log')) return false;
  // A pod can be the node too.
  const namespace = files.readLink('/proc/self/ns/mnt');
  const isBeside = (pid: number) => namespace !== undefined && files.readLink(`/proc/${pid}/ns/mnt`) === namespace;
  return !listServerPids(files).some(isBeside);
}

/** K3s embeds etcd, and a kubelet runs it as a static pod. */
const listServerPids = (files: HostFiles): readonly number[] =>
  listPids(files).filter((pid) => /^(etcd$|k3s|kubelet$)/m.test(files.text(`/proc/${pid}/comm`) ?? ''));

const showsHostProcesses = (files: HostFiles): boolean =>
  files.text('/proc/2/comm')?.trim() === 'kthreadd' || listServerPids(files).length > 0;
