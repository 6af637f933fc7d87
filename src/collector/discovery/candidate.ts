import type { DistributionId } from '../../model/commands/distributions.ts';
import type { EtcdServer } from './etcd-server.ts';
import type { HostFiles, Unread } from './host-files.ts';

/** How to reach the etcd of this host, by the file or process that describes it. The paths can be opened from here. */
export type Found = {
  /** URLs with scheme, host and port. */
  readonly endpoints: readonly string[];
  readonly peers?: ConfiguredPeers | undefined;
  /** URLs of metrics pages, best first. */
  readonly metricsUrls: readonly string[];
  readonly tls: {
    readonly ca?: string | undefined;
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
  };
  readonly dataDir?: string | undefined;
  /** Where its log is, when that is not in the data directory. */
  readonly walDir?: string | undefined;
  readonly certificateFiles: readonly CertificateFile[];
  /** The certificate files that cannot be read, so that nobody knows when they expire. */
  readonly unreadFiles?: readonly CertificateFile[] | undefined;
  /** Who runs the process that describes etcd; undefined when a file does. */
  readonly owner?: Owner | undefined;
};

/** The other members in the `--initial-cluster` setting of the local member. The setting may be out of date. */
export type ConfiguredPeers = {
  /** Guessed client URLs: the host of each peer URL, with the scheme and port that the local member advertises. */
  readonly endpoints: readonly string[];
  /** Identifies the local member in a member list. */
  readonly localPeerUrl: string;
};

/** The user who runs a process. `trusted`: root, our own user, or the user to whom root gave the data directory. */
export type Owner = { readonly name: string; readonly uid: number; readonly trusted: boolean };

/** A file with a certificate, never a key; `what` names it for people: `client certificate`, `peer CA`. */
export type CertificateFile = { readonly what: string; readonly path: string };

/** What was found at a candidate. `not-etcd`: the distribution is here, but keeps its data elsewhere. */
export type Outcome = (
  | { readonly state: 'parsed'; readonly found: Found }
  | { readonly state: 'absent'; readonly reason: string }
  | { readonly state: 'denied' | 'not-etcd' | 'unusable'; readonly reason: string }
) & {
  /** The etcd that is described there, also when its certificates cannot be used. */
  readonly server?: EtcdServer | undefined;
};

/** A place where etcd may be described, and what was found there. */
export type Place = {
  readonly path: string;
  readonly outcome: Outcome;
  /** The name for people, when it says more than that of the distribution. */
  readonly distribution?: string | undefined;
  /** Whether etcd runs on hosts of its own, where the commands of the distribution do not apply. */
  readonly isApart?: boolean | undefined;
};
export type Candidate = Place & { readonly distribution: string };

/** A distribution, and where it describes how to reach its etcd. */
export type Distribution = {
  readonly id: DistributionId;
  readonly look: (host: HostFiles) => readonly Place[];
};

/** What a file says of etcd, by its text. */
export function placeAt(host: HostFiles, path: string, evaluate: (text: string) => Outcome): Place {
  const read = host.read(path);
  return { path, outcome: read.state === 'text' ? evaluate(read.text) : unread(path, read) };
}

/** Those of these places that are there; the first one when none is. */
export function presentOf(places: readonly Place[]): readonly Place[] {
  const present = places.filter(({ outcome }) => outcome.state !== 'absent');
  return present.length > 0 ? present : places.slice(0, 1);
}

export const absent: Outcome = { state: 'absent', reason: 'no such file' };

export const notEtcd = (reason: string): Outcome => ({ state: 'not-etcd', reason });

export function unread(path: string, read: Unread): Outcome {
  if (read.state === 'absent') return absent;
  if (read.state === 'denied') return { state: 'denied', reason: `permission denied: ${path}` };
  return { state: 'unusable', reason: `${path} ${read.reason}` };
}
