import type { CauseRow } from './cause-row.ts';

export const addressUnknown: CauseRow = {
  id: 'address-unknown',
  title: 'address not known',
  reads: '',
  find: () => [],
};
