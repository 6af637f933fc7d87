import type { Check } from './check.ts';

export const requestsRefusedCheck: Check = {
  id: 'requests-refused',
  title: 'requests refused',
  reads: '',
};
