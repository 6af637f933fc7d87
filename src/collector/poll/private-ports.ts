import { toSampleError } from '../../etcd/transport/etcd-error.ts';
import type { EtcdClient, ListedMember } from '../../etcd/transport/grpc/etcd-client.ts';
import { isRefusal } from '../../model/sample/access.ts';
import { advertisesLoopback, areAllOnLoopback, isLoopbackUrl } from '../../model/sample/client-urls.ts';
import type { MemberSample, SampleError } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import type { KnownCluster } from './known-cluster.ts';

/** Decides which members serve clients only on their own host, by design. */
export type PrivatePorts = {
  /** The local member responds on loopback, so no poll shows whether it listens elsewhere too. */
  readonly testLocalMember: (client: (endpoint: string) => EtcdClient) => Promise<void>;
  readonly recordPoll: (member: MemberSample) => void;
  readonly isPrivate: (member: ListedMember) => boolean;
  /** An error at an address on which the local member never listens would mislead. */
  readonly listAddresses: (member: ListedMember) => readonly string[];
};

const timeoutMs = 1000;
/** The member's own host responds at once. */
const waitMs = 200;

/**
 * With k0s, each member that advertises loopback has a private port. Elsewhere all must advertise it, and one that
 * listens on another address shows that its URL is a mistake.
 */
export function createPrivatePorts(cluster: KnownCluster, isByDistribution: boolean): PrivatePorts {
  /** The members that accept clients at a routable address, and the tests for that. The keys include the URLs. */
  const open = new Set<string>();
  const tests = new Map<string, Promise<void>>();
  const toKey = ({ id, clientUrls }: ListedMember) => `${id} ${clientUrls}`;
  const isOpen = (member: ListedMember) => open.has(toKey(member));
  const isLocal = (member: ListedMember) => isLoopbackUrl(cluster.addresses(member)[0] ?? '');
  const servesOnlyLoopback = (member: ListedMember) =>
    advertisesLoopback(member) &&
    !isOpen(member) &&
    (isByDistribution || (areAllOnLoopback(cluster.members()) && !cluster.members().some(isOpen)));

  async function testAddress(member: ListedMember, client: (endpoint: string) => EtcdClient): Promise<void> {
    const address = cluster.addresses(member).find((url) => !isLoopbackUrl(url));
    const error =
      address &&
      (await client(address)
        .status(timeoutMs)
        .then(() => undefined, toSampleError));
    if (address && (!error || isListening(error))) open.add(toKey(member));
  }

  return {
    testLocalMember: async (client: (endpoint: string) => EtcdClient): Promise<void> => {
      const members = cluster.members();
      if (isByDistribution || members.length < 2 || !areAllOnLoopback(members)) return;
      const start = (member: ListedMember) =>
        tests.getOrInsertComputed(toKey(member), () => testAddress(member, client));
      await waitAtMost(Promise.all(members.filter(isLocal).map(start)), waitMs);
    },
    recordPoll: (member: MemberSample): void => {
      const isAccepted = member.status !== undefined || isListening(member.statusError);
      if (isAccepted && advertisesLoopback(member) && !isLoopbackUrl(member.endpoint)) open.add(toKey(member));
    },
    isPrivate: (member: ListedMember): boolean => servesOnlyLoopback(member) && !isLocal(member),
    listAddresses: (member: ListedMember): readonly string[] =>
      cluster.addresses(member).filter((url) => isLoopbackUrl(url) || !isLocal(member) || !servesOnlyLoopback(member)),
  };
}

const isListening = (error: SampleError | undefined): boolean => error?.kind === 'tls' || isRefusal(error);
