import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import type { Scraper } from '../metrics/scrape.ts';
import type { PeerDaemonAccess } from '../peer-daemons/peer-daemons.ts';
import { endpointKey } from '../wire/endpoint.ts';
import type { ClientContext } from '../wire/grpc/caller.ts';
import { createEtcdClient, type EtcdClient } from '../wire/grpc/etcd-client.ts';
import type { GivenMetrics } from './given-metrics.ts';
import type { KnownCluster } from './known-cluster.ts';
import { createMemberPoll, type MemberPoll } from './member-poll.ts';
import { createPollRounds, type RoundLimits } from './poll-rounds.ts';
import { createSharedAddresses } from './shared-addresses.ts';
import { createSharedPages } from './shared-pages.ts';

type MemberPollsContext = {
  readonly cluster: KnownCluster;
  readonly given: readonly string[];
  readonly clientContext: ClientContext;
  /** Undefined reads no metrics. */
  readonly scraper: Scraper | undefined;
  /** Makes a scraper with connections of its own. */
  readonly openScraper: () => Scraper;
  readonly givenMetrics: GivenMetrics;
  readonly peerDaemons: PeerDaemonAccess | undefined;
};

/** Behind a shared address a page takes several connections, so that a failure says less than elsewhere. */
const sharedPauseMs = 5_000;

/** The polls of all members, and the connections over which they go. */
export function createMemberPolls(context: MemberPollsContext) {
  const { cluster, given, clientContext, scraper, givenMetrics, peerDaemons } = context;
  const clients = new Map<string, EtcdClient>();
  const polls = new Map<string, MemberPoll>();
  /** The keys of the clients that were used for the present sample. */
  const used = new Set<string>();
  const shared = createSharedAddresses(given, clientContext);
  const pages = createSharedPages(context.openScraper);

  const client = (endpoint: string): EtcdClient => {
    const key = endpointKey(endpoint);
    used.add(key);
    return getOrCreate(clients, key, () => createEtcdClient(endpoint, clientContext));
  };

  const openPoll = (id: string): MemberPoll => {
    const kept = shared.clientOf(id);
    return createMemberPoll({
      client: kept === undefined ? client : () => kept,
      scraper: scraper && (kept === undefined ? scraper : pages.scraperOf(id, kept.endpoint, scraper)),
      metricsPauseMs: kept && sharedPauseMs,
      givenMetrics,
      peerDaemons,
      learnAnswer: cluster.learnAnswer,
    });
  };

  const rounds = createPollRounds((member, deadlineAt) => {
    const kept = shared.clientOf(member.id);
    const addresses = kept === undefined ? cluster.addresses(member) : [kept.endpoint];
    const one = getOrCreate(polls, member.id, () => openPoll(member.id));
    return one.poll({ member, clusterId: cluster.clusterId() ?? '', addresses, deadlineAt });
  });

  /** Polls the members that are not in `samples` yet, and puts them there. */
  const poll = async (limits: RoundLimits, samples: Map<string, MemberSample>): Promise<void> => {
    const members = cluster.members().filter(({ id }) => !samples.has(id));
    for (const sample of await rounds.poll(members, limits)) samples.set(sample.id, sample);
  };

  const beginAnew = (id: string) => {
    polls.delete(id);
    rounds.beginAnew(id);
  };

  return {
    client,
    poll,
    wasShared: shared.wasShared,
    /** The client at which the member has answered last; undefined while it does not answer. */
    clientOf: (id: string): EtcdClient | undefined => {
      const endpoint = polls.get(id)?.answeringAt();
      return endpoint === undefined ? undefined : (shared.clientOf(id) ?? client(endpoint));
    },
    /** Looks for silent members behind the given addresses, and polls those that it finds once more. */
    searchSharedAddresses: async (samples: Map<string, MemberSample>, withinMs: number): Promise<void> => {
      const polled = [...samples.values()];
      for (const id of shared.releaseUseless(polled)) beginAnew(id);
      const found = await shared.search(polled, cluster.clusterId());
      for (const id of found) {
        beginAnew(id);
        samples.delete(id);
      }
      const deadlineAt = performance.now() + withinMs;
      if (found.length > 0) await poll({ deadlineAt, lateMembersAt: deadlineAt }, samples);
    },
    /** Forgets members that are gone, and closes the clients that were not used for this sample. */
    closeUnused: (): void => {
      const ids = new Set(cluster.members().map(({ id }) => id));
      for (const id of polls.keys()) if (!ids.has(id)) polls.delete(id);
      for (const one of [rounds, shared, pages]) one.forget((id) => ids.has(id));
      if (rounds.carriesOver()) return;
      for (const [key, one] of clients) {
        if (used.has(key)) continue;
        one.close();
        clients.delete(key);
      }
      used.clear();
    },
    /** Closes every connection. The next call opens a new one. */
    drop: (): void => {
      for (const one of clients.values()) one.close();
      shared.drop();
      pages.forget(() => false);
    },
  };
}
