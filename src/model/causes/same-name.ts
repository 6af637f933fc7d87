import { sharedNames } from '../checks/same-name.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf } from './evidence.ts';

/** Members that were set up from one file, or without --name. */
export const sameName: CauseRow = {
  id: 'same-name',
  title: 'members of one name',
  reads: 'member list',
  namedBy: ['same-name'],
  find: (context) => {
    const support = findingsOf(context, ['same-name']);
    const [finding] = support;
    if (finding === undefined) return [];
    const members = sharedNames(context.view).flatMap(([, group]) => group);
    return {
      confidence: 'high',
      headline: `${finding.text}.`,
      effect: 'etcd does not mind. Who goes by the name may restart the wrong one.',
      support,
      evidence: [members.map(({ label, sample }) => `${label} is at ${sample.peerUrls.join(', ')}`).join('; ')],
      steps: ['give each a --name of its own, and restart them one after the other'],
      // The data directory is named for the member, unless it is given.
      dont: 'change --name where no --data-dir is set: etcd would not find its data',
    };
  },
};
