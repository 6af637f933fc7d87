import type { CauseRow } from './cause-row.ts';

export const memberStarting: CauseRow = {
  id: 'member-starting',
  title: 'member waits for its peers',
  reads: '',
  find: () => [],
};
