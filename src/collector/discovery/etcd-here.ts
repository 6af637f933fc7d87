import type { LogPlace } from '../../model/commands/distribution.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import { portOf } from '../../text/host.ts';
import type { Outcome } from './candidate.ts';
import { lookAtProcesses } from './distributions/process.ts';
import { distributions } from './distributions.ts';
import { type EtcdServer, isAdvertised, type OwnAddress, servesAt } from './etcd-server.ts';
import { type HostFiles, openHost } from './host-files.ts';
import { ownAddressesOf } from './own-addresses.ts';
import { logsOfProcess } from './process-logs.ts';
import { isUntrusted } from './process-owner.ts';
import { isSamePlace } from './same-place.ts';

/** An etcd of this host; the paths can be opened from here. */
type EtcdHere = {
  readonly dataDir?: string | undefined;
  /** Where its log is, when that is not in the data directory. */
  readonly walDir?: string | undefined;
  readonly distribution?: DistributionId | undefined;
  /** Where it listens for clients. */
  readonly clientPorts?: readonly number[] | undefined;
  readonly pid?: number | undefined;
  /** Where it writes what it has to say; undefined where that follows from the distribution. */
  readonly logs?: readonly LogPlace[] | undefined;
};

/** What was found on this host of the etcd that is asked. */
export type Search = {
  /** Those behind the endpoints. */
  readonly found: readonly EtcdHere[];
  /** The others of this host, where one of them may be behind an endpoint all the same, through a proxy. */
  readonly others?: readonly EtcdHere[] | undefined;
  /** Why it is not known which one is meant, or that it is not here: a sentence for people. */
  readonly why?: string | undefined;
  /** Whether it may be here all the same. */
  readonly mayBeHere?: boolean | undefined;
};

export type Asked = {
  /** URLs with scheme, host and port. */
  readonly endpoints: readonly string[];
  readonly hostRoot?: string | undefined;
  /** The directories that are known already. */
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  /** How long the addresses of names may be looked up. */
  readonly timeoutMs: number;
};

/** Looks for the etcd of this host that was asked: by its data directory where that is known, else by the endpoints. It never guesses. */
export async function searchEtcdHere(asked: Asked): Promise<Search> {
  const urls = asked.dataDir === undefined ? asked.endpoints.map((endpoint) => new URL(endpoint)) : [];
  const own = (await Promise.all(urls.map((url) => ownAddressesOf(url, asked.timeoutMs)))).flat();
  return runBlockingReads(() => searchFiles(asked, urls, own));
}

function searchFiles(
  { endpoints, hostRoot, dataDir, walDir }: Asked,
  urls: readonly URL[],
  own: readonly OwnAddress[],
): Search {
  const host = openHost(hostRoot);
  const described = describedOn(host);
  const known = (one: Described) => hereBy(host, one, described.servers);
  if (dataDir !== undefined) {
    const one = described.servers.find(
      ({ server }) => server.dataDir !== undefined && isSamePlace(server.dataDir, dataDir),
    );
    const others = described.servers.length > 0 ? { logs: [] } : {};
    return { found: [{ ...(one ? known(one) : others), dataDir, ...(walDir !== undefined && { walDir }) }] };
  }
  // Any user can start an etcd that claims what it likes, but not at a port that another one has.
  const trusted = described.servers.filter(({ isTrusted }) => isTrusted);
  const behind = [
    ...own.flatMap((address) => serversAt(described.servers, address)),
    ...trusted.filter(({ server }) => urls.some((url) => isAdvertised(server, url))),
  ];
  const found = eachOnce(behind).map(known);
  const asked = endpoints.join(', ');
  if (found.length > 1) return { found, why: severalText(found, asked), mayBeHere: true };
  if (found.length === 1) return { found };
  if (own.length === 0) return { found, why: `${asked} is not on this host: run etcdoc there, or pass --data-dir` };
  // Where no etcd is described there is none to take for another one.
  if (described.servers.length === 0 && described.denied === undefined) return { found };
  const others = eachOnce(trusted).map(known);
  const why =
    described.denied === undefined
      ? `no local etcd is known to listen at ${asked}: pass its directory with --data-dir`
      : `cannot determine which local etcd listens at ${asked}: ${described.denied}: run as root, or pass --data-dir`;
  return { found, others, why, mayBeHere: described.denied !== undefined };
}

/** Where many run, the one that is asked must not be left out. */
const mostProcesses = 1000;

type Described = { readonly id: DistributionId; readonly server: EtcdServer; readonly isTrusted: boolean };

/** Every etcd that a file or a process of the host describes, and why one may be missing. */
function describedOn(host: HostFiles) {
  const outcomes = distributions.flatMap(({ id, look }) =>
    (id === 'process' ? lookAtProcesses(host, mostProcesses) : look(host)).map(({ outcome }) => ({ id, outcome })),
  );
  const reasonOf = (outcome: Outcome) =>
    outcome.state === 'denied' && outcome.server === undefined ? [outcome.reason] : [];
  return {
    servers: outcomes.flatMap(({ id, outcome }): Described[] =>
      outcome.server === undefined ? [] : [{ id, server: outcome.server, isTrusted: !isUntrusted(outcome) }],
    ),
    denied: outcomes.flatMap(({ outcome }) => reasonOf(outcome))[0],
  };
}

/** Who serves clients at an address. What runs there counts before what files say, and a process of an untrusted user last. */
function serversAt(all: readonly Described[], address: OwnAddress): readonly Described[] {
  const there = all.flatMap((one) => {
    const how = servesAt(one.server, address);
    return how === undefined ? [] : [{ one, how }];
  });
  const ranks = [
    there.filter(({ one }) => one.server.pid !== undefined && one.isTrusted),
    there.filter(({ one }) => one.server.pid === undefined),
    there,
  ];
  const best = ranks.find((some) => some.length > 0) ?? [];
  const exact = best.filter(({ how }) => how === 'itself');
  return (exact.length > 0 ? exact : best).map(({ one }) => one);
}

/** Without those that describe an earlier one again. */
function eachOnce(all: readonly Described[]): readonly Described[] {
  const inOrder = all.toSorted(
    (a, b) => Number(b.server.dataDir !== undefined) - Number(a.server.dataDir !== undefined),
  );
  return inOrder.filter((one, index) => inOrder.findIndex((other) => isSameEtcd(other.server, one.server)) === index);
}

/** Whether both describe one etcd: by its data, or where these are not known, by a port. */
function isSameEtcd(one: EtcdServer, other: EtcdServer): boolean {
  if (one.dataDir !== undefined && other.dataDir !== undefined) return isSamePlace(one.dataDir, other.dataDir);
  const ports = one.listens.map(portOf);
  return other.listens.some((url) => ports.includes(portOf(url)));
}

/** What is known of it, by the process that runs it and the distribution that has installed it. */
function hereBy(host: HostFiles, { id, server }: Described, all: readonly Described[]): EtcdHere {
  const same = all.filter((one) => isSameEtcd(one.server, server));
  const pid = server.pid ?? same.find((one) => one.server.pid !== undefined)?.server.pid;
  const distribution = same.find((one) => one.id !== 'process')?.id ?? id;
  const logFiles = same.flatMap((one) => one.server.logFiles);
  const logs =
    logFiles.length > 0 ? logFiles.map((files) => ({ files })) : pid && logsOfProcess(host, pid, distribution);
  // The path that a file names holds also after the container has started again.
  const ofFile = same.find((one) => one.server.pid === undefined && one.server.dataDir !== undefined)?.server;
  const dataDir = ofFile?.dataDir ?? server.dataDir;
  const walDir = ofFile?.walDir ?? same.find((one) => one.server.walDir !== undefined)?.server.walDir;
  const clientPorts = [...new Set(server.listens.map(portOf))];
  return { dataDir, walDir, distribution, clientPorts, pid, logs: logs || undefined };
}

const severalText = (found: readonly EtcdHere[], asked: string): string =>
  `${found.length} local etcd servers are behind ${asked}: choose one with --data-dir: ${found.flatMap(({ dataDir }) => dataDir ?? []).join(' or ')}`;
