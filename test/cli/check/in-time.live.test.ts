import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { startHostileHttp } from '../../../lab/fakes/hostile-http.ts';
import { startSilentTcp } from '../../../lab/fakes/hostile-tcp.ts';
import { kill9, pause, resume } from '../../../lab/inject/signals.ts';
import { retryUntilPassing, runJsonCheck, runTextCheck } from './run-check.ts';

/** The peers in these tests never finish a response, so a check that exits has not waited for them. */
const flags = ['--window', '1', '--command-timeout', '6s'];

let cluster: LabCluster;
let first: LabMember;
let others: LabMember[];

beforeAll(async () => {
  cluster = await startCluster({ members: 3 });
  const [one, ...rest] = cluster.members;
  if (one === undefined) throw new Error('the cluster has three members');
  [first, others] = [one, rest];
});
afterAll(() => cluster?.stop());

describe('check does not hang', () => {
  test('when two of three members are frozen', async () =>
    retryUntilPassing(async () => {
      for (const member of others) pause(member);
      try {
        const asked = ['--endpoints', cluster.endpoints.join(',')];
        const report = await runJsonCheck(...asked, ...flags);
        expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1 });
        // A short window is extended until the peer ports have been probed.
        expect(report.from.samples).toBeGreaterThanOrEqual(2);
        expect(report.cluster).toMatchObject({ members: 3, reachable: 1 });
        for (const { name } of others)
          expect(report.members).toContainEqual(expect.objectContaining({ name, source: 'down', health: 'HUNG' }));
      } finally {
        for (const member of others) resume(member);
      }
    }));

  test('when the first endpoint accepts connections but never responds', async () =>
    retryUntilPassing(async () => {
      const silent = await startSilentTcp();
      try {
        const asked = ['--endpoints', `${silent.url},${first.clientUrl}`];
        const report = await runJsonCheck(...asked, ...flags);
        expect(silent.accepted()).toBeGreaterThan(0);
        expect(report.cluster).toMatchObject({ members: 3, reachable: 3 });
      } finally {
        await silent.close();
      }
    }));

  test.each(['drip-feed', 'slow-headers', 'huge', 'never-answers'] as const)(
    'when a metrics server is hostile: %s',
    async (kind) =>
      retryUntilPassing(async () => {
        const hostile = await startHostileHttp(kind);
        try {
          const asked = ['--endpoints', first.clientUrl, '--metrics-urls', `${hostile.url}/metrics`];
          const report = await runJsonCheck(...asked, ...flags);
          expect(hostile.requests()).toBeGreaterThan(0);
          expect(report.from.samples).toBeGreaterThan(0);
          expect(report.cluster.reachable).toBe(3);
          // Each member's own metrics page is still scraped, in both samples, because a rate needs two.
          for (const member of report.members)
            expect(member).toMatchObject({ source: 'full', readings: { cpuCores: { value: expect.any(Number) } } });
        } finally {
          await hostile.close();
        }
      }),
  );

  test('when all members are frozen, and exits with code 3', async () =>
    retryUntilPassing(async () => {
      for (const member of cluster.members) pause(member);
      try {
        const result = await runTextCheck('-v', '--endpoints', cluster.endpoints.join(','), ...flags);
        expect(result.code).toBe(3);
        expect(result.stdout).toMatch(/^UNKNOWN: /);
        for (const endpoint of cluster.endpoints) expect(result.stdout).toContain(new URL(endpoint).host);
      } finally {
        for (const member of cluster.members) resume(member);
      }
    }));
});

describe('without quorum', () => {
  test('the surviving member is enough to report the missing ones and what to do', async () => {
    await Promise.all(others.map(kill9));
    const asked = ['--endpoints', first.clientUrl, '--window', '2'];
    await retryUntilPassing(async () => {
      const report = await runJsonCheck(...asked);
      expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1 });
      expect(report.cluster).toMatchObject({ members: 3, reachable: 1, canLose: 0 });
      expect(report.findings).toContainEqual(expect.objectContaining({ check: 'quorum-lost', severity: 'critical' }));
      expect(report.causes[0]).toMatchObject({
        cause: 'quorum-lost',
        next: expect.arrayContaining([expect.any(String)]),
      });
      for (const { name } of others)
        expect(report.members).toContainEqual(expect.objectContaining({ name, source: 'down' }));
    });
    const { stdout } = await runTextCheck(...asked);
    for (const { name } of others) expect(stdout).toMatch(new RegExp(`^${name} .* DOWN `, 'm'));
  });
});
