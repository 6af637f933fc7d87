import { errorMessage } from '../../../text/errors.ts';
import { EtcdError } from '../etcd-error.ts';
import { type ClientContext, createCaller, type SendCall, WrongServerError } from './caller.ts';
import type { Http2Link } from './http2-link.ts';
import type { Responder } from './responder.ts';

/** The member that a call must reach. Behind a load balancer, each connection can lead to a different one. */
export type TargetMember = {
  readonly id: string;
  readonly clusterId: string | undefined;
  /** Best first. */
  readonly addresses: readonly string[];
  readonly getLabel: (memberId: string) => string;
  /** How long a server has to identify itself. */
  readonly timeoutMs: number;
};

export type MemberContext = ClientContext & {
  /** Returns the target's current details. If omitted, any server at the endpoint is accepted. */
  readonly member?: (() => TargetMember) | undefined;
};

export type MemberCaller = {
  /** For calls that any member of the cluster can serve. */
  readonly send: SendCall;
  /** For member-specific calls, which reach the target or fail. */
  readonly sendToMember: SendCall;
  readonly link: Http2Link;
  readonly close: () => void;
};

/** Each unresponsive address costs time. */
const maxAddresses = 8;

/** Sends calls to the first of a member's addresses that leads to it. */
export function createMemberCaller(endpoint: string, context: MemberContext): MemberCaller {
  const primary = createCaller(endpoint, context);
  const callers = new Map([[endpoint, primary]]);
  const close = () => {
    for (const { link } of callers.values()) link.drop();
  };
  const { link } = primary;
  const { member: getTarget } = context;
  if (getTarget === undefined) return { send: primary.send, sendToMember: primary.send, link, close };

  let lastAddress: string | undefined;
  const getCaller = (address: string) => callers.getOrInsertComputed(address, () => createCaller(address, context));
  /** The address that worked last comes first, if the member still has it. */
  const orderAddresses = ({ addresses }: TargetMember): string[] =>
    addresses.toSorted((a, b) => Number(b === lastAddress) - Number(a === lastAddress)).slice(0, maxAddresses);

  /** Sends each call to the first address whose server passes the check. */
  const createSender =
    (findMismatch: (member: TargetMember, from: Responder) => string | undefined): SendCall =>
    async (call, deadlineMs, signal, sendOptions) => {
      const member = getTarget();
      const check = { timeoutMs: member.timeoutMs, findMismatch: (from: Responder) => findMismatch(member, from) };
      const problems: string[] = [];
      for (const address of orderAddresses(member)) {
        let isReached = false;
        const trackedCall: typeof call = (connection, options) => {
          isReached = true;
          lastAddress = address;
          return call(connection, options);
        };
        try {
          return await getCaller(address).send(trackedCall, deadlineMs, signal, { ...sendOptions, check });
        } catch (error) {
          // A member that fails at its own address is down, so no other address is tried.
          const isMisrouted = error instanceof WrongServerError || problems.length > 0;
          if (isReached || signal?.aborted === true || !isMisrouted) throw error;
          problems.push(errorMessage(error));
        }
      }
      const summary = `no known address reaches ${member.getLabel(member.id)}`;
      throw new EtcdError('other', `${summary} (${problems.join('; ')}): pass its own address with --endpoints`);
    };
  return { send: createSender(findClusterMismatch), sendToMember: createSender(findMemberMismatch), link, close };
}

const findClusterMismatch = ({ clusterId }: TargetMember, from: Responder): string | undefined =>
  clusterId === undefined || clusterId === from.clusterId ? undefined : `another cluster (${from.clusterId})`;

const findMemberMismatch = (member: TargetMember, from: Responder): string | undefined =>
  findClusterMismatch(member, from) ?? (from.memberId === member.id ? undefined : member.getLabel(from.memberId));
