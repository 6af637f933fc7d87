import type { CauseRow } from './cause-row.ts';

export const endpointsUnlisted: CauseRow = {
  id: 'endpoints-unlisted',
  title: 'endpoints of no member',
  reads: '',
  find: () => [],
};
