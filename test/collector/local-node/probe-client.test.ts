import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../../lab/clients/protobuf.ts';
import { startFakeGrpc } from '../../../lab/fakes/hostile-grpc.ts';
import { makeMember } from '../../../lab/samples/samples.ts';
import { probeApiServerClient } from '../../../src/collector/local-node/probe-client.ts';

test("the probe of the API server's certificate does not log in as the user", async () => {
  const server = await startFakeGrpc({
    'Auth/Authenticate': { message: encodeMessage([[2, 'token']]) },
    'Maintenance/Status': { message: encodeMessage([]) },
  });
  onTestFinished(() => server.close());
  const client = { endpoints: [server.url], tls: {} };
  const user = { name: 'root', password: 'secret' };
  const connection = {
    ...client,
    user,
    dialTimeoutMs: 10_000,
    commandTimeoutMs: 10_000,
    metricsUrls: [],
    expand: true,
  };
  const probe = await probeApiServerClient(connection, client, makeMember('a', {}, 0), new AbortController().signal);
  expect([probe, server.calls]).toEqual([{ endpoint: server.url }, ['Maintenance/Status']]);
});
