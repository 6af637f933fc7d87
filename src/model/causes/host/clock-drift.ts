import { joinLabels, plural } from '../../../util/format.ts';
import { onHost } from '../../core/step.ts';
import type { CauseDefinition } from '../cause-definition.ts';
import { formatWithSubject, getFindings, getSoleMember, listAffectedMembers } from '../evidence.ts';

export const clockDrift: CauseDefinition = {
  id: 'clock-drift',
  title: 'clock drift',
  find: (context) => {
    const support = getFindings(context, ['clock-skew']);
    const members = listAffectedMembers(context, support);
    if (members.length === 0) return [];
    const names = joinLabels(members);
    return {
      about: getSoleMember(members),
      confidence: 'medium',
      headline: `The ${plural(members, 'clock')} of ${names} ${plural(members, 'is', 'are')} out of sync.`,
      effect: 'Reads and writes work. Lease expiry and certificate checks depend on the clock.',
      support,
      evidence: support.map(formatWithSubject),
      steps: [
        `Fix time synchronization on ${names}`,
        ...members.map((member) => onHost(member, 'chronyc tracking; timedatectl')),
      ],
    };
  },
};
