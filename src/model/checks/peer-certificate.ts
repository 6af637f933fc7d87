import type { Check } from './check.ts';

export const peerCertificateCheck: Check = {
  id: 'peer-certificate',
  title: 'peer certificate',
  reads: '',
};
