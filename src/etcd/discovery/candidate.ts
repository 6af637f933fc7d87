import type { DistributionId } from '../../model/commands/distributions.ts';
import type { ServiceUnit } from '../../model/commands/etcdctl.ts';
import type { ConfiguredMember } from '../../model/sample/sample.ts';
import type { EtcdServer } from './etcd-server.ts';
import type { HostFiles, HostReadFailure } from './host-files.ts';

/** Connection details of a local etcd. Endpoints have a scheme, host and port, and paths include the host root. */
export type DiscoveredEtcd = {
  readonly endpoints: readonly string[];
  readonly peers?: ConfiguredPeers | undefined;
  readonly member?: ConfiguredMember | undefined;
  /** URLs of metrics pages, best first. */
  readonly metricsUrls: readonly string[];
  readonly tls: {
    readonly ca?: string | undefined;
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
  };
  /** With --auto-tls, each member signs its own certificate, so there is no CA to verify it with. */
  readonly isSelfSigned?: boolean | undefined;
  readonly dataDir?: string | undefined;
  /** Set only if the WAL is outside the data directory. */
  readonly walDir?: string | undefined;
  readonly certificateFiles: readonly CertificateFile[];
  /** Certificate files that cannot be read, so their expiry is unknown. */
  readonly unreadFiles?: readonly CertificateFile[] | undefined;
  /** Set only if the details come from a process rather than a file. */
  readonly owner?: ProcessOwner | undefined;
  /** Set only if the distribution does not imply it: for a process, and for a masked unit. */
  readonly unit?: ServiceUnit | undefined;
};

/** The other members in the `--initial-cluster` setting of the local member. The setting may be out of date. */
export type ConfiguredPeers = {
  /** Guessed client URLs: the host of each peer URL, with the scheme and port that the local member advertises. */
  readonly endpoints: readonly string[];
  /** Identifies the local member in a member list. */
  readonly localPeerUrl: string;
  /** Their names and peer URLs, which identify a member list that lacks the local member. */
  readonly members: readonly { readonly name: string; readonly peerUrl: string }[];
};

/** The user who runs a process. Root, our own user and the user to whom root gave the data directory are trusted. */
export type ProcessOwner = { readonly name: string; readonly uid: number; readonly trusted: boolean };

/** A certificate file, never a key. `what` is its label, such as `client certificate` or `peer CA`. */
export type CertificateFile = { readonly what: string; readonly path: string };

/** The result of probing one location. `not-etcd` means that the distribution is installed without a local etcd. */
export type DiscoveryOutcome = (
  | { readonly state: 'parsed'; readonly found: DiscoveredEtcd }
  | { readonly state: 'absent'; readonly reason: string }
  | { readonly state: 'denied' | 'not-etcd' | 'unusable'; readonly reason: string }
) & {
  /** Set even if the server's certificates are unusable. */
  readonly server?: EtcdServer | undefined;
  /** Set for `unusable` if the reason is a missing or damaged TLS file of the server itself. */
  readonly damaged?: DiscoveredEtcd | undefined;
  /** Set for `unusable` if the reason is one file that cannot be read or parsed. */
  readonly failure?: FileFailure | undefined;
  /** Set if an etcd is known to be configured or running, but its config is invalid, missing or unreadable. */
  readonly unreadEtcd?: 'configured' | 'running' | undefined;
  /** Set for `not-etcd` if the node could also be a member that has lost its files. */
  readonly couldBeWiped?: boolean | undefined;
  /** Set for a process of etcd.service whose environment is unreadable. The unit describes the same etcd. */
  readonly isDescribedByUnit?: boolean | undefined;
};

/** A file or process that was probed for etcd's settings. */
export type ProbedLocation = {
  readonly path: string;
  readonly outcome: DiscoveryOutcome;
  /** A more specific display name than the distribution's own. */
  readonly distribution?: string | undefined;
  /** Whether etcd runs on separate hosts, where the distribution's commands do not apply. */
  readonly isExternal?: boolean | undefined;
};
export type Candidate = ProbedLocation & { readonly distribution: string };

/** Probes the locations where one distribution keeps its etcd settings. */
export type DistributionProbe = {
  readonly id: DistributionId;
  readonly probe: (host: HostFiles) => readonly ProbedLocation[];
};

export function probeFile(host: HostFiles, path: string, evaluate: (text: string) => DiscoveryOutcome): ProbedLocation {
  const read = host.read(path);
  return { path, outcome: read.state === 'text' ? evaluate(read.text) : toFailedOutcome(path, read) };
}

/** Drops absent locations, but keeps the first one if all are absent. */
export function dropAbsent(locations: readonly ProbedLocation[]): readonly ProbedLocation[] {
  const present = locations.filter(({ outcome }) => outcome.state !== 'absent');
  return present.length > 0 ? present : locations.slice(0, 1);
}

export const absentOutcome: DiscoveryOutcome = { state: 'absent', reason: 'no such file' };

export const notEtcd = (reason: string): DiscoveryOutcome => ({ state: 'not-etcd', reason });

export function toFailedOutcome(path: string, read: HostReadFailure): DiscoveryOutcome {
  if (read.state === 'absent') return absentOutcome;
  if (read.state === 'denied') return { state: 'denied', reason: `permission denied: ${path}` };
  return { state: 'unusable', reason: `${path} ${read.reason}`, failure: { file: path, problem: read.reason } };
}

/** `problem` follows the file's path in a sentence. If `file` is empty, it is the whole sentence. */
export type FileFailure = { readonly file: string; readonly problem: string };

/** Returns undefined unless the outcome is `unusable`. */
export function getFileFailure(outcome: DiscoveryOutcome): FileFailure | undefined {
  if (outcome.state !== 'unusable') return undefined;
  return outcome.failure ?? { file: '', problem: outcome.reason };
}

/** For a config file in a default location. A denial proves no etcd, because it can come from a parent directory. */
export const toConfigFailure = (path: string, read: HostReadFailure): DiscoveryOutcome => ({
  ...toFailedOutcome(path, read),
  ...(read.state === 'unusable' && { unreadEtcd: 'configured' }),
});

/** For a config file that a flag, variable or unit names. */
export const markConfigured = (outcome: DiscoveryOutcome): DiscoveryOutcome => ({
  ...outcome,
  unreadEtcd: 'configured',
});

/** Adds the failure to read a distribution's own config file, which could name another data directory or datastore. */
export function withConfigFailure(location: ProbedLocation, failure: ProbedLocation | undefined): ProbedLocation[] {
  if (failure === undefined) return [location];
  if (location.outcome.state === 'absent') return [failure];
  // An installation in the default location most likely belongs to this file, so it stays usable.
  return [location, { ...failure, outcome: { ...failure.outcome, unreadEtcd: undefined } }];
}
