import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createAuthority, issueServerCert, type Pem, writeAuthority } from '../../../lab/cluster/certificates.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { openMemberPage } from '../../../src/collector/peer-daemons/member-page.ts';
import { openPeerDaemons } from '../../../src/collector/peer-daemons/peer-daemons.ts';
import { createPeerMetrics } from '../../../src/collector/peer-daemons/peer-metrics.ts';
import { clusterId, makeDaemonSample, memberId } from './member-pages.ts';

const url = 'http://10.0.0.11:8080/member';

describe('peer daemon samples', () => {
  beforeEach(() => vi.useFakeTimers({ toFake: ['performance', 'Date'] }));
  afterEach(() => vi.useRealTimers());

  /** How long the daemon takes for a sample. */
  const sampleMs = 5;

  /** Fakes a daemon whose clock is `ahead` ms ahead of the local one. Each response takes `delay` ms. */
  function createPeerDaemon(ahead = 1_000_000) {
    const theirs = () => performance.now() + ahead;
    let page = openMemberPage(theirs);
    const state = { asked: 0, delay: 0 };
    const reader = createPeerMetrics({
      drop: () => undefined,
      read: async () => {
        state.asked += 1;
        const body = Buffer.from(page.text() ?? '');
        vi.advanceTimersByTime(state.delay);
        return {
          body,
          seconds: 0,
          mono: performance.now(),
          clock: { offsetSeconds: 0, errorSeconds: 1 },
        };
      },
    });
    return {
      state,
      sample: (change?: Parameters<typeof makeDaemonSample>[1]) => {
        vi.advanceTimersByTime(sampleMs);
        page.update(makeDaemonSample(theirs() - sampleMs, change), memberId);
      },
      startAgain: () => {
        page = openMemberPage(theirs);
      },
      read: () => reader.read(url, { memberId, clusterId }, 1_000),
    };
  }

  test('use the local clock, and a new reader gets both so that it can compute rates', async () => {
    const { sample, read, state } = createPeerDaemon();
    sample();
    const first = performance.now();
    vi.advanceTimersByTime(15_000);
    sample();
    const second = performance.now();
    vi.advanceTimersByTime(4_000);
    expect(await read()).toMatchObject({
      from: url,
      mono: first,
      relay: { from: 'http://127.0.0.1:2381/metrics', everySeconds: 15 },
      clock: { errorSeconds: 1 },
    });
    vi.advanceTimersByTime(2_000);
    expect((await read()).mono).toBe(second);
    expect(state.asked).toBe(1);
  });

  test('are polled from when the next one is due until it arrives', async () => {
    const { sample, read, state } = createPeerDaemon();
    sample();
    const one = await read();
    const pollMs = 2_000;
    const daemonIntervalMs = 15_000;
    const pollsUntilDue = Math.ceil(daemonIntervalMs / pollMs);
    for (let poll = 1; poll < pollsUntilDue; poll += 1) {
      vi.advanceTimersByTime(pollMs);
      expect(await read()).toBe(one);
    }
    expect(state.asked).toBe(1);
    vi.advanceTimersByTime(pollMs);
    expect(await read()).toBe(one);
    expect(state.asked).toBe(2);
    sample();
    const two = await read();
    expect(two.mono - one.mono).toBe(pollsUntilDue * pollMs + sampleMs);
    expect(two.set.shape).toBe(one.set.shape);
  });

  test('keep their spacing when a response is delayed', async () => {
    const { sample, read, state } = createPeerDaemon();
    state.delay = 400;
    sample();
    const one = await read();
    const theirs = performance.now();
    vi.advanceTimersByTime(15_000);
    state.delay = 0;
    sample();
    const two = await read();
    vi.advanceTimersByTime(15_000);
    state.delay = 400;
    sample();
    const three = await read();
    expect(one.mono).toBeLessThanOrEqual(theirs);
    expect(two.mono - one.mono).toBeGreaterThan(14_900);
    // The fastest response determines the clock offset. After that, only drift changes it.
    expect(three.mono - two.mono).toBeGreaterThanOrEqual(15_005);
    expect(three.mono - two.mono).toBeLessThan(15_020);
  });

  test('follow the new clock after a restart of the daemon', async () => {
    const { sample, read, startAgain } = createPeerDaemon();
    sample();
    await read();
    vi.advanceTimersByTime(15_000);
    startAgain();
    sample();
    const at = performance.now();
    expect((await read()).mono).toBe(at);
  });

  test('are requested again after this machine was suspended', async () => {
    const { sample, read, state } = createPeerDaemon();
    sample();
    await read();
    vi.setSystemTime(Date.now() + 3_600_000);
    await read();
    expect(state.asked).toBe(2);
  });

  test('are rejected as stale if the daemon has stopped sampling', async () => {
    const { sample, read } = createPeerDaemon();
    sample();
    await read();
    vi.advanceTimersByTime(125_000);
    await expect(read()).rejects.toMatchObject({
      message: 'the etcdoc daemon at 10.0.0.11:8080 last sampled 2m05s ago',
    });
  });

  test("report the daemon's error if they have no metrics", async () => {
    const { sample, read } = createPeerDaemon();
    sample({ metrics: undefined, metricsError: { kind: 'refused', text: 'nothing is listening on 127.0.0.1:2381' } });
    await expect(read()).rejects.toMatchObject({
      kind: 'refused',
      message: 'the etcdoc daemon at 10.0.0.11:8080 cannot read them either: nothing is listening on 127.0.0.1:2381',
    });
  });
});

describe('peer daemon requests', () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-token-'));
  const token = join(directory, 'token');
  const closers: (() => void)[] = [];
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  afterEach(() => {
    for (const close of closers.splice(0)) close();
  });
  const open = (daemons: { port: number; tokenFile?: string; ca?: string }) => {
    const stop = new AbortController();
    const access = openPeerDaemons(toLabConnection({ endpoints: [], tls: undefined }, { daemons }), stop.signal);
    if (access === undefined) throw new Error('no daemons');
    closers.push(
      () => access.pages.drop(),
      () => stop.abort(),
    );
    return access;
  };
  const member = { id: memberId, name: 'cp-1', peerUrls: ['https://10.0.0.11:2380'], clientUrls: [], learner: false };

  test.each([
    ['the host that answers', 'https://10.0.0.11:2379', true, ['http://10.0.0.11:8080/member']],
    [
      'a balancer, then the host of the peers',
      'https://vip:2379',
      true,
      ['http://vip:8080/member', 'http://10.0.0.11:8080/member'],
    ],
    [
      'loopback of this host',
      'https://127.0.0.1:2379',
      true,
      ['http://127.0.0.1:8080/member', 'http://10.0.0.11:8080/member'],
    ],
    ['loopback that a remote member advertises', 'https://127.0.0.1:2379', false, ['http://10.0.0.11:8080/member']],
    [
      'an IPv6 address',
      'https://[fd00::11]:2379',
      true,
      ['http://[fd00::11]:8080/member', 'http://10.0.0.11:8080/member'],
    ],
    ['no address', undefined, false, ['http://10.0.0.11:8080/member']],
  ])('%s', (_, endpoint, answers, urls) =>
    expect(open({ port: 8080 }).listUrls(member, endpoint, { isReachable: answers })).toEqual(urls),
  );

  async function served(status: number, headers = {}, body = '{}', pem?: Pem) {
    const asked: IncomingHttpHeaders[] = [];
    const respond: RequestListener = (request, response) => {
      asked.push(request.headers);
      response.writeHead(status, headers).end(body);
    };
    const server = pem ? createTlsServer(pem, respond) : createServer(respond);
    closers.push(() => {
      server.closeAllConnections();
      server.close();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    return { asked, port, at: new URL(`${pem ? 'https' : 'http'}://127.0.0.1:${port}/member`) };
  }

  test('carry no token without TLS', async () => {
    writeFileSync(token, 'first');
    const { asked, port, at } = await served(401);
    const daemon = createPeerMetrics(open({ port, tokenFile: token }).pages);
    await expect(daemon.read(at.href, { memberId, clusterId }, 5_000)).rejects.toThrow('--daemon-cacert');
    expect(asked).toHaveLength(1);
    expect(JSON.stringify(asked)).not.toContain('first');
  });

  test('reread the token file each time to pick up rotation', async () => {
    const authority = await createAuthority();
    const { asked, port, at } = await served(200, {}, '{}', await issueServerCert(authority));
    const { pages } = open({ port, tokenFile: token, ca: writeAuthority(directory, authority) });
    for (const text of ['first\n', 'second']) {
      writeFileSync(token, text);
      await pages.read(at, 5_000);
    }
    expect(asked.map(({ authorization }) => authorization)).toEqual(['Bearer first', 'Bearer second']);
    rmSync(token);
    await expect(pages.read(at, 5_000)).rejects.toMatchObject({
      kind: 'auth',
      message: `cannot read ${token}: no such file`,
    });
  });

  test('follows no redirects and rejects pages over 4 MiB', async () => {
    writeFileSync(token, 'first');
    const away = await served(302, { location: 'http://127.0.0.1:1/' });
    const far = open({ port: away.port, tokenFile: token }).pages.read(away.at, 5_000);
    await expect(far).rejects.toMatchObject({ kind: 'http', message: expect.stringContaining('not followed') });
    const big = await served(200, {}, ' '.repeat(5 * 1024 * 1024));
    const read = open({ port: big.port }).pages.read(big.at, 5_000);
    await expect(read).rejects.toMatchObject({
      kind: 'too-large',
      message: expect.stringContaining('larger than 4 MiB'),
    });
  });
});
