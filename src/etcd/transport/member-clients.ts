import { getApiEndpoint } from '../../model/commands/endpoint.ts';
import { isOutOfReach } from '../../model/sample/access.ts';
import { explainOutOfReach } from '../../model/view/members/members.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Connection } from './connection.ts';
import { toEndpointKey } from './endpoint.ts';
import { EtcdError } from './etcd-error.ts';
import type { ClientContext } from './grpc/caller.ts';
import { createPasswordRule, createTokenCache } from './grpc/credentials.ts';
import { createEtcdClient, type EtcdClient } from './grpc/etcd-client.ts';
import type { MemberContext, TargetMember } from './grpc/member-caller.ts';
import { createWritingClient, type WritingClient } from './grpc/writing-client.ts';
import { listMemberAddresses } from './member-addresses.ts';
import { openTlsStore } from './tls-store.ts';

/** One lazily opened client per member. A member-specific call reaches that member or fails. */
export type MemberClients = {
  readonly client: (memberId: string) => EtcdClient;
  readonly writer: (memberId: string) => WritingClient;
  /** A newer view can have different members or addresses. */
  readonly setView: (newer: KnownMembers) => void;
  readonly close: () => void;
};

type KnownMembers = Pick<ClusterView, 'members' | 'clusterId' | 'fallbackReason'>;

export const createClientContext = (connection: Connection): ClientContext => ({
  dialTimeoutMs: connection.dialTimeoutMs,
  tls: openTlsStore(connection.tls),
  tokens: createTokenCache(connection.user, createPasswordRule(connection)),
});

export function createMemberClients(initialView: KnownMembers, connection: Connection): MemberClients {
  let view = initialView;
  const context = createClientContext(connection);
  const openClients: { readonly close: () => void }[] = [];
  const perMember = <Client extends { readonly close: () => void }>(
    create: (endpoint: string, context: MemberContext) => Client,
  ) => {
    const clients = new Map<string, Client>();
    const openClient = (memberId: string): Client => {
      let cached: { readonly view: KnownMembers; readonly member: TargetMember } | undefined;
      const member = () => {
        if (cached?.view !== view) cached = { view, member: toTargetMember(view, memberId, connection) };
        return cached.member;
      };
      const client = create(requireEndpoint(view, memberId), { ...context, member });
      openClients.push(client);
      return client;
    };
    return (memberId: string) => clients.getOrInsertComputed(memberId, () => openClient(memberId));
  };
  return {
    client: perMember(createEtcdClient),
    writer: perMember(createWritingClient),
    setView(newer: KnownMembers) {
      view = newer;
    },
    close() {
      for (const client of openClients) client.close();
    },
  };
}

function toTargetMember(view: KnownMembers, id: string, { endpoints, commandTimeoutMs }: Connection): TargetMember {
  const endpoint = requireEndpoint(view, id);
  const { members, clusterId } = view;
  const owners = new Map(members.map((member) => [toEndpointKey(member.sample.endpoint), member.id]));
  const known = { endpoints, owners, ids: new Set(owners.values()) };
  const sample = members.find((member) => member.id === id)?.sample;
  // A configured endpoint without a known member can also belong to this one.
  const unowned = endpoints.filter((address) => !owners.has(toEndpointKey(address)));
  const urls = [endpoint, ...(sample === undefined ? [] : listMemberAddresses(sample, known)), ...unowned];
  const keys = urls.map(toEndpointKey);
  return {
    id,
    clusterId,
    addresses: urls.filter((url, index) => keys.indexOf(toEndpointKey(url)) === index),
    getLabel: (other) => members.find((member) => member.id === other)?.label ?? `the unknown member ${other}`,
    timeoutMs: commandTimeoutMs,
  };
}

function requireEndpoint({ members, fallbackReason }: KnownMembers, memberId: string): string {
  const member = members.find(({ id }) => id === memberId);
  if (!member) throw new Error(`member ${memberId} is not in the view`);
  if (isOutOfReach(member.sample)) throw new EtcdError('address', explainOutOfReach([member]));
  const endpoint = getApiEndpoint(member);
  if (endpoint === undefined)
    throw new EtcdError(
      'other',
      `only its metrics URL is known: ${fallbackReason ?? 'pass its endpoint with --endpoints'}`,
    );
  return endpoint;
}
