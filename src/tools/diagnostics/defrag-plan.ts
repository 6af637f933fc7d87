import { type DefragPlan, planDefrag } from '../../model/maintenance/defrag-plan.ts';
import { formatBytes, orDash } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import type { Conclusion, Diagnostic } from './diagnostic.ts';
import { addUncalledMembers } from './member-calls.ts';

export const defragPlanDiagnostic: Diagnostic<DefragPlan> = {
  id: 'defrag-plan',
  title: 'Defragmentation plan',
  summary: 'show how much space a defragmentation frees',
  effect: 'read',
  needs: 'members',
  usesRates: true,
  help: 'Uses the current sizes and sends no request to etcd.',
  examples: [
    ['Show the plan', 'etcdoc diagnose defrag-plan'],
    ['Show the steps that defrag would run', 'etcdoc defrag --cluster --dry-run'],
  ],
  isHidden: true,
  run: async ({ view }) => addUncalledMembers(conclude(planDefrag(view)), view),
};

function conclude(plan: DefragPlan): Conclusion<DefragPlan> {
  const { steps, skipped, warnings } = plan;
  const freedBytes = sumBy(steps, (step) => step.returnsBytes);
  const hasMembers = steps.length + skipped.length > 0;
  return {
    level: decideVerdict(hasMembers, steps.length > 0 || warnings.length > 0),
    isIncomplete: skipped.some(({ sizeBytes, inUseBytes }) => sizeBytes === undefined || inUseBytes === undefined),
    headline:
      steps.length > 0
        ? `${steps.length} of ${steps.length + skipped.length} members would benefit, freeing ${formatBytes(freedBytes)}`
        : 'no member needs defragmentation',
    table: {
      columns: ['STEP', 'MEMBER', 'SIZE', 'IN USE', 'RECLAIMABLE', 'REASON'],
      rows: [
        ...steps.map((step, index) => [
          String(index + 1),
          step.leader ? `${step.label} (leader)` : step.label,
          formatBytes(step.sizeBytes),
          formatBytes(step.inUseBytes),
          formatBytes(step.returnsBytes),
          step.because,
        ]),
        ...skipped.map((skip) => [
          '-',
          skip.label,
          orDash(skip.sizeBytes, formatBytes),
          orDash(skip.inUseBytes, formatBytes),
          '-',
          skip.because,
        ]),
      ],
    },
    steps: [
      ...warnings,
      steps.length > 0 &&
        "Defragment one member at a time, and wait until each has caught up. A member's clients are blocked meanwhile.",
      steps.length > 1 &&
        steps.at(-1)?.leader &&
        'Move the leader before the last step: leases cannot be renewed while the leader is defragmenting.',
    ],
    data: plan,
  };
}

function decideVerdict(hasMembers: boolean, needsAttention: boolean): 'unknown' | 'warning' | 'ok' {
  if (!hasMembers) return 'unknown';
  return needsAttention ? 'warning' : 'ok';
}
