import { refusesStatus, unstarted } from '../../model/sample/access.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { hasTime, timeLeft } from '../../system/deadline.ts';
import { endpointKey } from '../wire/endpoint.ts';
import type { ClientContext } from '../wire/grpc/caller.ts';
import { createEtcdClient, type EtcdClient } from '../wire/grpc/etcd-client.ts';
import { ownAddressesOf } from '../wire/member-addresses.ts';
import { linkTo, pagesOf } from './peer-links.ts';

/** Connections that are opened at once. When all of them lead to one member, the address is taken for that of this member. */
const atOnce = 6;
/** A load balancer that chooses by chance misses one of three members in 24 connections once in 17,000 times. */
const mostRounds = 4;
const searchMs = 1_000;
/** How often a member with a kept connection is tried at its own address. */
const ownAgainMs = 10_000;
/** The pause between searches while the same members are missing: where an address is known to lead to several members, and where none is. */
const pauseMs = { shared: 5_000, single: 60_000 };

/**
 * Given addresses that lead to several members in turn: a Kubernetes Service, a load balancer. When members do not answer elsewhere, a few
 * connections are opened there, each is asked who answers, and one is kept for each member.
 */
export function createSharedAddresses(given: readonly string[], context: ClientContext) {
  const kept = new Map<string, EtcdClient>();
  const shared = new Set<string>();
  /** For each member that has answered: whether it did so last over a kept connection. */
  const wasKept = new Map<string, boolean>();
  /** Members with a kept connection that have answered at their own address since. */
  const atOwnAddress = new Set<string>();
  let ownTriedMono = performance.now();
  /** Whether connections of the last search got no answer in time: they may have led to other members. */
  let isUnsure = false;
  let last = { missing: new Set<string>(), mono: Number.NEGATIVE_INFINITY };

  /** A new connection and who answers there. From then on its calls go to that member or fail. */
  const connect = async (endpoint: string, clusterId: string | undefined, until: number) => {
    const member = { id: '', clusterId, addresses: [endpoint], nameOf: () => 'another member', withinMs: searchMs };
    const client = createEtcdClient(endpoint, { ...context, member: () => member });
    try {
      member.id = (await client.memberList(timeLeft(until))).from.memberId;
      return [{ id: member.id, client }];
    } catch {
      client.close();
      return [];
    }
  };

  const searchAt = async (endpoint: string, missing: readonly MemberSample[], at: Search): Promise<string[]> => {
    const there = at.members.filter((one) => answers(one) && endpointKey(one.endpoint) === endpoint);
    const wanted = new Set([...missing, ...there].map(({ id }) => id));
    const seen = new Set(there.map(({ id }) => id));
    const found: string[] = [];
    const isDone = () => [...wanted].every((id) => kept.has(id));
    for (let round = 0; round < mostRounds && !isDone() && hasTime(at.until); round += 1) {
      const tries = Array.from({ length: atOnce }, () => connect(endpoint, at.clusterId, at.until));
      const opened = (await Promise.all(tries)).flat();
      for (const { id } of opened) seen.add(id);
      isUnsure = opened.length < atOnce;
      if (seen.size > 1) shared.add(endpoint);
      for (const { id, client } of opened) {
        if (shared.has(endpoint) && wanted.has(id) && !kept.has(id)) {
          kept.set(id, client);
          found.push(id);
        } else client.close();
      }
      if (!shared.has(endpoint) || opened.length === 0) break;
    }
    return found;
  };

  /** One that its peers have lost is behind no address. One that answers is missing when its metrics page is that of another member. */
  const isMissing = (member: MemberSample, members: readonly MemberSample[]): boolean => {
    if (kept.has(member.id) || unstarted(member)) return false;
    if (answers(member))
      return (member.metricsError?.attempts ?? []).some(
        ({ url, code }) => url === `${member.endpoint}/metrics` && code === 'other-member',
      );
    // Where others answer at their own addresses, this one will too when it is back.
    const isListGood = members.some((one) => answers(one) && !given.includes(endpointKey(one.endpoint)));
    return (!isListGood || wasKept.get(member.id) === true) && linkTo(member.id, pagesOf(members)) !== 'lost';
  };

  /** Nobody waits for this: an address without an answer must not delay a sample. */
  const tryOwnAddresses = (member: MemberSample, members: readonly MemberSample[]) => {
    for (const address of ownAddressesOf(member, members).filter((url) => !shared.has(endpointKey(url)))) {
      const client = createEtcdClient(address, { ...context, onLost: undefined });
      void client
        .memberList(searchMs)
        .then(({ from }) => from.memberId === member.id && atOwnAddress.add(member.id))
        .catch(() => undefined)
        .finally(client.close);
    }
  };

  const release = (id: string) => {
    kept.get(id)?.close();
    kept.delete(id);
  };

  return {
    /** The connection that is kept for this member. */
    clientOf: (id: string): EtcdClient | undefined => kept.get(id),
    /** Whether the last answer of this member came through an address that leads to several. */
    wasShared: (id: string): boolean => wasKept.get(id) === true,
    /** Closes the connections of members that have not answered or can be asked at their own address now, and returns their ids. */
    releaseUseless: (members: readonly MemberSample[]): string[] => {
      for (const { id } of members.filter(answers)) wasKept.set(id, kept.has(id));
      const useless = members.filter((one) => kept.has(one.id) && (!answers(one) || atOwnAddress.has(one.id)));
      atOwnAddress.clear();
      for (const { id } of useless) release(id);
      if (performance.now() - ownTriedMono >= ownAgainMs) {
        ownTriedMono = performance.now();
        for (const member of members) if (kept.has(member.id)) tryOwnAddresses(member, members);
      }
      return useless.map(({ id }) => id);
    },
    /** Returns the ids of the members for which a connection is kept from now on. Opens none while all members answer. */
    search: async (members: readonly MemberSample[], clusterId: string | undefined): Promise<string[]> => {
      const missing = members.filter((one) => isMissing(one, members));
      const isNew = missing.some(({ id }) => !last.missing.has(id));
      const isDue = performance.now() - last.mono >= (shared.size > 0 || isUnsure ? pauseMs.shared : pauseMs.single);
      last = { ...last, missing: new Set(missing.map(({ id }) => id)) };
      if (missing.length === 0 || !(isNew || isDue)) return [];
      const at = { members, clusterId, until: performance.now() + searchMs };
      const addresses = given.filter((endpoint) => shared.has(endpoint) || mayBeShared(endpoint, members));
      const found = (await Promise.all(addresses.map((endpoint) => searchAt(endpoint, missing, at)))).flat();
      for (const id of found) {
        wasKept.set(id, true);
        last.missing.delete(id);
      }
      if (addresses.length > 0) last.mono = performance.now();
      return found;
    },
    /** Forgets the members that are no longer known. */
    forget: (isKnown: (id: string) => boolean): void => {
      for (const id of wasKept.keys()) {
        if (isKnown(id)) continue;
        release(id);
        wasKept.delete(id);
      }
    },
    drop: (): void => {
      for (const client of kept.values()) client.close();
    },
  };
}

type Search = {
  readonly members: readonly MemberSample[];
  readonly clusterId: string | undefined;
  readonly until: number;
};

const answers = (member: MemberSample): boolean => member.status !== undefined || refusesStatus(member);

/** Whether a member answers there, and the member list does not have it as the address of that one alone. */
const mayBeShared = (endpoint: string, members: readonly MemberSample[]): boolean =>
  members.some(
    (one) =>
      answers(one) &&
      endpointKey(one.endpoint) === endpoint &&
      !ownAddressesOf(one, members).map(endpointKey).includes(endpoint),
  );
