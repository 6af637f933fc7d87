import type { CauseRow } from './cause-row.ts';

export const leaseLeak: CauseRow = {
  id: 'lease-leak',
  title: 'leases that nobody ends',
  reads: '',
  find: () => [],
};
