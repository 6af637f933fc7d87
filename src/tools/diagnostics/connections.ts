import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import type { HostFiles } from '../../etcd/discovery/host-files.ts';
import { findProcesses } from '../../etcd/discovery/processes.ts';
import {
  readListeningSockets,
  readTcpSockets,
  type TcpAddress,
  type TcpSocket,
  tcpStates,
} from '../../etcd/discovery/tcp-table.ts';
import { readProcessName, visitProcesses } from '../../etcd/host/processes.ts';

export type ClientConnection = {
  readonly from: TcpAddress;
  /** The client process, if it is local and visible. */
  readonly process?: { readonly pid: number; readonly name: string } | undefined;
};

/** Excludes etcdoc's own connections. Returns undefined if nothing listens on the client ports. */
export async function listClientConnections(
  host: HostFiles,
  { clientPorts: ports, pid }: Pick<EtcdLocation, 'clientPorts' | 'pid'>,
  signal: AbortSignal,
): Promise<readonly ClientConnection[] | undefined> {
  const sockets = listSockets(host, ports, pid);
  if (sockets === undefined) return undefined;
  const toKey = ({ address, port }: TcpAddress) => `${address} ${port}`;
  // Deduplicate by address pair: the kernel can list a socket twice if the table changes during the read.
  const established = new Map(
    sockets
      .filter(({ state }) => state === tcpStates.established)
      .map((socket) => [`${toKey(socket.local)} ${toKey(socket.remote)}`, socket]),
  );
  const served = [...established.values()]
    .filter(({ local }) => ports.includes(local.port))
    // A local client's socket is in the same table, with the addresses swapped.
    .map(({ local, remote }) => ({ from: remote, inode: established.get(`${toKey(remote)} ${toKey(local)}`)?.inode }))
    .filter(({ inode }) => inode !== closedInode);
  const owners = await findSocketOwners(host, new Set(served.flatMap(({ inode }) => inode ?? [])), signal);
  // Drop connections that closed during the search for their owner, as etcdoc's own do.
  const isUnowned = ({ inode }: (typeof served)[number]) => inode !== undefined && !owners.has(inode);
  const stillOpen = new Set(served.some(isUnowned) ? listSockets(host, ports, pid)?.map(({ inode }) => inode) : []);
  return served
    .filter((client) => !isUnowned(client) || stillOpen.has(client.inode ?? ''))
    .map(({ from, inode }): ClientConnection => ({ from, process: owners.get(inode ?? '') }))
    .filter((client) => client.process?.pid !== process.pid);
}

/** The inode of a socket that its process has already closed. */
const closedInode = '0';

/** Lists the sockets of the first network namespace that listens on the ports: etcd's, the host's or etcdoc's. */
function listSockets(host: HostFiles, ports: readonly number[], pid: number | undefined): TcpSocket[] | undefined {
  const pids = pid === undefined ? findProcesses(host, 'etcd').map((etcd) => etcd.pid) : [pid];
  const procDirs = [...pids, 1].map((id) => host.path(`/proc/${id}`));
  for (const procDir of [...procDirs, '/proc/self']) {
    const tables = ['tcp', 'tcp6'].map((table) => `${procDir}/net/${table}`);
    if (tables.some((table) => isListening(table, ports))) return tables.flatMap((table) => [...readTcpSockets(table)]);
  }
  return undefined;
}

const isListening = (table: string, ports: readonly number[]): boolean =>
  readListeningSockets(table).some(({ local }) => ports.includes(local.port));

/** Maps socket inodes to processes. Only root can see the sockets of other users. */
async function findSocketOwners(host: HostFiles, inodes: ReadonlySet<string>, signal: AbortSignal) {
  const owners = new Map<string, { readonly pid: number; readonly name: string }>();
  if (inodes.size === 0) return owners;
  await visitProcesses(host, signal, (pid) => {
    for (const file of host.list(`/proc/${pid}/fd`)) {
      const inode = /^socket:\[(\d+)\]$/.exec(host.readLink(`/proc/${pid}/fd/${file}`) ?? '')?.[1];
      // Keep the first owner, because child processes inherit the socket.
      if (inode !== undefined && inodes.has(inode) && !owners.has(inode))
        owners.set(inode, { pid, name: readProcessName(host, pid) ?? '' });
    }
    return owners.size < inodes.size;
  });
  return owners;
}
