import { isAbsolute } from 'node:path';
import type { MemberSample } from '../../model/sample/sample.ts';
import type { ApiServerClient } from '../discovery/distributions/static-pods.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import type { Launch } from '../discovery/next-start.ts';
import { canSeePath, type Visibility } from '../discovery/visibility.ts';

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
};

type RunningEtcd = {
  readonly pid: number | undefined;
  readonly startedAt: number;
  readonly flags: Readonly<Record<string, string>>;
  /** It follows a leader, serves its client and runs with the configured settings. */
  readonly isProven: boolean;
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
