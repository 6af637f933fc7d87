import { createServer, type RequestListener } from 'node:http';
import { describe, expect, test } from 'vitest';
import { listen } from '../../../lab/fakes/listen.ts';
import { sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { eventually } from '../../../lab/wait.ts';
import { type PeerLiveness, watchPeerLiveness } from '../../../src/daemon/peers/peer-liveness.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

const none = new Set<string>();

/** Probes a server on 127.0.0.1 as the daemon of member b. `known` waits until its liveness equals `wanted`. */
async function withProbedServer(
  answer: RequestListener,
  work: (known: (wanted: boolean) => Promise<void>) => Promise<void>,
) {
  const server = await listen(createServer(answer));
  const sample = sampleCluster(0);
  const members = sample.members.map((member) => ({ ...member, peerUrls: ['http://127.0.0.1:2380'] }));
  const view = createMonitor({ windowSeconds: 60 }).push({ ...sample, members });
  const peers = watchPeerLiveness({
    ...{
      listen: { host: '192.0.2.1', port: server.port },
      secure: false,
      localNames: none,
      timeoutMs: 500,
      intervalMs: 10,
    },
    getDnsName: () => undefined,
  });
  try {
    expect(peers.isAlive(toMemberId('b'))).toBeUndefined();
    await work(async (wanted) => {
      const known = () => {
        peers.probe(view, toMemberId('c'));
        return peers.isAlive(toMemberId('b')) === wanted;
      };
      await eventually(known, { label: `a response of ${wanted}` });
      expect(peers.isAlive(toMemberId('c'))).toBeUndefined();
    });
  } finally {
    await server.close();
  }
}

const respondHealthy: RequestListener = (_, response) => void response.writeHead(200, { Server: 'etcdoc' }).end('ok\n');

describe('a peer daemon', () => {
  test('is live while its loop runs', () => withProbedServer(respondHealthy, (known) => known(true)));

  test('counts as down if its loop hangs, it does not respond or another program responds', async () => {
    await withProbedServer(
      (_, response) => void response.writeHead(503, { Server: 'etcdoc' }).end(),
      (known) => known(false),
    );
    await withProbedServer(
      () => undefined,
      (known) => known(false),
    );
    await withProbedServer(
      (_, response) => void response.writeHead(200).end('ok'),
      (known) => known(false),
    );
  });

  test('counts as down if it cannot write its log', () =>
    withProbedServer(
      (_, response) => void response.writeHead(200, { Server: 'etcdoc', 'Etcdoc-Silent': 'true' }).end('ok\n'),
      (known) => known(false),
    ));

  test('that has responded counts as down only after a second failure', async () => {
    let failures = 0;
    let down = false;
    const answer: RequestListener = (request, response) => {
      if (!down) return respondHealthy(request, response);
      failures += 1;
      response.writeHead(503).end();
    };
    await withProbedServer(answer, async (known) => {
      await known(true);
      down = true;
      await known(false);
      expect(failures).toBeGreaterThanOrEqual(2);
      down = false;
      await known(true);
    });
  });

  test('is never looked up on this host, where the port is our own', () => {
    const sample = sampleCluster(0);
    const members = sample.members.map((member) => ({ ...member, peerUrls: ['https://10.0.0.7:2380'] }));
    const view = createMonitor({ windowSeconds: 60 }).push({ ...sample, members });
    const localNames = new Set(['10.0.0.7']);
    const peers = watchPeerLiveness({
      listen: { host: '0.0.0.0', port: 1 },
      secure: true,
      localNames,
      getDnsName: () => undefined,
    });
    peers.probe(view, toMemberId('c'));
    expect(peers.isAlive(toMemberId('a'))).toBe(false);
  });
});

describe('without a member list the daemons are found by their DNS name', () => {
  const alone = createMonitor({ windowSeconds: 60 }).push({
    ...sampleCluster(0, { a: 'gone', b: 'gone' }),
    clusterId: undefined,
  });
  const answering = (headers: Record<string, string>): RequestListener => {
    return (_, response) => void response.writeHead(200, { Server: 'etcdoc', ...headers }).end('ok\n');
  };
  const watching = async (
    answer: RequestListener,
    resolveHosts: (name: string) => Promise<readonly string[]>,
    work: (peers: PeerLiveness, until: (wanted: boolean | undefined, what: string) => Promise<void>) => Promise<void>,
  ) => {
    const server = await listen(createServer(answer));
    const at = { listen: { host: '192.0.2.1', port: server.port }, secure: false, localNames: none };
    const peers = watchPeerLiveness({
      ...at,
      timeoutMs: 500,
      intervalMs: 10,
      getDnsName: () => 'etcdoc',
      resolveHosts,
    });
    const until = async (wanted: boolean | undefined, label: string) => {
      const known = () => {
        peers.probe(alone, toMemberId('c'));
        return peers.isAlive(toMemberId('a')) === wanted;
      };
      await eventually(known, { label });
    };
    try {
      await work(peers, until);
    } finally {
      await server.close();
    }
  };

  test('each reports its member id and counts as down after a second failure', async () => {
    let down = false;
    const alive = answering({ 'Etcdoc-Member': toMemberId('a') });
    const answer: RequestListener = (...of) => (down ? void of[1].writeHead(503).end() : alive(...of));
    const names: string[] = [];
    const resolveAddresses = async (name: string) => {
      names.push(name);
      return ['127.0.0.1'];
    };
    await watching(answer, resolveAddresses, async (peers, until) => {
      expect(peers.isAlive(toMemberId('a'))).toBeUndefined();
      await until(true, 'that it responds to etcdoc');
      expect(peers.isAlive(toMemberId('b'))).toBe(false);
      expect(new Set(names)).toEqual(new Set(['etcdoc']));
      down = true;
      await until(false, 'that it is silent');
    });
  });

  test('ignores a daemon that reports no member id', () =>
    watching(
      answering({}),
      async () => ['127.0.0.1'],
      async (peers, until) => {
        await until(false, 'a response');
        expect(peers.problem()).toBeUndefined();
      },
    ));

  test('keeps known hosts while DNS fails, and reports a problem if there are none', async () => {
    let broken = true;
    let lookups = 0;
    const resolveAddresses = async () => {
      lookups += 1;
      if (broken) throw new Error('getaddrinfo ENOTFOUND etcdoc');
      return ['127.0.0.1'];
    };
    await watching(answering({ 'Etcdoc-Member': toMemberId('a') }), resolveAddresses, async (peers, until) => {
      const probeAndGetProblem = () => {
        peers.probe(alone, toMemberId('c'));
        return peers.problem();
      };
      expect(await eventually(probeAndGetProblem, { label: 'the problem' })).toBe(
        'serve.peers: etcdoc resolves to no hosts (getaddrinfo ENOTFOUND etcdoc), so each daemon reports cluster alerts',
      );
      expect(peers.hasResolved()).toBe(false);
      broken = false;
      await until(true, 'that it responds to etcdoc');
      expect(peers.hasResolved()).toBe(true);
      broken = true;
      const wanted = lookups + 3;
      await eventually(() => {
        peers.probe(alone, toMemberId('c'));
        return lookups >= wanted;
      });
      expect(peers.isAlive(toMemberId('a'))).toBe(true);
      expect(peers.problem()).toBeUndefined();
    });
  });
});
