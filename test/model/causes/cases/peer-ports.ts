import { makeSample, startTimeMs } from '../../../../lab/samples/samples.ts';
import type { PeerCertificate, PeerPortSample } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample, EndpointSample } from '../../../../src/model/sample/sample.ts';

const dayMs = 86_400_000;

/** Builds the peer port of a healthy member. `changes` applies to its otherwise valid certificate. */
export const makePeerPort = (name: string, changes: Partial<PeerCertificate> = {}): PeerPortSample => ({
  at: startTimeMs,
  url: `https://${name}:2380`,
  state: 'answers',
  wantsCertificate: true,
  certificate: {
    subject: `CN=${name}`,
    issuer: 'CN=etcd-ca',
    names: [name],
    fitsHost: true,
    usages: ['serverAuth', 'clientAuth'],
    notBefore: startTimeMs - dayMs,
    notAfter: startTimeMs + 300 * dayMs,
    isOfOurCa: true,
    ...changes,
  },
});

/** Builds the peer port of a member that does not serve clients yet. */
export const makeWaitingPort = (name: string, changes: Partial<PeerCertificate> = {}): PeerPortSample => ({
  ...makePeerPort(name, changes),
  clientState: 'silent',
});

/** Adds peer ports, keyed by member name, to the samples from second `from` on. */
export const withPorts = (
  samples: readonly ClusterSample[],
  ports: Readonly<Record<string, PeerPortSample>>,
  from = 0,
): ClusterSample[] =>
  samples.map((sample) =>
    sample.at < startTimeMs + from * 1000
      ? sample
      : { ...sample, members: sample.members.map((member) => ({ ...member, peerPort: ports[member.name] })) },
  );

/**
 * Builds a sample without a member list. Each endpoint refuses the connection, or times out and optionally has a peer
 * port.
 */
export function makeUnlistedSamples(
  ports: Readonly<Record<string, PeerPortSample | 'refused' | 'silent'>>,
): ClusterSample[] {
  const endpoints = Object.entries(ports).map(
    ([name, port]): EndpointSample => ({
      endpoint: `https://${name}:2379`,
      error:
        port === 'refused'
          ? { kind: 'refused', text: 'connection refused' }
          : { kind: 'timeout', text: 'no response within 1800 ms' },
      peerPort: typeof port === 'string' ? undefined : port,
    }),
  );
  return [{ ...makeSample({ seconds: 0, members: {}, endpoints }), clusterId: undefined }];
}
