import { connect, createServer } from 'node:net';
import { type ListeningServer, listen } from '../fakes/listen.ts';
import { restart } from '../inject/signals.ts';
import type { LabCluster } from './lab-cluster.ts';
import type { LabMember } from './member.ts';
import { findFreePort } from './ports.ts';

/** Restarts each member with a new advertised client URL. The listen addresses do not change. */
export async function advertiseClientUrls(
  cluster: LabCluster,
  pickUrl: (member: LabMember) => string | Promise<string>,
): Promise<void> {
  for (const member of cluster.members) {
    member.flags = [...member.flags, `--advertise-client-urls=${await pickUrl(member)}`];
    await restart(cluster, member);
  }
}

/** Returns a URL with the member's scheme and a port that nothing listens on. */
export const pickClosedUrl = async ({ clientUrl }: LabMember): Promise<string> =>
  `${new URL(clientUrl).protocol}//127.0.0.1:${await findFreePort()}`;

/** Starts a round-robin TCP proxy. It reads `endpoints` again for each connection. */
export function startLoadBalancer(endpoints: readonly string[]): Promise<ListeningServer> {
  let nextIndex = 0;
  const server = createServer((client) => {
    const target = new URL(endpoints[nextIndex++ % endpoints.length] ?? '');
    const upstream = connect({ host: target.hostname, port: Number(target.port), noDelay: true });
    const drop = () => {
      client.destroy();
      upstream.destroy();
    };
    for (const socket of [client, upstream]) socket.on('error', drop).on('close', drop);
    client.setNoDelay(true).pipe(upstream).pipe(client);
  });
  return listen(server, new URL(endpoints[0] ?? '').protocol.slice(0, -1));
}
