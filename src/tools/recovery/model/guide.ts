import { isPresent, type Optional } from '../../../model/core/step.ts';
import type { RescueStep } from './steps/step-record.ts';

/** What `rescue quorum` and `rescue member` print. Each run derives it again from the cluster and the files. */
export type RescueGuide = {
  readonly result: 'done' | 'nothing' | 'planned' | 'refused' | 'unknown';
  readonly headline: string;
  readonly evidence?: readonly string[] | undefined;
  /** What to try before the stages, or instead of them. */
  readonly advice?: readonly RescueStep[] | undefined;
  /** Set while the advice is the next step: how to begin the stages if it fails. */
  readonly begin?: readonly RescueStep[] | undefined;
  /** Newest first. */
  readonly sources?: readonly SourceRow[] | undefined;
  /** The most important first. */
  readonly cautions?: readonly string[] | undefined;
  readonly stages?: readonly Stage[] | undefined;
  readonly notes?: readonly RescueStep[] | undefined;
  /** A cluster with the ID of the local data, but a different history, is running. The guard of a start reads this. */
  readonly hasOtherHistory?: boolean | undefined;
  /** The state of the local cluster, as `MEMBERS/REVISION`. The guards of `--undo` read this. */
  readonly clusterState?: string | undefined;
  /** The command that verifies progress. */
  readonly rerun?: string | undefined;
};

/** A copy of the data from which the cluster could be rebuilt. */
export type SourceRow = {
  readonly name: string;
  readonly kind: 'member' | 'data-dir' | 'snapshot';
  readonly index: number | undefined;
  readonly revision: number | undefined;
  readonly isChosen: boolean;
  /** What choosing it loses, or why it cannot be used. */
  readonly loss: string;
};

export type RebuildStageId = 'tool' | 'snapshot' | 'copy' | 'restore' | 'install' | 'start';

export type StageId =
  | RebuildStageId
  | ('change-host' | 'archive' | 'replay' | 'fence' | 'unforce' | 'rejoin' | 'put-back')
  | ('remove' | 'unblock' | 'add' | 'join' | 'promote' | 'hash' | 'disarm');

/** Steps with one result that etcdoc can observe. */
export type Stage<Id extends StageId = StageId> = {
  readonly id: Id;
  readonly title: string;
  readonly isDone: boolean;
  readonly steps: readonly RescueStep[];
};

export const createStage = <Id extends StageId>(
  id: Id,
  title: string,
  steps: readonly Optional<RescueStep>[],
  { isDone = false } = {},
): Stage<Id> => ({ id, title, isDone, steps: steps.filter(isPresent) });

export const stopRescue = (
  result: 'nothing' | 'refused' | 'unknown',
  headline: string,
  ...advice: readonly Optional<RescueStep>[]
): RescueGuide => ({ result, headline, advice: advice.filter(isPresent) });

export const findNextStage = ({ stages = [] }: Pick<RescueGuide, 'stages'>): Stage | undefined =>
  stages.find(({ isDone }) => !isDone);
