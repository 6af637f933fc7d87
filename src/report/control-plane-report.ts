import { controlPlaneLines } from '../model/view/control-plane.ts';
import type { ClusterView } from '../model/view/view.ts';
import { paragraph } from './paragraph.ts';

/** Who leads and who lives of API servers, scheduler and controller manager, a line each; '' where etcd has no such leases. */
export function controlPlaneText({ controlPlane, at }: ClusterView): string {
  const lines = controlPlaneLines(controlPlane, at);
  const widest = Math.max(0, ...lines.map(([title]) => title.length));
  return lines.map(([title, text]) => paragraph(text, `  ${title.padEnd(widest)}  `)).join('');
}

/** The same as scripts read it; null where etcd holds no Kubernetes, or it was not read. */
export function controlPlaneReport({ controlPlane }: ClusterView) {
  if (controlPlane === undefined) return null;
  const { readAt, components, problem, roleNodes } = controlPlane;
  return {
    readAt: timeText(readAt),
    components: components.map(({ kind, host, lives, since, renewedAt }) => ({
      kind,
      host: host ?? null,
      lives,
      leadsSince: lives && since !== undefined ? timeText(since) : null,
      renewedAt: timeText(renewedAt),
    })),
    problem: problem ?? null,
    roleNodes: roleNodes ?? null,
  };
}

const timeText = (at: number): string => new Date(at).toISOString();
