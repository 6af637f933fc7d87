import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { endpointOf } from '../../model/commands/endpoint.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Connection } from './connection.ts';
import { endpointKey } from './endpoint.ts';
import { EtcdError } from './etcd-error.ts';
import type { ClientContext } from './grpc/caller.ts';
import { createEtcdClient } from './grpc/etcd-client.ts';
import type { MeantMember, MemberContext } from './grpc/member-caller.ts';
import { passwordRuleFor } from './grpc/password-rule.ts';
import { createTokens } from './grpc/tokens.ts';
import { createWritingClient } from './grpc/writing-client.ts';
import { memberAddressesOf } from './member-addresses.ts';
import { openTlsStore } from './tls-store.ts';

/** Clients of members: the same one each time, opened when it is first wanted. What is about a member goes to that member or fails. */
export type MemberClients = ReturnType<typeof createMemberClients>;

type KnownMembers = Pick<ClusterView, 'members' | 'clusterId'>;

/** What the clients of a connection share. */
export const clientContextOf = (connection: Connection): ClientContext => ({
  dialTimeoutMs: connection.dialTimeoutMs,
  tls: openTlsStore(connection.tls),
  tokens: createTokens(connection.user, passwordRuleFor(connection)),
});

export function createMemberClients(first: KnownMembers, connection: Connection) {
  let view = first;
  const context = clientContextOf(connection);
  const open: { readonly close: () => void }[] = [];
  const perMember = <Client extends { readonly close: () => void }>(
    create: (endpoint: string, context: MemberContext) => Client,
  ) => {
    const known = new Map<string, Client>();
    const opened = (memberId: string): Client => {
      let seen: { readonly in: KnownMembers; readonly member: MeantMember } | undefined;
      const member = () => {
        if (seen?.in !== view) seen = { in: view, member: memberIn(view, memberId, connection) };
        return seen.member;
      };
      const client = create(endpointIn(view, memberId), { ...context, member });
      open.push(client);
      return client;
    };
    return (memberId: string) => getOrCreate(known, memberId, () => opened(memberId));
  };
  return {
    client: perMember(createEtcdClient),
    /** For the calls that write. */
    writer: perMember(createWritingClient),
    /** Takes a newer view: it may have other members, and other addresses of the same ones. */
    see(newer: KnownMembers) {
      view = newer;
    },
    close() {
      for (const client of open) client.close();
    },
  };
}

function memberIn(view: KnownMembers, id: string, { endpoints: given, commandTimeoutMs }: Connection): MeantMember {
  const endpoint = endpointIn(view, id);
  const { members, clusterId } = view;
  const owners = new Map(members.map((member) => [endpointKey(member.sample.endpoint), member.id]));
  const known = { given, owners, ids: new Set(owners.values()) };
  const sample = members.find((member) => member.id === id)?.sample;
  // A given endpoint of which no member is known may be its own address, when it answered at another one last.
  const unowned = given.filter((address) => !owners.has(endpointKey(address)));
  const all = [endpoint, ...(sample === undefined ? [] : memberAddressesOf(sample, known)), ...unowned];
  return {
    id,
    clusterId,
    addresses: all.filter((url, at) => all.findIndex((other) => endpointKey(other) === endpointKey(url)) === at),
    nameOf: (other) => members.find((member) => member.id === other)?.label ?? `the unknown member ${other}`,
    withinMs: commandTimeoutMs,
  };
}

function endpointIn({ members }: Pick<ClusterView, 'members'>, memberId: string): string {
  const member = members.find(({ id }) => id === memberId);
  if (!member) throw new Error(`member ${memberId} is not in the view`);
  const endpoint = endpointOf(member);
  if (endpoint === undefined)
    throw new EtcdError('other', 'only its metrics URL is known: pass its endpoint with --endpoints');
  return endpoint;
}
