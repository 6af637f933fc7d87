import type { Optional } from '../../../model/core/step.ts';
import type { RescueHost, UndoEvidence } from './evidence.ts';
import { measureRestore } from './old-cluster.ts';
import { buildEtcdocCommand } from './shared-steps.ts';
import { type Precondition, requirePath, requireTimeBefore } from './steps/preconditions.ts';
import { toShellPaths } from './steps/shell.ts';

/** A block that cannot compare the revision runs only this long after it was printed. */
const blockTtlMs = 10 * 60_000;

/** Every member of a cluster derives the same text from its own data and its peers. */
export function describeClusterState(evidence: UndoEvidence): string | undefined {
  const { local } = evidence.files;
  return local && `${local.members.length}/${measureRestore(evidence).current}`;
}

export const isTakingWrites = ({ view, files }: UndoEvidence): boolean =>
  view?.clusterId === files.local?.wal?.clusterId && (view?.revisionPerSecond ?? 0) > 0;

export const requireFreshPaste = ({ at }: UndoEvidence): Precondition =>
  requireTimeBefore(at + blockTtlMs, 'this step has expired');

/**
 * Stops a step that puts old data back if the new cluster has changed since the step was printed. The host of the
 * rebuild (`self`) goes last and holds the last copy in service, so it always compares the revision. The step of
 * another member cannot wait for clients that keep writing, and its host can lack etcdoc.
 */
export function listLatePasteGuards(
  evidence: UndoEvidence,
  host: RescueHost,
  place: 'self' | 'other',
): Optional<Precondition>[] {
  const { programs } = evidence;
  const state = describeClusterState(evidence) ?? '';
  const expected = place === 'other' && isTakingWrites(evidence) ? state.replace(/\d+$/, '') : `${state}"`;
  const test = `${buildEtcdocCommand(evidence, 'rescue -o json quorum --undo')} | grep -q '"clusterState": "${expected}'`;
  const failure = 'the cluster has changed';
  // If etcdoc runs in a container, a block on the host cannot call it.
  const canRunEtcdoc = programs.addresses !== undefined;
  if (place === 'other')
    return [
      requireFreshPaste(evidence),
      canRunEtcdoc && { test: `! command -v ${programs.etcdoc} >/dev/null || ${test}`, failure },
    ];
  return [
    requirePath(toShellPaths(host).workDir, 'the rebuild has ended'),
    canRunEtcdoc ? { test, failure } : requireFreshPaste(evidence),
  ];
}
