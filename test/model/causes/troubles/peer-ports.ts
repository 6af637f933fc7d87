import type { PeerCertificate, PeerPortSample } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample, EndpointSample } from '../../../../src/model/sample/sample.ts';
import { beginning, sampleOf } from '../../samples.ts';

const day = 86_400_000;

/** The peer port of a member that is well, with a certificate that is good but for `changes`. */
export const portOf = (name: string, changes: Partial<PeerCertificate> = {}): PeerPortSample => ({
  at: beginning,
  url: `https://${name}:2380`,
  state: 'answers',
  wantsCertificate: true,
  certificate: {
    subject: `CN=${name}`,
    issuer: 'CN=etcd-ca',
    names: [name],
    fitsHost: true,
    usages: ['serverAuth', 'clientAuth'],
    notBefore: beginning - day,
    notAfter: beginning + 300 * day,
    isOfOurCa: true,
    ...changes,
  },
});

/** The same of one that serves no client. */
export const waitingPort = (name: string, changes: Partial<PeerCertificate> = {}): PeerPortSample => ({
  ...portOf(name, changes),
  clientState: 'silent',
});

/** The samples with these peer ports, by the names of their members, from second `from` on. */
export const withPorts = (
  samples: readonly ClusterSample[],
  ports: Readonly<Record<string, PeerPortSample>>,
  from = 0,
): ClusterSample[] =>
  samples.map((sample) =>
    sample.at < beginning + from * 1000
      ? sample
      : { ...sample, members: sample.members.map((member) => ({ ...member, peerPort: ports[member.name] })) },
  );

/** No member list: each endpoint refuses, or is silent beside this peer port. */
export function unlisted(ports: Readonly<Record<string, PeerPortSample | 'refused' | 'silent'>>): ClusterSample[] {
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
  return [{ ...sampleOf({ seconds: 0, members: {}, endpoints }), clusterId: undefined }];
}
