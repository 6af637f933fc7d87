import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tryOr } from '../../src/system/try-or.ts';
import type { LabMember } from '../cluster/member.ts';
import { type Flow, openFlow } from './flow.ts';

export type PeerLinks = {
  /** Returns the traffic from one member to another, regardless of which opened the connection. */
  readonly link: (from: LabMember, to: LabMember) => Flow;
  /** Cuts all links between the two groups, in both directions. */
  readonly partition: (side: readonly LabMember[], other: readonly LabMember[]) => void;
  /** Lets heartbeats reach these members, but no entries larger than about a kilobyte. */
  readonly dropLargePackets: (to: readonly LabMember[]) => void;
  readonly healAll: () => void;
  /** Starts the proxy at a member's advertised peer URL. */
  readonly serve: (member: LabMember) => Promise<void>;
  readonly close: () => Promise<void>;
};

/** Simulates a tunnel whose MTU is too small. */
const maxPacketBytes = 1300;

/** Puts a TCP proxy in front of each member's peer port. TLS passes through. `members` can grow later. */
export function openPeerLinks(members: readonly LabMember[]): PeerLinks {
  const flows = new Map<string, Flow>();
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  const findDialer = createDialerLookup(members);
  const link = (from: LabMember, to: LabMember): Flow => {
    const key = JSON.stringify([from.name, to.name]);
    const flow = flows.get(key) ?? openFlow();
    flows.set(key, flow);
    return flow;
  };
  const accept = (client: Socket, to: LabMember) => {
    const from = findDialer(client);
    if (from === undefined) return void client.destroy();
    const { hostname, port } = new URL(to.listenPeerUrl);
    const upstream = connect({ host: hostname, port: Number(port), allowHalfOpen: true, noDelay: true });
    for (const socket of [client, upstream]) {
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
    }
    link(from, to).pipe(client, upstream);
    link(to, from).pipe(upstream, client);
  };
  return {
    link,
    partition: (side, other) => {
      for (const member of side) {
        for (const peer of other) {
          link(member, peer).cut();
          link(peer, member).cut();
        }
      }
    },
    dropLargePackets: (to) => {
      for (const member of to)
        for (const other of members) if (other !== member) link(other, member).dropAbove(maxPacketBytes);
    },
    healAll: () => {
      for (const flow of flows.values()) flow.heal();
    },
    serve: async (member) => {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => accept(socket, member));
      servers.push(server);
      const { hostname, port } = new URL(member.peerUrl);
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject);
        server.listen(Number(port), hostname, resolve);
      });
    },
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    },
  };
}

/**
 * Finds the member whose process owns the other end of a connection. All members dial the same URL, possibly over TLS,
 * so only the kernel's socket tables identify the caller. Reading the tables blocks all links, which makes etcd open
 * even more connections, so the result is cached for the connections that were waiting.
 */
function createDialerLookup(members: readonly LabMember[]) {
  let table = '';
  let files = new Map<string, { member: LabMember; path: string }>();
  const lookUp = ({ remotePort = 0, localPort = 0 }: Socket) => {
    const row = new RegExp(`:${toHexPort(remotePort)} [0-9A-F]+:${toHexPort(localPort)}(?: +\\S+){6} +(\\d+)`);
    const target = `socket:[${row.exec(table)?.[1]}]`;
    const file = files.get(target);
    // The port might have been reused since the tables were read.
    return file && readTarget(file.path) === target ? file.member : undefined;
  };
  return (socket: Socket): LabMember | undefined => {
    const cached = lookUp(socket);
    if (cached !== undefined) return cached;
    table = readFileSync('/proc/net/tcp', 'latin1');
    files = new Map(
      members.flatMap((member) => listDescriptors(member).map((path) => [readTarget(path), { member, path }])),
    );
    return lookUp(socket);
  };
}

const listDescriptors = ({ pid }: LabMember) =>
  tryOr(() => readdirSync(`/proc/${pid}/fd`), []).map((fd) => `/proc/${pid}/fd/${fd}`);

const readTarget = (path: string) => tryOr(() => readlinkSync(path), '');

function toHexPort(port: number): string {
  return port.toString(16).toUpperCase().padStart(4, '0');
}
