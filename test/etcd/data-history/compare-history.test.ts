import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../../lab/clients/protobuf.ts';
import { startFakeGrpc } from '../../../lab/fakes/hostile-grpc.ts';
import { makeMember } from '../../../lab/samples/samples.ts';
import { compareWithMember } from '../../../src/etcd/data-history/compare-history.ts';

const atRevision5 = {
  message: encodeMessage([
    [
      1,
      encodeMessage([
        [1, 7],
        [2, 1],
        [3, 5],
      ]),
    ],
  ]),
};

test.each([
  ['is another history if the member is current', atRevision5, 'revision'],
  ['proves nothing if the member can be lagging', { status: 14, text: 'etcdserver: request timed out' }, 'unknown'],
])('stored data with a higher revision %s', async (_, read, verdict) => {
  const server = await startFakeGrpc({
    'KV/Range': read,
    'Maintenance/Status': atRevision5,
    'Cluster/MemberList': atRevision5,
  });
  onTestFinished(() => server.close());
  const connection = {
    endpoints: [server.url],
    tls: { insecureSkipVerify: false },
    dialTimeoutMs: 20_000,
    commandTimeoutMs: 20_000,
    metricsUrls: [],
    expand: true,
  };
  const member = { ...makeMember('a', {}, 0), endpoint: server.url };
  expect(await compareWithMember({ revision: 9, writes: [] }, member, connection)).toBe(verdict);
});
