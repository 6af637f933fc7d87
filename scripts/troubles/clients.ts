import { leakLeases, memberAt, writeTooMuch } from '../../test/lab/troubled-clients.ts';
import type { Troubles } from './trouble.ts';

/** Troubles of clients, on a cluster that is well. Both end when the client stops. */
export const clients: Troubles = {
  'lease-storm': {
    words: 'a client takes a lease for each request, and ends none',
    reports: ['apache/dolphinscheduler#14008', 'apache/apisix#5723'],
    cause: 'lease-leak',
    begin: async (cluster) => ({
      headline: /DEGRADED.* leases granted and none ended/,
      heal: leakLeases(cluster, 150).stop,
    }),
  },
  'refused-requests': {
    words: 'a client writes values that are too large, and transactions of too many operations',
    reports: ['milvus-io/milvus#31947', 'milvus-io/milvus#26748'],
    cause: 'requests-refused',
    calm: true,
    begin: async (cluster) => ({
      headline: /NOTICE.* refuses \d+ writes\/s: too large or too many operations/,
      heal: writeTooMuch(memberAt(cluster, 0)).stop,
    }),
  },
};
