import type { AutoDiagnostics } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';

/** One automatic diagnostic. `observe` and `report` are called for every sample and do no I/O. */
export type Watcher = {
  /** Returns whether a run is due. */
  readonly observe: (sample: ClusterSample) => boolean;
  /** Runs never overlap. Heavy code is imported here. */
  readonly run: (sample: ClusterSample, signal: AbortSignal) => Promise<void>;
  readonly report: (sample: ClusterSample) => AutoDiagnostics | undefined;
};

/** A peer port is probed only while a member lacks its leader or a peer, or does not respond. */
export const hasConnectionProblem = ({ members, endpoints }: ClusterSample): boolean =>
  endpoints.length > 0 || members.some(({ statusError, peerPort }) => statusError ?? peerPort);
