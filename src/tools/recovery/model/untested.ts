import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { addRemark } from '../../../model/core/step.ts';
import type { RescueEvidence } from './evidence.ts';
import type { RescueGuide, Stage } from './guide.ts';
import type { RescueStep } from './steps/step-record.ts';

/** On a distribution where the recovery has never run, each step that changes something says so. */
export function markUntested({ distribution }: RescueEvidence, guide: RescueGuide): RescueGuide {
  const { name, isRecoveryTested } = getDistributionProfile(distribution);
  if (isRecoveryTested) return guide;
  const mark = (step: RescueStep): RescueStep => (isChange(step) ? addRemark(step, `untested on ${name}`) : step);
  const markStage = (stage: Stage): Stage => {
    const isProse = stage.steps.length > 0 && stage.steps.every((step) => typeof step === 'string');
    return { ...stage, steps: isProse ? [...stage.steps, `This is untested on ${name}`] : stage.steps.map(mark) };
  };
  const { advice, begin, stages, notes } = guide;
  return {
    ...guide,
    advice: advice?.map(mark),
    begin: begin?.map(mark),
    stages: stages?.map(markStage),
    notes: notes?.map(mark),
  };
}

const isChange = (step: RescueStep) => typeof step === 'object' && 'effect' in step;
