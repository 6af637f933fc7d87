import type { AutoDiagnostics } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';

/** One automatic diagnostic. `observe` and `report` are called for every sample and never wait for I/O. */
export type Watcher = {
  /** Returns whether a run is due. */
  readonly observe: (sample: ClusterSample) => boolean;
  /** Runs never overlap. Heavy code is imported here. */
  readonly run: (sample: ClusterSample, signal: AbortSignal) => Promise<void>;
  /** Whether a result that can change the diagnosis is still missing. */
  readonly isPending?: () => boolean;
  readonly report: (sample: ClusterSample) => AutoDiagnostics | undefined;
};

const minPauseMs = 4000;

/**
 * Returns a function to call with every sample. It returns the pause between two looks at a connection problem, which
 * grows with the problem's age, or undefined if there is none.
 */
export function createProblemBackoff(): (sample: ClusterSample) => number | undefined {
  let problem: { readonly key: string; readonly since: number } | undefined;
  return ({ members, endpoints, mono }) => {
    // A peer port is probed only while some member lacks its leader or a peer, or does not respond.
    const affected = members.filter(({ statusError, peerPort }) => statusError ?? peerPort);
    if (affected.length + endpoints.length === 0) {
      problem = undefined;
      return undefined;
    }
    const key = affected.map(({ id, status }) => `${id} ${status === undefined}`).join();
    if (problem?.key !== key) problem = { key, since: mono };
    return Math.max(minPauseMs, (mono - problem.since) / 3);
  };
}
