import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage, type Field } from '../../../../lab/clients/protobuf.ts';
import { startFakeGrpc } from '../../../../lab/fakes/hostile-grpc.ts';
import { createPoller } from '../../../../src/collector/poll/poller.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { maxPolledMembers } from '../../../../src/model/sample/field-values.ts';
import { maxTextLength } from '../../../../src/util/shorten.ts';

const header = encodeMessage([
  [1, 0xc1],
  [2, 1],
]);
const encodeMember = (id: number, name: string, ...urls: Field[]) => encodeMessage([[1, id], [2, name], ...urls]);

async function startFakeCluster(members: readonly Uint8Array[], ...status: Field[]) {
  const list = encodeMessage([[1, header], ...members.map((one): Field => [2, one])]);
  const server = await startFakeGrpc({
    'Cluster/MemberList': { message: list },
    'Maintenance/Status': { message: encodeMessage([[1, header], ...status]) },
    'KV/Range': { message: encodeMessage([[1, header]]) },
  });
  onTestFinished(() => server.close());
  return server;
}

async function takeFirstSample(url: string) {
  const poller = createPoller(
    {
      endpoints: [url],
      tls: { insecureSkipVerify: false },
      dialTimeoutMs: 10_000,
      commandTimeoutMs: 5000,
      metricsUrls: [],
      expand: true,
    },
    { intervalSeconds: 2, minDeadlineMs: 5000 },
  );
  onTestFinished(() => poller.close());
  const { value } = await poller[Symbol.asyncIterator]().next();
  return value ?? expect.fail('there is no sample');
}

test("truncates a member's long strings on receipt", async () => {
  const long = 'http://'.repeat(9000);
  const errors = Array.from({ length: 2000 }, (): Field => [8, long.slice(0, 200)]);
  const urls = Array.from({ length: 2000 }, (_, port): Field => [3, `http://127.0.0.1:${port}`]);
  const server = await startFakeCluster(
    [encodeMember(1, long, ...urls)],
    [2, long],
    [3, 0xffff_ffff_ffff_ffffn],
    [11, long],
    ...errors,
  );
  const { members } = await takeFirstSample(server.url);
  const [only] = members;
  expect(only?.name).toHaveLength(maxTextLength);
  expect(only?.name).toMatch(/\.\.\. \(63000 characters\)$/);
  expect(only?.peerUrls).toHaveLength(50);
  expect(only?.status?.version).toHaveLength(maxTextLength);
  expect(only?.status?.errors).toHaveLength(50);
  expect(JSON.stringify(members, (_, value) => (typeof value === 'bigint' ? `${value}` : value)).length).toBeLessThan(
    40_000,
  );
});

test('uses only the first of 10,000 members and adds a notice', async () => {
  const members = Array.from({ length: 10_000 }, (_, index) =>
    encodeMember(index + 1, `m${index}`, [3, 'http://127.0.0.1:2'], [4, 'http://127.0.0.1:1']),
  );
  const server = await startFakeCluster(members, [2, '3.5.30'], [3, 4096]);
  const sample = await takeFirstSample(server.url);
  expect(sample.members).toHaveLength(maxPolledMembers);
  const view = createMonitor({ windowSeconds: 60 }).push(sample);
  expect(view.notices).toEqual(['the member list has 10000 members: only the first 100 are monitored']);
});
