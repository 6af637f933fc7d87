import type { RunbookSection } from '../core/runbook.ts';
import type { AcuteGroup } from '../core/traits.ts';
import type { CheckTraits } from '../metrics/registry/entry.ts';

const runbookGroups: Readonly<Partial<Record<RunbookSection, AcuteGroup>>> = {
  'no-quorum': 'availability',
  'member-down': 'availability',
  'slow-disk': 'performance',
  'peer-network': 'performance',
  'leader-changes': 'performance',
  'member-lagging': 'performance',
  'slow-requests': 'performance',
  'clients-failing': 'performance',
  'runaway-writer': 'performance',
};

/** The kind of problem that a check reports. Any other check is grouped with those of its runbook section. */
export const getCheckGroup = ({
  alertGroup,
  runbook,
}: Pick<CheckTraits, 'alertGroup' | 'runbook'>): AcuteGroup | RunbookSection =>
  alertGroup ?? runbookGroups[runbook] ?? runbook;
