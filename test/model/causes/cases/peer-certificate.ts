import { startTimeMs } from '../../../../lab/samples/samples.ts';
import type { PeerCertificate } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';
import { makePeerPort, makeWaitingPort, withPorts } from './peer-ports.ts';

const faults: readonly Partial<PeerCertificate>[] = [
  { fitsHost: false, names: ['10.197.230.1'] },
  { usages: ['serverAuth'] },
  { notAfter: startTimeMs - 3_600_000 },
  { issuer: 'CN=other-ca', isOfOurCa: false },
];

export const peerCertificate: readonly (readonly ClusterSample[])[] = faults.map((fault) =>
  withPorts(
    simulateSamples(20, () => ({ c: 'hung' })),
    { a: makePeerPort('a'), b: makePeerPort('b'), c: makeWaitingPort('c', fault) },
  ),
);
