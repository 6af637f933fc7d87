import type { CauseRow } from './cause-row.ts';

export const learnerNotPromoted: CauseRow = {
  id: 'learner-not-promoted',
  title: 'learner not promoted',
  reads: '',
  find: () => [],
};
