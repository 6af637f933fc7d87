import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';
import { makeWaitingPort, withPorts } from './peer-ports.ts';

export const memberStarting: readonly (readonly ClusterSample[])[] = [
  withPorts(
    simulateSamples(20, () => ({ c: 'hung' })),
    { c: makeWaitingPort('c') },
  ),
  withPorts(
    simulateSamples(20, () => ({ a: 'hung', b: 'down', c: 'down' })),
    { a: makeWaitingPort('a') },
  ),
];
