import { findDuplicateNames } from '../../checks/members/membership.ts';
import type { CauseDefinition } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';

/** Happens when members are set up from the same config file, or without --name. */
export const duplicateName: CauseDefinition = {
  id: 'same-name',
  title: 'duplicate member name',
  states: ['notice'],
  find: (context) => {
    const support = getFindings(context, ['same-name']);
    const [finding] = support;
    if (finding === undefined) return [];
    const members = findDuplicateNames(context.view).flatMap(([, group]) => group);
    return {
      confidence: 'high',
      headline: `${finding.text}.`,
      effect: 'etcd is not affected, but an operator could restart the wrong member.',
      support,
      evidence: [members.map(({ label, sample }) => `${label} is at ${sample.peerUrls.join(', ')}`).join('; ')],
      steps: ['Give each member a unique --name, and restart them one at a time'],
      // The default data directory is named after the member.
      dont: 'change --name without setting --data-dir: etcd would not find its data',
    };
  },
};
