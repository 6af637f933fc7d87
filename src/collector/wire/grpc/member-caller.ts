import { getOrCreate } from '../../../model/basics/get-or-create.ts';
import { errorMessage } from '../../../text/errors.ts';
import { EtcdError } from '../etcd-error.ts';
import { type Ask, type ClientContext, createCaller, OtherServer } from './caller.ts';
import type { Http2Link } from './http2-link.ts';
import type { Answerer } from './sender.ts';

/** A member that is meant, and not whoever answers at an address: behind a load balancer each connection may lead to another one. */
export type MeantMember = {
  readonly id: string;
  readonly clusterId: string | undefined;
  /** Where it may answer, best first. */
  readonly addresses: readonly string[];
  /** What people call a member. */
  readonly nameOf: (memberId: string) => string;
  /** How long a server may take to say which member it is. */
  readonly withinMs: number;
};

export type MemberContext = ClientContext & {
  /** The member as it is known now. Without it whoever answers at the endpoint will do. */
  readonly member?: (() => MeantMember) | undefined;
};

export type MemberCaller = {
  /** For what any member of the cluster can answer. */
  readonly ask: Ask;
  /** For what changes the member or is about it: the call goes to this member or fails. */
  readonly askMember: Ask;
  /** The link to the endpoint. */
  readonly link: Http2Link;
  readonly close: () => void;
};

/** Each address costs time when it does not answer. */
const mostAddresses = 8;

/** Makes the calls to a member, at the first of its addresses that leads to it. */
export function createMemberCaller(endpoint: string, context: MemberContext): MemberCaller {
  const atEndpoint = createCaller(endpoint, context);
  const callers = new Map([[endpoint, atEndpoint]]);
  const close = () => {
    for (const { link } of callers.values()) link.drop();
  };
  const { link } = atEndpoint;
  const { member: meant } = context;
  if (meant === undefined) return { ask: atEndpoint.ask, askMember: atEndpoint.ask, link, close };

  let last: string | undefined;
  const callerAt = (address: string) => getOrCreate(callers, address, () => createCaller(address, context));
  /** The address where the member was found last comes first, as long as it is one of its addresses. */
  const addressesOf = ({ addresses }: MeantMember): string[] =>
    addresses.toSorted((a, b) => Number(b === last) - Number(a === last)).slice(0, mostAddresses);

  /** Makes a call at the first address whose server is not refused. */
  const where =
    (whyNotIn: (member: MeantMember, from: Answerer) => string | undefined): Ask =>
    async (call, deadlineMs, signal) => {
      const member = meant();
      const wanted = { withinMs: member.withinMs, whyNot: (from: Answerer) => whyNotIn(member, from) };
      const problems: string[] = [];
      for (const address of addressesOf(member)) {
        let isReached = false;
        const reached: typeof call = (connection, options) => {
          isReached = true;
          last = address;
          return call(connection, options);
        };
        try {
          return await callerAt(address).ask(reached, deadlineMs, signal, wanted);
        } catch (error) {
          // A member that does not answer at its own address is down, and no other address is wanted.
          const isElsewhere = error instanceof OtherServer || problems.length > 0;
          if (isReached || signal?.aborted === true || !isElsewhere) throw error;
          problems.push(errorMessage(error));
        }
      }
      const what = `no known address reaches ${member.nameOf(member.id)}`;
      throw new EtcdError('other', `${what} (${problems.join('; ')}): pass its own address with --endpoints`);
    };
  return { ask: where(otherCluster), askMember: where(otherMember), link, close };
}

const otherCluster = ({ clusterId }: MeantMember, from: Answerer): string | undefined =>
  clusterId === undefined || clusterId === from.clusterId ? undefined : `another cluster (${from.clusterId})`;

const otherMember = (member: MeantMember, from: Answerer): string | undefined =>
  otherCluster(member, from) ?? (from.memberId === member.id ? undefined : member.nameOf(from.memberId));
