import { endsWithin, timeLeft } from '../../system/deadline.ts';
import { EtcdError } from './etcd-error.ts';

/** What a call gets whose connection was silent while another one to the same address worked: it says nothing of the server. */
export class SilentConnection extends EtcdError {
  constructor(endpoint: string) {
    super('reset', `the connection to ${endpoint} stalled`);
  }
}

/** After so long without an answer a second connection is tried, also when the call itself may take longer. */
const patienceMs = 1000;

type Ways<T> = {
  /** Asks over the connection that is open. */
  readonly ask: () => Promise<T>;
  /** Asks over a new one, which ends with the call. */
  readonly askAnew: (deadlineMs: number, signal: AbortSignal) => Promise<T>;
  /** Closes the first connection: it was silent, and another one to the same address works. */
  readonly dropSilent: () => void;
};

/**
 * Asks for something that changes nothing. When the answer is late, the connection may be dead and the server well: then it is asked over a
 * second connection too, within the same time, and the first answer counts. If both fail, the error is that of the first.
 */
export async function overTwoConnections<T>(
  { ask, askAnew, dropSilent }: Ways<T>,
  deadlineMs: number,
  isAnswering = () => false,
): Promise<T> {
  const until = performance.now() + deadlineMs;
  const answer = ask();
  const settled = answer.then(
    () => undefined,
    () => undefined,
  );
  if ((await endsWithin(settled, Math.min(deadlineMs / 2, patienceMs))) || isAnswering()) return answer;
  const ended = new AbortController();
  const again = askAnew(timeLeft(until), ended.signal).then((late) => {
    if (!ended.signal.aborted) dropSilent();
    return late;
  });
  try {
    return await Promise.any([answer, again]);
  } catch {
    return await answer;
  } finally {
    ended.abort();
  }
}
