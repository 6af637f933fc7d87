import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, expect, test } from 'vitest';
import { addUser } from '../../lab/cluster/auth.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import { restart } from '../../lab/inject/signals.ts';
import { findMemberSample, hasFullMembers, setUpPolling } from './polling.ts';

const { startTestCluster, startTestPolling, open } = setUpPolling();

describe('where the metrics come from', () => {
  test('gRPC-only ports leave members api-only and list the URLs tried', async () => {
    const cluster = await startTestCluster({ members: 3, version: '3.5', splitHttp: true, tls: 'mtls' });
    const one = startTestPolling(toLabConnection(cluster));
    const sample = await one.until(
      'status of all',
      ({ members }) => members.length === 3 && members.every(({ status }) => status),
    );
    for (const { metrics, metricsError, endpoint } of sample.members) {
      expect(metrics).toBeUndefined();
      expect(metricsError?.text).toMatch(/(speaks only gRPC, not HTTP\/1|a gRPC-only port): .* port 2381 or 2382/);
      expect(metricsError?.text).toContain(`${endpoint}/metrics: `);
      expect(metricsError?.text).toContain('http://127.0.0.1:2381/metrics: connection refused (nothing is listening');
    }
  });

  test('matches explicit URLs to members by page content, in any order', async () => {
    const cluster = await startTestCluster({ members: 3, version: '3.5', splitHttp: true });
    const metricsUrls = cluster.members.map(({ metricsUrl }) => metricsUrl).reverse();
    // The first sample must be complete, however long that takes on the test machine.
    const options = { intervalSeconds: 0.5, minDeadlineMs: 30_000 };
    const one = startTestPolling(toLabConnection(cluster, { metricsUrls }), options);
    const sample = await one.until('all members', hasFullMembers(3));
    expect(one.samples.indexOf(sample)).toBe(0);
    for (const { name, metricsUrl } of cluster.members) {
      expect(findMemberSample(sample, name)?.metrics?.from).toBe(`${metricsUrl}/metrics`);
    }
  });

  test('prefers a dedicated metrics port to the client URL', async () => {
    const cluster = await startTestCluster({ members: 1, metricsUrls: true, tls: 'mtls' });
    const metricsUrls = [cluster.members[0]?.metricsUrl ?? ''];
    const one = startTestPolling(toLabConnection(cluster, { metricsUrls }));
    const sample = await one.until('the member', hasFullMembers(1));
    expect(sample.members[0]?.metrics?.from).toBe(`${metricsUrls[0]}/metrics`);
  });
});

describe('other ways to reach a member', () => {
  test('an IPv6 address, through a port forwarder', async () => {
    const cluster = await startTestCluster({ members: 1 });
    const target = new URL(cluster.endpoints[0] ?? '');
    const forwarder = createServer((socket) => {
      const onward = connect(Number(target.port), target.hostname);
      for (const end of [socket, onward]) end.on('error', () => undefined);
      socket.pipe(onward).pipe(socket);
    });
    await new Promise<void>((resolve) => forwarder.listen(0, '::1', resolve));
    open.push({ stop: async () => void forwarder.close() });
    const endpoint = `http://[::1]:${(forwarder.address() as AddressInfo).port}`;
    const one = startTestPolling(toLabConnection(cluster, { endpoints: [endpoint] }));
    const sample = await one.until('the member', hasFullMembers(1));
    expect(sample.members[0]).toMatchObject({ endpoint, metrics: { from: `${endpoint}/metrics` } });
  });

  test('a metrics page alone yields a row that shows the API as unreachable', async () => {
    const cluster = await startTestCluster({ members: 1, metricsUrls: true });
    const metricsUrls = [cluster.members[0]?.metricsUrl ?? ''];
    const one = startTestPolling(toLabConnection(cluster, { endpoints: ['http://127.0.0.1:9'], metricsUrls }));
    const sample = await one.until('the page', ({ members }) => members[0]?.metrics !== undefined);
    expect(sample.members[0]).toMatchObject({ id: cluster.members[0]?.id, name: '', statusError: { kind: 'refused' } });
    expect(sample.clusterId).toBeUndefined();
  });
});

describe('user and password', () => {
  const password = 'a secret that is not to be seen';

  test('renews a token that etcd no longer recognizes', async () => {
    const cluster = await startTestCluster({ members: 1, version: '3.5', auth: { password } });
    const one = startTestPolling(toLabConnection(cluster, { user: { name: 'root', password } }));
    await one.until('the member', hasFullMembers(1));
    await one.until('a linearizable read', ({ members }) => members[0]?.linearizable?.seconds !== undefined);
    const [member] = cluster.members;
    if (member === undefined) throw new Error('no member');
    await restart(cluster, member);
    const back = one.samples.length;
    await one.until('the member after its restart', hasFullMembers(1));
    const later = await one.until('two more', () => one.samples.length > back + 2);
    expect(later.members[0]?.statusError).toBeUndefined();
    expect(JSON.stringify(one.samples, (_, value: unknown) => (typeof value === 'bigint' ? 0 : value))).not.toContain(
      password,
    );
  });

  test('reports a wrong password without printing it', async () => {
    const cluster = await startTestCluster({ members: 1, version: '3.5', auth: { password } });
    const one = startTestPolling(toLabConnection(cluster, { user: { name: 'root', password: 'the wrong member' } }));
    const sample = await one.until('the refusal', ({ endpoints }) => endpoints.length > 0);
    expect(sample.endpoints[0]?.error).toEqual({
      kind: 'auth',
      code: 'wrong-password',
      text: expect.stringContaining('authentication failed'),
    });
    expect(sample.endpoints[0]?.error.text).not.toContain('the wrong member');
  });

  test('reports that the server requires a user', async () => {
    const cluster = await startTestCluster({ members: 1, version: '3.5', auth: { password } });
    await addUser(cluster, 'nobody', 'x');
    const one = startTestPolling(toLabConnection(cluster));
    const sample = await one.until('a response', ({ members, endpoints }) => members.length + endpoints.length > 0);
    const [member] = sample.members;
    // Newer releases also deny the member list.
    if (member === undefined) expect(sample.endpoints[0]?.error.kind).toBe('auth');
    else {
      expect(member.metrics).toBeDefined();
      expect(member.status !== undefined || member.statusError?.kind === 'auth').toBe(true);
    }
  });

  test('credentials are harmless when authentication is disabled', async () => {
    const cluster = await startTestCluster({ members: 1 });
    const one = startTestPolling(toLabConnection(cluster, { user: { name: 'root', password } }));
    await one.until('the member', hasFullMembers(1));
  });
});
