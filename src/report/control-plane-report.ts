import { describeControlPlane } from '../model/view/nodes/control-plane.ts';
import type { ClusterView } from '../model/view/view.ts';
import { formatIsoTime } from '../util/time.ts';
import { wrapParagraph } from './text-layout.ts';

/** One line each for the API servers, scheduler and controller manager. Returns '' if etcd has no such leases. */
export function formatControlPlane({ controlPlane, at }: ClusterView): string {
  const lines = describeControlPlane(controlPlane, at);
  const titleWidth = Math.max(0, ...lines.map(([title]) => title.length));
  return lines.map(([title, text]) => wrapParagraph(text, `  ${title.padEnd(titleWidth)}  `)).join('');
}

/** Returns null if etcd holds no Kubernetes data, or if it was not read. */
export function toControlPlaneJson({ controlPlane }: ClusterView) {
  if (controlPlane === undefined) return null;
  const { readAt, components, problem, roleNodes } = controlPlane;
  return {
    readAt: formatIsoTime(readAt),
    components: components.map(({ kind, host, lives, since, renewedAt }) => ({
      kind,
      host: host ?? null,
      lives,
      leadsSince: lives && since !== undefined ? formatIsoTime(since) : null,
      renewedAt: formatIsoTime(renewedAt),
    })),
    problem: problem ?? null,
    roleNodes: roleNodes ?? null,
  };
}
