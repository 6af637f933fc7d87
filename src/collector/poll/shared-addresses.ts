import { toEndpointKey } from '../../etcd/transport/endpoint.ts';
import type { ClientContext } from '../../etcd/transport/grpc/caller.ts';
import { createEtcdClient, type EtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { listExclusiveAddresses } from '../../etcd/transport/member-addresses.ts';
import { isStatusDenied, isUnstarted } from '../../model/sample/access.ts';
import { getPeerLinkState, listMetricSets } from '../../model/sample/peer-link-state.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { getRemainingMs, hasTimeLeft } from '../../system/deadline.ts';

type Search = {
  readonly members: readonly MemberSample[];
  readonly clusterId: string | undefined;
  readonly deadlineAt: number;
};

/** If this many parallel connections all reach one member, the address is assumed to be that member's. */
const batchSize = 6;
/** With 24 connections, a random load balancer misses a given one of three members once in 17,000 searches. */
const maxRounds = 4;
const searchMs = 1_000;
/** How often a member with a pinned connection is retried at its own address. */
const retryDirectMs = 10_000;
/** The pause between searches for the same members, depending on whether any address is known to be shared. */
const pauseMs = { shared: 5_000, single: 60_000 };

/**
 * Handles configured addresses that lead to several members, such as a Service or a load balancer. If members are
 * otherwise unreachable, it opens several connections there and pins one to each member.
 */
export function createSharedAddresses(endpoints: readonly string[], context: ClientContext) {
  const pinned = new Map<string, EtcdClient>();
  const shared = new Set<string>();
  /** Whether each member's last response came over a pinned connection. */
  const wasPinned = new Map<string, boolean>();
  /** Pinned members that have since responded at their own address. */
  const direct = new Set<string>();
  let directTriedMono = performance.now();
  /** Whether some connections of the last search failed. They could have led to other members. */
  let hadFailures = false;
  let last = { missing: new Set<string>(), mono: Number.NEGATIVE_INFINITY };

  /** Opens a connection and identifies its member. Later calls reach that member or fail. */
  const connect = async (endpoint: string, clusterId: string | undefined, deadlineAt: number) => {
    const member = { id: '', clusterId, addresses: [endpoint], getLabel: () => 'another member', timeoutMs: searchMs };
    const client = createEtcdClient(endpoint, { ...context, member: () => member });
    try {
      member.id = (await client.memberList(getRemainingMs(deadlineAt))).from.memberId;
      return [{ id: member.id, client }];
    } catch {
      client.close();
      return [];
    }
  };

  const searchEndpoint = async (endpoint: string, missing: readonly MemberSample[], search: Search) => {
    const atEndpoint = search.members.filter((member) => isUp(member) && toEndpointKey(member.endpoint) === endpoint);
    const targets = new Set([...missing, ...atEndpoint].map(({ id }) => id));
    const seen = new Set(atEndpoint.map(({ id }) => id));
    const found: string[] = [];
    const pinOrClose = (id: string, client: EtcdClient): void => {
      if (shared.has(endpoint) && targets.has(id) && !pinned.has(id)) {
        pinned.set(id, client);
        found.push(id);
      } else client.close();
    };
    const isDone = () => [...targets].every((id) => pinned.has(id));
    for (let round = 0; round < maxRounds && !isDone() && hasTimeLeft(search.deadlineAt); round += 1) {
      const attempts = Array.from({ length: batchSize }, () => connect(endpoint, search.clusterId, search.deadlineAt));
      const opened = (await Promise.all(attempts)).flat();
      for (const { id } of opened) seen.add(id);
      hadFailures = opened.length < batchSize;
      if (seen.size > 1) shared.add(endpoint);
      for (const { id, client } of opened) pinOrClose(id, client);
      if (!shared.has(endpoint) || opened.length === 0) break;
    }
    return found;
  };

  /** Whether to search for a member: it is unreachable but not known to be down, or its metrics URL served another. */
  const isMissing = (member: MemberSample, members: readonly MemberSample[]): boolean => {
    if (pinned.has(member.id) || isUnstarted(member)) return false;
    if (isUp(member))
      return (member.metricsError?.attempts ?? []).some(
        ({ url, code }) => url === `${member.endpoint}/metrics` && code === 'other-member',
      );
    // If others respond at their own addresses, this member will too when it is back.
    const isListUsable = members.some((other) => isUp(other) && !endpoints.includes(toEndpointKey(other.endpoint)));
    if (isListUsable && !wasPinned.get(member.id)) return false;
    return getPeerLinkState(member.id, listMetricSets(members)) !== 'lost';
  };

  /** Runs in the background, so that an unresponsive address cannot delay a sample. */
  const tryDirectAddresses = (member: MemberSample, members: readonly MemberSample[]) => {
    for (const address of listExclusiveAddresses(member, members).filter((url) => !shared.has(toEndpointKey(url)))) {
      const client = createEtcdClient(address, { ...context, onDisconnect: undefined });
      void client
        .memberList(searchMs)
        .then(({ from }) => from.memberId === member.id && direct.add(member.id))
        .catch(() => undefined)
        .finally(client.close);
    }
  };

  const release = (id: string) => {
    pinned.get(id)?.close();
    pinned.delete(id);
  };

  return {
    getPinned: (id: string): EtcdClient | undefined => pinned.get(id),
    /** Whether the member's last response came through a shared address. */
    wasShared: (id: string): boolean => wasPinned.get(id) === true,
    /** Unpins members that did not respond or are now directly reachable, and returns their IDs. */
    releaseUnneeded: (members: readonly MemberSample[]): string[] => {
      for (const { id } of members.filter(isUp)) wasPinned.set(id, pinned.has(id));
      const unneeded = members.filter((member) => pinned.has(member.id) && (!isUp(member) || direct.has(member.id)));
      direct.clear();
      for (const { id } of unneeded) release(id);
      if (performance.now() - directTriedMono >= retryDirectMs) {
        directTriedMono = performance.now();
        for (const member of members) if (pinned.has(member.id)) tryDirectAddresses(member, members);
      }
      return unneeded.map(({ id }) => id);
    },
    /** Returns the IDs of newly pinned members. Opens no connections while all members respond. */
    search: async (members: readonly MemberSample[], clusterId: string | undefined): Promise<string[]> => {
      const missing = members.filter((member) => isMissing(member, members));
      const isNew = missing.some(({ id }) => !last.missing.has(id));
      const isDue = performance.now() - last.mono >= (shared.size > 0 || hadFailures ? pauseMs.shared : pauseMs.single);
      last = { ...last, missing: new Set(missing.map(({ id }) => id)) };
      if (missing.length === 0 || !(isNew || isDue)) return [];
      const search = { members, clusterId, deadlineAt: performance.now() + searchMs };
      const addresses = endpoints.filter((endpoint) => shared.has(endpoint) || canBeShared(endpoint, members));
      const found = (await Promise.all(addresses.map((endpoint) => searchEndpoint(endpoint, missing, search)))).flat();
      for (const id of found) {
        wasPinned.set(id, true);
        last.missing.delete(id);
      }
      if (addresses.length > 0) last.mono = performance.now();
      return found;
    },
    retain: (isKnown: (id: string) => boolean): void => {
      for (const id of wasPinned.keys()) {
        if (isKnown(id)) continue;
        release(id);
        wasPinned.delete(id);
      }
    },
    drop: (): void => {
      for (const client of pinned.values()) client.close();
    },
  };
}

const isUp = (member: MemberSample): boolean => member.status !== undefined || isStatusDenied(member);

/** Whether a member responds at the endpoint without being the only one to advertise it. */
const canBeShared = (endpoint: string, members: readonly MemberSample[]): boolean =>
  members.some(
    (member) =>
      isUp(member) &&
      toEndpointKey(member.endpoint) === endpoint &&
      !listExclusiveAddresses(member, members).map(toEndpointKey).includes(endpoint),
  );
