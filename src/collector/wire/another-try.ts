import { EtcdError } from './etcd-error.ts';

const mostTries = 3;

/** Asks again when the connection was closed without an answer: a load balancer does that when it has chosen a member that is down. */
export async function againWhenClosed<T>(ask: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await ask();
    } catch (error) {
      if (tries === mostTries || !(error instanceof EtcdError && error.kind === 'reset')) throw error;
    }
  }
}
