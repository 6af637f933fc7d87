import { dirname, isAbsolute } from 'node:path';
import type { ApiServerClient } from '../../etcd/discovery/distributions/static-pods.ts';
import type { EtcdSettings } from '../../etcd/discovery/evaluate-settings.ts';
import type { HostFiles } from '../../etcd/discovery/host-files.ts';
import type { Launch } from '../../etcd/discovery/next-start.ts';
import { canSeePath, type Visibility } from '../../etcd/discovery/visibility.ts';
import type { MemberSample } from '../../model/sample/sample.ts';

/** The next start of the local etcd, and what it is compared with. */
export type StartContext = {
  readonly host: HostFiles;
  readonly visibility: Visibility;
  readonly launch: Launch;
  /** The release that would start, if it is known. */
  readonly version: string | undefined;
  /** The IP addresses of the host. Undefined if etcdoc is on another network. */
  readonly addresses: readonly string[] | undefined;
  /** The entry of this host in the member list. */
  readonly member: MemberSample | undefined;
  /** False only if the member list is known and has no other member. */
  readonly hasPeers: boolean;
  readonly apiServer: ApiServerClient | undefined;
  readonly isApiServerFailing: boolean;
  readonly process: RunningEtcd | undefined;
  readonly changes: LaunchChanges;
};

export type RunningEtcd = {
  readonly pid: number | undefined;
  readonly startedAt: number;
  /** Its flags and variables, if the next start runs the same release. */
  readonly given: EtcdSettings;
  /** Its own values of the settings that differ from the files. */
  readonly differing: EtcdSettings;
  /** Its data directory as the process sees it, including the path to its root. */
  readonly dataDir?: string | undefined;
  /** It follows a leader and serves its clients. */
  readonly isWorking: boolean;
};

/** The files that have changed since they were last read, grouped by their reader. */
export type LaunchChanges = {
  readonly settings: readonly string[];
  readonly tls: readonly string[];
  /** The units and configs of the kubelet, RKE2, K3s or k0s. */
  readonly supervisor: readonly string[];
  /** The files that an RKE2 or K3s server compares with its datastore. */
  readonly shared: readonly string[];
  /** These also count changes that the lists omit, such as a generated config or the directory of a symlink. */
  readonly hasNewSettings: boolean;
  readonly hasNewTls: boolean;
};

/** A working etcd that started from the same settings overrides any rule about them. */
export const areSettingsProven = ({ process, changes }: StartContext): boolean =>
  process?.isWorking === true && !changes.hasNewSettings;

/** Whether a path was changed, created or removed after `time`. A removal changes the nearest remaining directory. */
export function hasChangedSince(host: HostFiles, path: string, time: number): boolean {
  const stat = host.stat(path);
  if (stat !== undefined || path === dirname(path)) return (stat?.ctimeMs ?? Number.POSITIVE_INFINITY) >= time;
  return hasChangedSince(host, dirname(path), time);
}

export const withSettings = (context: StartContext, settings: EtcdSettings): StartContext => {
  const { launch } = context;
  const server = { ...launch.server, settings: { ...launch.server.settings, ...settings } };
  return { ...context, launch: { ...launch, server } };
};

/** A service can have private versions of these directories, and systemd creates those in /run at each start. */
const privateDirectory = /^\/(?:run|var\/run|tmp|var\/tmp|home|root)\//;

/** Whether etcdoc sees at this path what etcd would see. */
export function canJudgePath({ host, visibility }: Pick<StartContext, 'host' | 'visibility'>, path: string): boolean {
  if (!isAbsolute(path) || isExpandedLater(path) || !canSeePath(visibility, host.path(path))) return false;
  const access = host.checkAccess(path);
  return access === 'readable' || (access === 'absent' && !privateDirectory.test(path));
}

/** A shell, the kubelet or systemd replaces such a value. */
export const isExpandedLater = (value: string): boolean => /[$`%]/.test(value);

/** Whether the distribution writes etcd's config, and replaces some certificates, each time it starts. */
export const isGenerated = ({ id }: Launch): boolean => id === 'rke2' || id === 'k3s';
