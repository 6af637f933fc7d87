import { join } from 'node:path';
import type { ServerLogLocation } from '../../model/commands/distribution-profile.ts';
import { isLoopbackUrl } from '../../model/sample/client-urls.ts';
import { canSeePath, type Visibility } from './visibility.ts';

const podLogsDirectory = '/var/log/pods';

/** The static pods of kubeadm and RKE2 listen on this port of the loopback interface. */
const staticPodPort = '2379';

/**
 * Locates the log of the node's etcd for a pod that mounts the pod logs, but not the files that discovery reads. The
 * kubelet appends the node's name to that of a static pod, so no other pod matches.
 */
export function locateStaticPodLog(
  { endpoints, hostRoot = '/' }: { readonly endpoints: readonly string[]; readonly hostRoot?: string | undefined },
  visibility: Visibility | undefined,
  nodeName: string,
): ServerLogLocation | undefined {
  if (canSeePath(visibility, hostRoot) || !canSeePath(visibility, join(hostRoot, podLogsDirectory))) return undefined;
  if (!endpoints.some((url) => isLoopbackUrl(url) && URL.parse(url)?.port === staticPodPort)) return undefined;
  return { files: `${podLogsDirectory}/kube-system_etcd-${nodeName}_*/etcd/*.log*` };
}
