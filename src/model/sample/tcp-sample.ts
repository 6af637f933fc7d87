import type { Inferred } from './schema/inferred.ts';
import type { tcpSampleSchema } from './schema/tcp-sample.ts';

/** The data segments from this host to a member since the previous sample. Stalled connections do not count. */
export type TcpSample = Inferred<typeof tcpSampleSchema>;

/** TCP hides lighter loss, and a healthy network has a few spurious retransmissions. */
const minLossShare = 0.05;

export const isLossy = (tcp: TcpSample | undefined): boolean =>
  tcp !== undefined && tcp.retransmitted > 0 && tcp.retransmitted >= minLossShare * tcp.sent;
