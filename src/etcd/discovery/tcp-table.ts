import { closeSync, openSync, readSync } from 'node:fs';
import { endianness } from 'node:os';
import { existsOnHost, type HostFiles } from './host-files.ts';

export type TcpAddress = { readonly address: string; readonly port: number };

export type TcpSocket = {
  readonly local: TcpAddress;
  readonly remote: TcpAddress;
  /** The kernel's hex code. `tcpStates` names the relevant ones. */
  readonly state: string;
  readonly uid: number;
  readonly inode: string;
};

export const tcpStates = { established: '01', listening: '0A' } as const;

/** Reads `/proc/PID/net/tcp` or `tcp6`. Yields nothing if the table is unreadable. */
export function* readTcpSockets(path: string): Generator<TcpSocket> {
  for (const line of readTableLines(path)) {
    const [, local = '', remote = '', state = '', , , , uid, , inode = ''] = line.trim().split(/\s+/);
    yield { local: readAddress(local), remote: readAddress(remote), state, uid: Number(uid), inode };
  }
}

/** Stops early, because the kernel lists listening sockets before the connections, which can number thousands. */
export function* readListeningSockets(path: string): Generator<TcpSocket> {
  for (const socket of readTcpSockets(path)) {
    if (socket.state !== tcpStates.listening) return;
    yield socket;
  }
}

/** Whether nothing listens on a port. False if that is unknown, as without /proc. */
export function isPortClosed(host: HostFiles, port: number): boolean {
  const sockets = ['tcp', 'tcp6'].flatMap((table) => [...readListeningSockets(host.path(`/proc/self/net/${table}`))]);
  return existsOnHost(host, '/proc/self/net/tcp') && sockets.every(({ local }) => local.port !== port);
}

function readAddress(text: string): TcpAddress {
  const [address = '', port = ''] = text.split(':');
  return { address: decodeIp(address), port: Number.parseInt(port, 16) };
}

/** Reads lazily and skips the header line. */
function* readTableLines(path: string): Generator<string> {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch {
    return;
  }
  try {
    const buffer = Buffer.alloc(16 * 1024);
    let rest = '';
    let isHeader = true;
    for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
      const lines = (rest + buffer.toString('latin1', 0, count)).split('\n');
      rest = lines.pop() ?? '';
      yield* isHeader ? lines.slice(1) : lines;
      isHeader = false;
    }
  } finally {
    closeSync(file);
  }
}

/** Decodes the kernel's notation: hex in groups of four bytes, each in host byte order. */
function decodeIp(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => {
    const group = [...Buffer.from(word, 'hex')];
    return endianness() === 'LE' ? group.reverse() : group;
  });
  const mapped = bytes.length === 16 && bytes.slice(0, 10).every((byte) => byte === 0) && bytes[10] === 255;
  if (bytes.length === 4 || mapped) return bytes.slice(-4).join('.');
  const groups = Array.from({ length: 8 }, (_, index) =>
    ((bytes[2 * index] ?? 0) * 256 + (bytes[2 * index + 1] ?? 0)).toString(16),
  );
  return URL.parse(`http://[${groups.join(':')}]`)?.hostname.slice(1, -1) ?? '';
}
