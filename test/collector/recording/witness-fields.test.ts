import { expect, test } from 'vitest';
import { hostSampleSchema } from '../../../src/model/sample/schema/host-sample.ts';
import { controlPlaneSampleSchema } from '../../../src/model/sample/schema/kubernetes-sample.ts';
import { peerPortSampleSchema } from '../../../src/model/sample/schema/peer-port-sample.ts';

const at = 1_760_000_000_000;
const memberless = [
  { name: 'd', cordoned: false, since: at, hadMember: true, kubeletAt: at, etcdUrl: 'https://d:2380' },
];

test.each([
  [{ upSeconds: 5, etcdProcess: { pid: 77, state: 'stopped' } }, hostSampleSchema],
  [
    { at, url: 'https://c:2380', state: 'silent', stoppedPid: 77, unresolved: { names: ['c'], isConclusive: true } },
    peerPortSampleSchema,
  ],
  [{ readAt: at, leases: [], roleNodes: { role: 'etcd', names: ['d'], memberless } }, controlPlaneSampleSchema],
] as const)('a recording keeps %j', (section, schema) =>
  expect(schema.parse(JSON.parse(JSON.stringify(section)))).toEqual(section),
);
