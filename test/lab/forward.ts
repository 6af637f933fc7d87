import { connect, createServer } from 'node:net';
import { type Listening, listen } from './listen.ts';

/** An address that leads to another one, as a DNS name or a load balancer does. */
export type Forward = Listening & {
  /** Ends its connections and leads elsewhere. */
  readonly leadTo: (endpoint: string) => void;
  /** Its present connections stay open and carry nothing any more, as when a firewall has forgotten them; new ones work. */
  readonly forget: () => void;
};

/** Forwards TCP to the host and port of `endpoint`; a new connection carries nothing for its first `slowMs`. */
export async function forward(endpoint: string, slowMs = 0): Promise<Forward> {
  let target = new URL(endpoint);
  let end = new AbortController();
  let forgetting = new AbortController();
  const server = createServer((dialled) => {
    const onward = connect({ host: target.hostname, port: Number(target.port), noDelay: true });
    const drop = () => {
      dialled.destroy();
      onward.destroy();
    };
    end.signal.addEventListener('abort', drop);
    for (const socket of [dialled, onward]) socket.on('error', drop).on('close', drop);
    const carry = () => dialled.pipe(onward).pipe(dialled);
    if (slowMs === 0) carry();
    else setTimeout(carry, slowMs);
    forgetting.signal.addEventListener('abort', () => {
      for (const socket of [dialled, onward]) socket.unpipe().resume();
    });
  });
  return {
    ...(await listen(server)),
    leadTo: (changed) => {
      target = new URL(changed);
      end.abort();
      end = new AbortController();
    },
    forget: () => {
      forgetting.abort();
      forgetting = new AbortController();
    },
  };
}
