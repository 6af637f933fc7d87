import type { Scraper } from '../../etcd/metrics/scrape.ts';
import { toEndpointKey } from '../../etcd/transport/endpoint.ts';
import type { ClientContext } from '../../etcd/transport/grpc/caller.ts';
import { createEtcdClient, type EtcdClient, type ListedMember } from '../../etcd/transport/grpc/etcd-client.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { getRemainingMs, waitAtMost } from '../../system/deadline.ts';
import type { PeerDaemonAccess } from '../peer-daemons/peer-daemons.ts';
import type { KnownCluster } from './known-cluster.ts';
import { createMemberPoll, type MemberPoll } from './member-poll.ts';
import type { MetricsUrls } from './metrics-urls.ts';
import type { PrivatePorts } from './private-ports.ts';
import { createSharedAddresses } from './shared-addresses.ts';
import { createSharedPages } from './shared-pages.ts';

type MemberPollsContext = {
  readonly cluster: KnownCluster;
  readonly privatePorts: PrivatePorts;
  readonly endpoints: readonly string[];
  readonly clientContext: ClientContext;
  /** If undefined, no metrics are read. */
  readonly scraper: Scraper | undefined;
  /** Creates a scraper with its own connections. */
  readonly openScraper: () => Scraper;
  readonly metricsUrls: MetricsUrls;
  readonly peerDaemons: PeerDaemonAccess | undefined;
  /** Called when the poll of one member ends. The client is undefined if the member is unreachable. */
  readonly onPolled: (member: MemberSample, client: EtcdClient | undefined) => void;
};

/** Behind a shared address a scrape needs several connections, so a failure means less and is retried sooner. */
const sharedPauseMs = 5_000;

/** Polls all members and owns their connections. */
export function createMemberPolls(context: MemberPollsContext) {
  const { cluster, endpoints, clientContext, scraper, metricsUrls, peerDaemons } = context;
  const clients = new Map<string, EtcdClient>();
  const polls = new Map<string, MemberPoll>();
  /** The keys of the clients used for the current sample. */
  const used = new Set<string>();
  const shared = createSharedAddresses(endpoints, clientContext);
  const pages = createSharedPages(context.openScraper);

  const client = (endpoint: string): EtcdClient => {
    const key = toEndpointKey(endpoint);
    used.add(key);
    return clients.getOrInsertComputed(key, () => createEtcdClient(endpoint, clientContext));
  };

  const openPoll = (id: string): MemberPoll => {
    const pinned = shared.getPinned(id);
    return createMemberPoll({
      client: pinned === undefined ? client : () => pinned,
      scraper: scraper && (pinned === undefined ? scraper : pages.createScraper(id, pinned.endpoint, scraper)),
      metricsPauseMs: pinned && sharedPauseMs,
      metricsUrls,
      peerDaemons,
      recordResponse: cluster.recordResponse,
    });
  };

  const findClient = (id: string): EtcdClient | undefined => {
    const endpoint = polls.get(id)?.activeEndpoint();
    return endpoint === undefined ? undefined : (shared.getPinned(id) ?? client(endpoint));
  };

  const rounds = createPollRounds(async (member, deadlineAt) => {
    const pinned = shared.getPinned(member.id);
    const addresses = pinned === undefined ? context.privatePorts.listAddresses(member) : [pinned.endpoint];
    const memberPoll = polls.getOrInsertComputed(member.id, () => openPoll(member.id));
    const request = { member, clusterId: cluster.clusterId() ?? '', addresses, deadlineAt };
    const polled = await memberPoll.poll({ ...request, isPrivate: context.privatePorts.isPrivate(member) });
    const responderId = polled.statusError && cluster.findResponder(member);
    const sample = responderId ? { ...polled, responderId } : polled;
    context.privatePorts.recordPoll(sample);
    context.onPolled(sample, findClient(member.id));
    return sample;
  });

  /** Polls the members that are missing from `samples`, and adds them. */
  const poll = async (deadlines: RoundDeadlines, samples: Map<string, MemberSample>): Promise<void> => {
    const members = cluster.members().filter(({ id }) => !samples.has(id));
    for (const sample of await rounds.poll(members, deadlines)) samples.set(sample.id, sample);
  };

  const resetMember = (id: string) => {
    polls.delete(id);
    rounds.resetMember(id);
  };

  return {
    client,
    poll,
    wasShared: shared.wasShared,
    /** Returns undefined while the member is unreachable. */
    findClient,
    /** Looks for unreachable members behind the configured addresses, and polls any that it finds again. */
    searchSharedAddresses: async (samples: Map<string, MemberSample>, timeoutMs: number): Promise<void> => {
      const polled = [...samples.values()];
      for (const id of shared.releaseUnneeded(polled)) resetMember(id);
      const found = await shared.search(polled, cluster.clusterId());
      for (const id of found) {
        resetMember(id);
        samples.delete(id);
      }
      const deadlineAt = performance.now() + timeoutMs;
      if (found.length > 0) await poll({ deadlineAt, shortDeadlineAt: deadlineAt }, samples);
    },
    /** Forgets members that are gone, and closes the clients that were not used for this sample. */
    closeUnused: (): void => {
      const ids = new Set(cluster.members().map(({ id }) => id));
      for (const id of polls.keys()) if (!ids.has(id)) polls.delete(id);
      for (const tracker of [rounds, shared, pages]) tracker.retain((id) => ids.has(id));
      if (rounds.takeReusedFlag()) return;
      for (const [key, etcd] of clients) {
        if (used.has(key)) continue;
        etcd.close();
        clients.delete(key);
      }
      used.clear();
    },
    /** Closes every connection. The next call opens a new one. */
    drop: (): void => {
      for (const etcd of clients.values()) etcd.close();
      shared.drop();
      pages.retain(() => false);
    },
  };
}

/** In monotonic ms. `shortDeadlineAt` applies to members that timed out in the last round. */
export type RoundDeadlines = { readonly deadlineAt: number; readonly shortDeadlineAt: number };

/**
 * Polls all members in rounds. A round waits only briefly for a member that timed out last time, so that a dead member
 * does not delay every sample. Its poll continues in the background, and rounds wait for it again once it ends without
 * a timeout. `pollMember` must settle by the deadline.
 */
export function createPollRounds(pollMember: (member: ListedMember, deadlineAt: number) => Promise<MemberSample>) {
  const inFlight = new Map<string, Promise<MemberSample>>();
  const timedOut = new Map<string, MemberSample>();
  let hasReusedPoll = false;

  const startPoll = (member: ListedMember, deadlineAt: number): Promise<MemberSample> => {
    const running = inFlight.get(member.id);
    if (running !== undefined) {
      hasReusedPoll = true;
      return running;
    }
    const pending: Promise<MemberSample> = pollMember(member, deadlineAt)
      .then((sample) => {
        if (inFlight.get(member.id) !== pending) return sample;
        if (sample.statusError?.kind === 'timeout') timedOut.set(member.id, sample);
        else timedOut.delete(member.id);
        return sample;
      })
      .finally(() => inFlight.get(member.id) === pending && inFlight.delete(member.id));
    inFlight.set(member.id, pending);
    return pending;
  };

  return {
    poll: async (members: readonly ListedMember[], { deadlineAt, shortDeadlineAt }: RoundDeadlines) => {
      const results = new Map<string, MemberSample>();
      const timedOutBefore = new Map(timedOut);
      const pending = members.map(async (member) => {
        results.set(member.id, await startPoll(member, deadlineAt));
      });
      await Promise.all(pending.filter((_, index) => !timedOutBefore.has(members[index]?.id ?? '')));
      await waitAtMost(Promise.all(pending), getRemainingMs(shortDeadlineAt));
      const getSample = (member: ListedMember) =>
        results.get(member.id) ?? reuseFailure(timedOutBefore.get(member.id), member);
      return members.flatMap((member) => getSample(member) ?? []);
    },
    /** Whether a round has reused a poll of an earlier round since the last call. */
    takeReusedFlag: () => {
      const wasReused = hasReusedPoll;
      hasReusedPoll = false;
      return wasReused;
    },
    /** Makes the next round start a new poll of this member and wait for it. */
    resetMember: (id: string) => {
      inFlight.delete(id);
      timedOut.delete(id);
    },
    retain: (isKnown: (id: string) => boolean) => {
      for (const id of timedOut.keys()) if (!isKnown(id)) timedOut.delete(id);
    },
  };
}

/** Returns the last failed sample with the member's current name and URLs. */
function reuseFailure(sample: MemberSample | undefined, member: ListedMember): MemberSample | undefined {
  const { name, peerUrls, clientUrls } = member;
  return sample && { ...sample, name, peerUrls, clientUrls };
}
