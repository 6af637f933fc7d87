/** ★ The programs of the control plane of Kubernetes whose leases are read. */
export const componentKinds = ['apiserver', 'scheduler', 'controller-manager'] as const;

export type ComponentKind = (typeof componentKinds)[number];

/** The lease of one API server, or that of the leader of all schedulers or controller managers. Times are wall ms. */
export type ComponentLease = {
  readonly kind: ComponentKind;
  /** The name or the address of the host that holds it; undefined when the leader has given it up. */
  readonly host?: string | undefined;
  /** When the leader took it, by the clock of its host. */
  readonly since?: number | undefined;
  /** When it was last renewed. A renewal between two reads lies between them here, whatever the clock of its host says. */
  readonly renewedAt: number;
  /** For how long it counts after a renewal. */
  readonly seconds: number;
};

/** The nodes that have the role in which a member of etcd is to be expected; none where etcd runs apart from the control plane. */
export type RoleNodes = { readonly role: string; readonly names: readonly string[] };

/** What etcd holds of the control plane. It is read less often than a poll, and stands in every sample until the next read. */
export type ControlPlaneSample = {
  readonly readAt: number;
  readonly leases: readonly ComponentLease[];
  /** Why leases are missing that may be there. */
  readonly problem?: string | undefined;
  /** Undefined until all nodes were read, and where that is not done. */
  readonly roleNodes?: RoleNodes | undefined;
};
