import type { PeerPortSample } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { listSeriousCauses, makeView, simulateSamples } from '../views.ts';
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

export const listHeadlines = (samples: readonly ClusterSample[]) =>
  listSeriousCauses(makeView(samples)).map(({ headline }) => headline);

export const silent = simulateSamples(20, () => ({ c: 'hung' }));

/** c is down from second 10 and hangs from second 14. */
export const simulateRestart = (seconds: number, ports: Readonly<Record<string, PeerPortSample>>) =>
  withPorts(
    simulateSamples(seconds, (at) => (at < 10 ? {} : { c: at < 14 ? 'down' : 'hung' })),
    ports,
    16,
  );
