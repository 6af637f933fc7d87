import { incrementCount } from '../../util/collections.ts';

const rejectReasons = [
  'connections',
  'in-flight',
  'malformed',
  'method',
  'body',
  'unknown-page',
  'unauthorized',
  'slow',
  'tls',
  'failed',
] as const;

export type RejectReason = (typeof rejectReasons)[number];

/** Counts since startup. `responses` is keyed by `PATH STATUS`. */
export type HttpTraffic = {
  readonly responses: ReadonlyMap<string, number>;
  readonly rejections: ReadonlyMap<RejectReason, number>;
  readonly openConnections: number;
};

export type TrafficCounter = HttpTraffic & {
  openConnections: number;
  readonly countResponse: (path: string, status: number) => void;
  readonly countRejection: (reason: RejectReason) => void;
};

export function createTrafficCounter(): TrafficCounter {
  const responses = new Map<string, number>();
  const rejections = new Map<RejectReason, number>(rejectReasons.map((reason) => [reason, 0]));
  return {
    responses,
    rejections,
    openConnections: 0,
    countResponse: (path, status) => incrementCount(responses, `${path} ${status}`),
    countRejection: (reason) => incrementCount(rejections, reason),
  };
}

/** Only a broken or malicious client reaches these limits. */
export const listenerLimits = {
  /** Open connections, in total and per address. */
  connections: 256,
  connectionsPerAddress: 64,
  /** In-flight responses for large pages. */
  inFlight: 64,
  /** Pipelined requests. */
  pendingPerConnection: 16,
  headerBytes: 8192,
  /** From the first byte of a connection to the end of the request's headers. */
  headersMs: 5000,
  /** The time that a client has to read a response. */
  responseMs: 15_000,
  keepAliveMs: 30_000,
  requestsPerConnection: 1000,
};

export type ListenerLimits = Readonly<typeof listenerLimits>;
