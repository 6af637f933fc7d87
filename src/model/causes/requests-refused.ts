import type { CauseRow } from './cause-row.ts';

export const requestsRefused: CauseRow = {
  id: 'requests-refused',
  title: 'requests refused',
  reads: '',
  find: () => [],
};
