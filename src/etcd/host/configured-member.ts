import { isLoopbackUrl } from '../../model/sample/client-urls.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { shorten } from '../../util/shorten.ts';
import type { Connection } from '../transport/connection.ts';

/** A member that waits for its peers serves no member list, so its name and peer URL come from its settings. */
export function addConfiguredMember(
  sample: ClusterSample,
  { member, hasExplicitMetricsUrls }: Pick<Connection, 'member' | 'hasExplicitMetricsUrls'>,
): ClusterSample {
  if (sample.clusterId !== undefined) return sample;
  if (member === undefined) return addNodeName(sample);
  const configured = { name: shorten(member.name), peerUrl: member.peerUrl && shorten(member.peerUrl) };
  const [only, ...others] = sample.members;
  const isSameMember = only !== undefined && others.length === 0 && !hasExplicitMetricsUrls;
  return {
    ...sample,
    members: isSameMember ? [{ ...only, name: configured.name }] : sample.members,
    endpoints: sample.endpoints.map((endpoint) => (endpoint.peerPort ? { ...endpoint, configured } : endpoint)),
  };
}

/** In a DaemonSet's pod, the one page on loopback belongs to the member of the pod's node. */
function addNodeName(sample: ClusterSample): ClusterSample {
  const [only, ...others] = sample.members;
  const name = process.env.NODE_NAME;
  if (!name || only === undefined || others.length > 0 || !isLoopbackUrl(only.endpoint)) return sample;
  return { ...sample, members: [{ ...only, name: shorten(name) }] };
}
