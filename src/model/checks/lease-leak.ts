import type { Check } from './check.ts';

export const leaseLeakCheck: Check = {
  id: 'lease-leak',
  title: 'leases that nobody ends',
  reads: '',
};
