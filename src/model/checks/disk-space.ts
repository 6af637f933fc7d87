import type { Check } from './check.ts';

export const diskSpaceCheck: Check = {
  id: 'disk-space',
  title: 'disk nearly full',
  reads: '',
};
