import type { CauseRow } from './cause-row.ts';

export const peerCertificate: CauseRow = {
  id: 'peer-certificate',
  title: 'peer certificate',
  reads: '',
  find: () => [],
};
