import { namesOf, plural } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf, listAffectedMembers, onlyOne } from './evidence.ts';

export const clockDrift: CauseRow = {
  id: 'clock-drift',
  title: 'clock drift',
  reads: 'clock-skew',
  namedBy: ['clock-skew'],
  find: (context) => {
    const support = findingsOf(context, ['clock-skew']);
    const members = listAffectedMembers(context, support);
    if (members.length === 0) return [];
    const names = namesOf(members);
    return {
      about: onlyOne(members),
      confidence: 'medium',
      headline: `The ${plural(members, 'clock')} of ${names} ${plural(members, 'is', 'are')} out of sync.`,
      effect: 'Reads and writes work. Lease expiry and certificate checks depend on the clock.',
      support,
      evidence: support.map(({ subjectName, text }) => `${subjectName}: ${text}`),
      steps: [
        `Fix time synchronization on ${names}`,
        ...members.map((member) => onHost(member, 'chronyc tracking; timedatectl')),
      ],
    };
  },
};
