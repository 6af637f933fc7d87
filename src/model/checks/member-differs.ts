import { capitalised } from '../basics/capitalised.ts';
import { firstFew } from '../basics/first-few.ts';
import { formatBytes } from '../basics/format.ts';
import { findDifferences } from '../view/member-differences.ts';
import { findQuotaMismatch } from '../view/quota-room.ts';
import type { Check } from './check.ts';
import { withoutMetrics } from './check.ts';
/** Reports settings and sizes in which a member differs from the others. Only a smaller quota is known to do harm. */
export const memberDiffersCheck: Check = {
  id: 'member-differs',
  title: 'member differs',
  reads: 'the quota, the tuning flags and all sizes and counts of each member',
  // A rolling change of the configuration passes through this state.
  forSeconds: 900,
  clearSeconds: 60,
  ofMember: (member, _, facts) => {
    const source = 'comparison with the other members';
    const quota = findQuotaMismatch(facts);
    if (quota?.members.includes(member)) {
      const { value = 0 } = member.readings.quotaBytes;
      const text = `its quota of ${formatBytes(value)} is smaller than that of another member`;
      return { severity: 'warning', value, unit: 'bytes', text, remedy: `${capitalised(quota.remedy)}.`, source };
    }
    const stable = findDifferences(member, facts.members, false).filter(({ kind }) => kind !== 'version');
    if (stable.length === 0) return undefined;
    const text = firstFew(
      stable.map((one) => one.text),
      3,
      '; ',
    );
    return { severity: 'info', text, remedy: 'Check whether the difference is intended.', source };
  },
  unmeasured: withoutMetrics,
  notApplicable: (members) => (members.length === 1 ? 'the cluster has one member' : undefined),
  unknown: ({ members }) => members.some(({ access }) => access === 'down'),
};
