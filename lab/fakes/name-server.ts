import { createSocket } from 'node:dgram';

export type NameServer = {
  /** `host:port`, the format that resolvers accept. */
  readonly address: string;
  /** Includes both A and AAAA queries. */
  readonly queriedNames: readonly string[];
  readonly close: () => Promise<void>;
};

/** The IPv4 addresses of a name, or 'never' to leave its queries unanswered. */
export type NameAnswer = readonly string[] | 'never';

/** Starts a DNS server on 127.0.0.1. Unlisted names get NXDOMAIN. */
export async function startNameServer(names: Readonly<Record<string, NameAnswer>>): Promise<NameServer> {
  const socket = createSocket('udp4');
  const queriedNames: string[] = [];
  socket.on('message', (query, sender) => {
    const { name, type, end } = parseQuestion(query);
    queriedNames.push(name);
    const answer = names[name] ?? [];
    if (answer !== 'never') socket.send(encodeResponse(query, end, type === 1 ? answer : [], names[name]), sender.port);
  });
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${socket.address().port}`,
    queriedNames,
    close: () => new Promise((resolve) => socket.close(() => resolve())),
  };
}

const headerBytes = 12;

function parseQuestion(query: Buffer): { readonly name: string; readonly type: number; readonly end: number } {
  const labels: string[] = [];
  let offset = headerBytes;
  for (let length = query[offset] ?? 0; length > 0; length = query[offset] ?? 0) {
    labels.push(query.toString('latin1', offset + 1, offset + 1 + length));
    offset += 1 + length;
  }
  return { name: labels.join('.').toLowerCase(), type: query.readUInt16BE(offset + 1), end: offset + 5 };
}

/** Encodes the header (response, recursion available, 3 for NXDOMAIN), the question and an A record per address. */
function encodeResponse(
  query: Buffer,
  end: number,
  addresses: readonly string[],
  configured: NameAnswer | undefined,
): Buffer {
  const header = Buffer.from(query.subarray(0, headerBytes));
  header.writeUInt16BE(0x8180 | (configured === undefined ? 3 : 0), 2);
  header.writeUInt16BE(addresses.length, 6);
  header.writeUInt32BE(0, 8);
  const records = addresses.map((address) =>
    Buffer.from([0xc0, headerBytes, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split('.').map(Number)]),
  );
  return Buffer.concat([header, query.subarray(headerBytes, end), ...records]);
}
