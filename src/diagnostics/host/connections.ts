import type { HostFiles } from '../../collector/discovery/host-files.ts';
import { processesOf } from '../../collector/discovery/processes.ts';
import {
  type LocalAddress,
  listeningSockets,
  type TcpSocket,
  tcpSockets,
  tcpStates,
} from '../../collector/discovery/tcp-table.ts';
import type { HostPlace } from '../diagnostic.ts';
import { eachProcess, processName } from './processes.ts';

/** A connection to a port of etcd. */
export type ClientConnection = {
  readonly from: LocalAddress;
  /** The process at its other end, where that is on this host and can be seen. */
  readonly process?: { readonly pid: number; readonly name: string } | undefined;
};

/** Who is connected to these ports of the etcd of this host; undefined when nothing listens there. Connections of this program are left out. */
export async function clientConnections(
  host: HostFiles,
  { clientPorts: ports, pid }: Pick<HostPlace, 'clientPorts' | 'pid'>,
  signal: AbortSignal,
): Promise<readonly ClientConnection[] | undefined> {
  const sockets = socketsAround(host, ports, pid);
  if (sockets === undefined) return undefined;
  const name = ({ address, port }: LocalAddress) => `${address} ${port}`;
  // By their ends: the kernel can list one twice when others come and go meanwhile.
  const established = new Map(
    sockets
      .filter(({ state }) => state === tcpStates.established)
      .map((socket) => [`${name(socket.local)} ${name(socket.remote)}`, socket]),
  );
  const served = [...established.values()]
    .filter(({ local }) => ports.includes(local.port))
    // A client on the same host has the same connection in the table, the other way round.
    .map(({ local, remote }) => ({ from: remote, inode: established.get(`${name(remote)} ${name(local)}`)?.inode }))
    .filter(({ inode }) => inode !== closedInode);
  const owners = await ownersOf(host, new Set(served.flatMap(({ inode }) => inode ?? [])), signal);
  // One that was closed while its process was looked for, as those of this program are, is no client any more.
  const isUnowned = ({ inode }: (typeof served)[number]) => inode !== undefined && !owners.has(inode);
  const stillOpen = new Set(served.some(isUnowned) ? socketsAround(host, ports, pid)?.map(({ inode }) => inode) : []);
  return served
    .filter((one) => !isUnowned(one) || stillOpen.has(one.inode ?? ''))
    .map(({ from, inode }): ClientConnection => ({ from, process: owners.get(inode ?? '') }))
    .filter((one) => one.process?.pid !== process.pid);
}

/** What a socket has that its process has closed already. */
const closedInode = '0';

/** The sockets of the network in which one listens at these ports: that of an etcd, of the host, or our own. */
function socketsAround(
  host: HostFiles,
  ports: readonly number[],
  pid: number | undefined,
): readonly TcpSocket[] | undefined {
  const etcds = pid === undefined ? processesOf(host, 'etcd').map((one) => one.pid) : [pid];
  const places = [...etcds, 1].map((one) => host.path(`/proc/${one}`));
  for (const place of [...places, '/proc/self']) {
    const tables = ['tcp', 'tcp6'].map((table) => `${place}/net/${table}`);
    if (tables.some((table) => listensAt(table, ports))) return tables.flatMap((table) => [...tcpSockets(table)]);
  }
  return undefined;
}

const listensAt = (table: string, ports: readonly number[]): boolean =>
  listeningSockets(table).some(({ local }) => ports.includes(local.port));

/** The processes that have these sockets open, by inode. Of other users' processes only root sees them. */
async function ownersOf(host: HostFiles, inodes: ReadonlySet<string>, signal: AbortSignal) {
  const owners = new Map<string, { readonly pid: number; readonly name: string }>();
  if (inodes.size === 0) return owners;
  await eachProcess(host, signal, (pid) => {
    for (const file of host.list(`/proc/${pid}/fd`)) {
      const inode = /^socket:\[(\d+)\]$/.exec(host.link(`/proc/${pid}/fd/${file}`) ?? '')?.[1];
      // Its children have it open, too.
      if (inode !== undefined && inodes.has(inode) && !owners.has(inode))
        owners.set(inode, { pid, name: processName(host, pid) ?? '' });
    }
    return owners.size < inodes.size;
  });
  return owners;
}
