import type { Check } from './check.ts';

export const leaderLostCheck: Check = {
  id: 'leader-lost',
  title: 'one member loses its leader',
  reads: '',
};
