import type { PeerCertificate } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { beginning } from '../../samples.ts';
import { samplesUntil } from '../views.ts';
import { portOf, waitingPort, withPorts } from './peer-ports.ts';

const faults: readonly Partial<PeerCertificate>[] = [
  { fitsHost: false, names: ['10.197.230.1'] },
  { usages: ['serverAuth'] },
  { notAfter: beginning - 3_600_000 },
  { issuer: 'CN=other-ca', isOfOurCa: false },
];

export const peerCertificate: readonly (readonly ClusterSample[])[] = faults.map((fault) =>
  withPorts(
    samplesUntil(20, () => ({ c: 'hung' })),
    { a: portOf('a'), b: portOf('b'), c: waitingPort('c', fault) },
  ),
);
