import type { Optional } from '../../../model/core/step.ts';
import { joinLabels } from '../../../util/format.ts';
import { getRescuePaths, type RescueEvidence, type RescueHost } from './evidence.ts';
import { createStage, type Stage } from './guide.ts';
import { startHint } from './procedures/common-steps.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { hasSamePaths, requireNoOtherHistory } from './shared-steps.ts';
import { type Precondition, requireData } from './steps/preconditions.ts';
import { moveAside, runIfExists, toShellPaths } from './steps/shell.ts';
import { type GuardedStep, type RescueStep, type RescueTarget, renderStep } from './steps/step-record.ts';

/** Starts members with the data that they have, also if an earlier step stopped them. */
export function createReviveStep(evidence: RescueEvidence, members: readonly RescueTarget[]): GuardedStep | undefined {
  const { service } = pickProcedure(evidence);
  if (service === undefined || members.length === 0) return undefined;
  const paths = findSharedPaths(evidence, members);
  const isLocal = members.some(({ sample }) => sample.name === evidence.host?.name);
  return renderStep({
    host: `on ${joinLabels(members, 'or')}`,
    paths,
    requires: [paths && requireData(paths), isLocal && requireNoOtherHistory(evidence)],
    commands: [service.start, service.revive],
    remark: startHint,
    effect: 'This starts etcd with the data that it has.',
    undo: 'Stop etcd.',
  });
}

type Fence = {
  readonly title: string;
  /** What the members' data can hold that the cluster lacks, as a sentence. */
  readonly loss: string;
  /** Keeps the step from stopping a member that has rejoined since. */
  readonly requireOld: (paths: RescueHost) => Optional<Precondition>;
  readonly expiry?: Precondition | undefined;
};

/** Stops members that run with data which is about to be replaced. */
export function createFenceStage(evidence: RescueEvidence, members: readonly RescueTarget[], fence: Fence): Stage {
  const { service } = pickProcedure(evidence);
  const { title, loss, requireOld, expiry } = fence;
  if (service === undefined)
    return createStage('fence', title, [
      `Stop etcd on ${joinLabels(members)}, and make sure that nothing restarts it. ${loss}`,
    ]);
  const paths = findSharedPaths(evidence, members);
  const guard = paths && requireOld(paths);
  const stopOn = (host: RescueTarget | string): RescueStep =>
    renderStep({
      host,
      paths: guard ? paths : undefined,
      requires: [guard, expiry],
      commands: [service.stop],
      effect: `This stops ${service.scope ?? 'etcd'}. ${loss}`,
      undo: 'Start etcd again. Its data does not change.',
    });
  return createStage(
    'fence',
    title,
    guard && members.length > 1 ? [stopOn(`on ${joinLabels(members)}`)] : members.map(stopOn),
  );
}

/** A work directory that is created later has another inode, because this one is only renamed. */
export function createArchiveStep(
  self: RescueTarget,
  host: RescueHost,
  inode: bigint,
  isDue?: Optional<Precondition>,
): GuardedStep {
  const { workDir, restored } = toShellPaths(host);
  return renderStep({
    host: self,
    paths: host,
    requires: [{ test: `[ "$(stat -Lc %i ${workDir})" = ${inode} ]`, failure: 'it was already moved' }, isDue],
    commands: [runIfExists(restored, moveAside(restored)), moveAside(workDir)],
    effect: `This renames ${getRescuePaths(host.dataDir).workDir}, so later runs ignore that rebuild.`,
    undo: 'Rename it back.',
  });
}

export const findSharedPaths = ({ host }: RescueEvidence, members: readonly RescueTarget[]): RescueHost | undefined =>
  host && members.every(({ sample }) => hasSamePaths(host, sample.name)) ? host : undefined;
