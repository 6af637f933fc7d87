import { connect, createServer } from 'node:net';
import { restart } from './faults.ts';
import type { LabCluster } from './lab-cluster.ts';
import { type Listening, listen } from './listen.ts';
import type { LabMember } from './member.ts';
import { freePort } from './ports.ts';

/** Restarts one member after the other, so that it advertises this client URL. It listens where it did. */
export async function advertise(
  cluster: LabCluster,
  urlOf: (member: LabMember) => string | Promise<string>,
): Promise<void> {
  for (const member of cluster.members) {
    member.flags = [...member.flags, `--advertise-client-urls=${await urlOf(member)}`];
    await restart(cluster, member);
  }
}

/** A client URL like that of the member at which nothing listens. */
export const closedUrl = async ({ clientUrl }: LabMember): Promise<string> =>
  `${new URL(clientUrl).protocol}//127.0.0.1:${await freePort()}`;

/** One address for several: each connection leads to the next of `endpoints` as they are then. */
export function balance(endpoints: readonly string[]): Promise<Listening> {
  let turn = 0;
  const server = createServer((dialled) => {
    const target = new URL(endpoints[turn++ % endpoints.length] ?? '');
    const onward = connect({ host: target.hostname, port: Number(target.port), noDelay: true });
    const drop = () => {
      dialled.destroy();
      onward.destroy();
    };
    for (const socket of [dialled, onward]) socket.on('error', drop).on('close', drop);
    dialled.setNoDelay(true).pipe(onward).pipe(dialled);
  });
  return listen(server, new URL(endpoints[0] ?? '').protocol.slice(0, -1));
}
