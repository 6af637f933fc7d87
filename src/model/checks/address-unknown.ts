import type { Check } from './check.ts';

export const addressUnknownCheck: Check = {
  id: 'address-unknown',
  title: 'address not known',
  reads: '',
};
