import { joinLabels, plural } from '../../util/format.ts';
import type { Message } from '../core/message.ts';
import { findStalledScrapeUrl, hasPrivatePort } from '../sample/access.ts';
import { guessNodeNames } from '../sample/kubernetes-sample.ts';
import { explainOutOfReach, listOutOfReach } from '../view/members/members.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** Says how to get the metrics of members that have never served any. Returns undefined if there are none. */
export function adviseOnMissingMetrics({ members, configFile }: ClusterView): Message | undefined {
  const refusing = members.filter(({ sample }) =>
    sample.metricsError?.attempts?.some(({ code }) => code === 'token-required'),
  );
  if (refusing.length > 0)
    return {
      text: `For the metrics of ${joinLabels(refusing)}, run the daemons with TLS and --token-file, and pass --daemon-cacert and --daemon-token-file.`,
      shorter: ['For metrics, use TLS: pass --daemon-cacert and --daemon-token-file.'],
    };
  const hidden = listOutOfReach(members);
  if (hidden.length > 0) return adviseOnAccess(hidden);
  const missing = members.filter(({ sample, hasServedMetrics }) => {
    const isLate = sample.tunnelError?.code === 'tunnel-opening' || findStalledScrapeUrl(sample) !== undefined;
    return sample.status && sample.metricsError && !hasServedMetrics && !isLate;
  });
  if (missing.length === 0) return undefined;
  // RKE2 and K3s add a suffix to the member names, which also identifies them from another host.
  const isRancher = configFile !== undefined || members.every(({ sample }) => guessNodeNames(sample.name).length > 1);
  const setting = isRancher ? 'etcd-expose-metrics: true' : '--listen-metrics-urls';
  return {
    text: `For the metrics of ${joinLabels(missing)}, run etcdoc serve there, or set ${setting}.`,
    shorter: [`For metrics, run etcdoc serve on each node, or set ${setting}.`, `For metrics, set ${setting}.`],
  };
}

function adviseOnAccess(hidden: readonly MemberView[]): Message | undefined {
  const reason = explainOutOfReach(hidden);
  const error = hidden.find(({ sample }) => !hasPrivatePort(sample))?.sample.statusError;
  // The error ends with its fix.
  if (error !== undefined) return { text: `${reason}: ${error.text}.`, shorter: [`${reason}. See etcdoc check.`] };
  if (hidden.every(({ sample }) => sample.metrics)) return undefined;
  const advice = `For ${plural(hidden, 'its', 'their')} metrics, run etcdoc serve there.`;
  return { text: `${reason}. ${advice}`, shorter: ['For the metrics of the others, run etcdoc serve there.'] };
}
