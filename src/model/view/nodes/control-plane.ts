import { formatDuration } from '../../../util/format.ts';
import { formatDayTime } from '../../../util/time.ts';
import { componentKinds } from '../../sample/field-values.ts';
import type { ComponentKind, ComponentLease, ControlPlaneSample } from '../../sample/kubernetes-sample.ts';

/** An API server, or the leading scheduler or controller manager. Standbys write nothing, so they are invisible. */
type Component = Omit<ComponentLease, 'seconds'> & {
  /** Whether its lease was valid when it was read. */
  readonly lives: boolean;
};

export type ControlPlaneView = Omit<ControlPlaneSample, 'leases'> & { readonly components: readonly Component[] };

/** Until a renewal is observed, its time comes from the holder's clock, which can be slightly behind. */
const toleranceSeconds = 5;

export function deriveControlPlane({ leases, ...rest }: ControlPlaneSample): ControlPlaneView {
  const components = leases.map(({ seconds, ...lease }) => ({
    ...lease,
    lives: lease.host !== undefined && (rest.readAt - lease.renewedAt) / 1000 <= seconds + toleranceSeconds,
  }));
  return { ...rest, components: components.toSorted((a, b) => (a.host ?? '').localeCompare(b.host ?? '')) };
}

const titles: Readonly<Record<ComponentKind, string>> = {
  apiserver: 'API servers',
  scheduler: 'scheduler',
  'controller-manager': 'controller manager',
};

/** One line per component kind as of `at` (epoch ms), or none if etcd has no such leases. The text is unsanitized. */
export function describeControlPlane(
  plane: ControlPlaneView | undefined,
  at: number,
): readonly (readonly [title: string, text: string])[] {
  if (plane === undefined) return [];
  const { components, problem } = plane;
  const lines = componentKinds.flatMap((kind) => {
    const texts = components.filter((item) => item.kind === kind).map((item) => describeComponent(item, at));
    if (texts.length > 0) return [[titles[kind], texts.join('; ')] as const];
    return components.length === 0 || problem !== undefined ? [] : [[titles[kind], 'no lease in etcd'] as const];
  });
  return problem === undefined ? lines : [...lines, ['unknown', problem]];
}

function describeComponent({ kind, host, since, renewedAt, lives }: Component, at: number): string {
  const ago = `${formatDuration(Math.max(0, at - renewedAt) / 1000)} ago`;
  if (kind === 'apiserver') return lives ? `${host} is alive` : `${host} last renewed its lease ${ago}`;
  if (host === undefined) return `no leader: the lease was released ${ago}`;
  if (!lives) return `no leader: ${host} last renewed the lease ${ago}`;
  return since === undefined ? `${host} is the leader` : `${host} has been the leader since ${formatDayTime(since)}`;
}
