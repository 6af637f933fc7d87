import type { CauseRow } from './cause-row.ts';

export const neverStarted: CauseRow = {
  id: 'never-started',
  title: 'member never started',
  reads: '',
  find: () => [],
};
