import type { CauseRow } from './cause-row.ts';

export const proxySet: CauseRow = {
  id: 'proxy-set',
  title: 'proxy in the environment',
  reads: '',
  find: () => [],
};
