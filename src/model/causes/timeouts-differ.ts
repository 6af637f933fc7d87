import type { CauseRow } from './cause-row.ts';

export const timeoutsDiffer: CauseRow = {
  id: 'timeouts-differ',
  title: 'timeouts differ',
  reads: '',
  find: () => [],
};
