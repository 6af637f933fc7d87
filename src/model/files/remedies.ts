import type { Step } from '../basics/step.ts';
import { shellWord } from '../commands/command-line.ts';

/** What to do with a member whose files cannot be used; `id` where its log tells it. */
export const replaceMember = (id = 'ID'): readonly Step[] => [
  'copy these files before you do anything else',
  {
    where: 'if the other members have quorum',
    command: `etcdctl member remove ${shellWord(id)}`,
    remark: 'then empty the data directory and add the member again',
  },
  'without quorum, start the members whose files are intact; restore a snapshot only if too few remain, and first take a new one from a member that still responds',
];

/** What to do about a snapshot that cannot be trusted. */
export const otherSnapshot: readonly Step[] = [
  'use another snapshot, or copy this one again from its source',
  { where: 'if a member is running, take a new one', command: 'etcdoc snapshot FILE' },
];
