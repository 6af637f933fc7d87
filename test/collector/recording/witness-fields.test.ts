import { expect, test } from 'vitest';
import { controlPlaneSchema, hostSchema, peerPortSchema } from '../../../src/collector/recording/section-schemas.ts';

const at = 1_760_000_000_000;
const memberless = [
  { name: 'd', cordoned: false, since: at, hadMember: true, kubeletAt: at, etcdUrl: 'https://d:2380' },
];

test.each([
  [{ upSeconds: 5, etcdProcess: { pid: 77, state: 'stopped' } }, hostSchema],
  [
    { at, url: 'https://c:2380', state: 'silent', stoppedPid: 77, unresolved: { names: ['c'], isConclusive: true } },
    peerPortSchema,
  ],
  [{ readAt: at, leases: [], roleNodes: { role: 'etcd', names: ['d'], memberless } }, controlPlaneSchema],
] as const)('a recording keeps %j', (section, schema) =>
  expect(schema.parse(JSON.parse(JSON.stringify(section)))).toEqual(section),
);
