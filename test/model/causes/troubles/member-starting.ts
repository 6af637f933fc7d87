import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { samplesUntil } from '../views.ts';
import { waitingPort, withPorts } from './peer-ports.ts';

export const memberStarting: readonly (readonly ClusterSample[])[] = [
  withPorts(
    samplesUntil(20, () => ({ c: 'hung' })),
    { c: waitingPort('c') },
  ),
  withPorts(
    samplesUntil(20, () => ({ a: 'hung', b: 'down', c: 'down' })),
    { a: waitingPort('a') },
  ),
];
