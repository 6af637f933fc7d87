import { getRemainingMs, hasTimeLeft, waitAtMost } from '../../system/deadline.ts';
import { EtcdError } from './etcd-error.ts';

/** A connection stalled while another to the same address worked, so the server is not at fault. */
export class StalledConnectionError extends EtcdError {
  constructor(endpoint: string) {
    super('reset', `the connection to ${endpoint} stalled`);
  }
}

/** Maximum wait before a second connection is tried, however long the deadline is. */
const maxHedgeDelayMs = 1000;

type HedgedRequest<T> = {
  /** Uses the existing connection. */
  readonly send: () => Promise<T>;
  /** Uses a new connection, which must close when `signal` aborts. */
  readonly sendHedge: (deadlineMs: number, signal: AbortSignal) => Promise<T>;
  /** Closes the first connection after the second one has won. */
  readonly dropStalled: () => void;
};

/**
 * Sends a read-only request. A slow response can mean a dead connection to a healthy server, so the request is repeated
 * on a second connection within the same deadline, and the first response wins. If both fail, the first connection's
 * error is thrown.
 */
export async function sendHedged<T>(
  { send, sendHedge, dropStalled }: HedgedRequest<T>,
  deadlineMs: number,
  skipsHedge = () => false,
): Promise<T> {
  const deadlineAt = performance.now() + deadlineMs;
  const primary = send();
  const settled = Promise.allSettled([primary]);
  if ((await waitAtMost(settled, Math.min(deadlineMs / 2, maxHedgeDelayMs))) || skipsHedge()) return primary;
  const ended = new AbortController();
  const hedge = sendHedge(getRemainingMs(deadlineAt), ended.signal).then((response) => {
    if (!ended.signal.aborted) dropStalled();
    return response;
  });
  try {
    return await Promise.any([primary, hedge]);
  } catch {
    return await primary;
  } finally {
    ended.abort();
  }
}

/** How long a member has to serve a local read before the next member is asked too. */
const nextMemberDelayMs = 250;

/**
 * Sends a read that any of these members can serve, and returns the first success. The next member is asked only when
 * the previous one fails or is slow. If all fail, the first member's error is thrown. `members` must not be empty.
 */
export async function sendToAny<Member, T>(
  members: readonly Member[],
  send: (member: Member, deadlineMs: number) => Promise<T>,
  deadlineAt: number,
): Promise<T> {
  const requests: Promise<T>[] = [];
  for (const member of members) {
    const request = send(member, getRemainingMs(deadlineAt));
    requests.push(request);
    const hasSucceeded = await waitAtMost(Promise.race([Promise.any(requests), request]), nextMemberDelayMs).catch(
      () => false,
    );
    if (hasSucceeded || !hasTimeLeft(deadlineAt)) break;
  }
  return Promise.any(requests).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
}
