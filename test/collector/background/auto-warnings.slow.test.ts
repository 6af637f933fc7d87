import { appendFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openLogFollower } from '../../../src/logs/sources/follow-log.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';
import {
  createPodHost,
  makePodLine,
  makeRunningMember,
  makeStoppedMember,
  podDirectory,
} from '../../tools/diagnostics/pod-host.ts';

const makeRejection = (error: string) =>
  ['rejected connection on client endpoint', { 'remote-addr': '127.0.0.1:5000', error }] as const;
const expired = makeRejection(
  'tls: x509: certificate has expired or is not yet valid: current time X is after 2026-01-02T00:00:00Z',
);
const unknown = ['failed to revoke lease', { error: 'auth: invalid auth token' }] as const;

/** One line per second, from `from` seconds ago until `to` seconds ago. */
const repeat = ([msg, fields]: readonly [string, object], from = 50, to = 0) =>
  Array.from({ length: from - to }, (_, index) => makePodLine(from - index, 'warn', msg, fields)).join('');
const createHost = (log: string) => createPodHost({ [`${podDirectory}/0.log`]: log });

describe('a warning that a serving member keeps repeating', () => {
  test.each([
    [expired, 'UNHEALTHY', 'c: the certificate of 127.0.0.1 expired on 2026-01-02', /^Renew that certificate/],
    [
      makeRejection('tls: failed to verify certificate: x509: certificate signed by unknown authority'),
      'DEGRADED',
      'c: etcd rejects a client at 127.0.0.1: certificate signed by unknown authority',
      /CA that etcd does not trust/,
    ],
    [['request cluster ID mismatch', {}] as const, 'UNHEALTHY', 'c: cluster id mismatch', /different clusters/],
    [
      ['failed to apply request', { error: 'auth: user name is empty' }] as const,
      'DEGRADED',
      'c: etcd rejects requests: missing user',
      /^Give the client a user/,
    ],
    [unknown, 'DEGRADED', 'c: failed to revoke lease: auth: invalid auth token', /etcdoc diagnose logs/],
  ])('takes the headline: %j', async (warning, badge, headline, step) => {
    const diagnosis = await createHost(repeat(warning)).poll(makeRunningMember('c'));
    expect(diagnosis).toMatchObject({ badge: { label: badge }, headline: `${headline} (repeated in its log).` });
    expect(diagnosis.why[0]).toMatch(/^logged at least 50 times in 49s: /);
    expect(diagnosis.steps[0]).toMatch(step);
    expect(diagnosis.effect).not.toContain('writes work');
  });

  test.each([
    ['it has stopped', () => repeat(expired, 55, 15)],
    ['it is unknown and reports no failure', () => repeat(['peer uses a newer protocol', {}])],
    ['the leader is not upgraded yet', () => repeat(['leader found higher-versioned member', {}])],
    ['it was one burst', () => makePodLine(1, 'warn', ...expired).repeat(100)],
    ['it is rare', () => [50, 35, 20, 5, 0].map((at) => makePodLine(at, 'warn', ...unknown)).join('')],
    ['a load balancer only hangs up', () => repeat(makeRejection('EOF'))],
    ['a check measures the same', () => repeat(['leader failed to send out heartbeat on time', {}])],
    ['it is about slow requests', () => repeat(['apply request took too long', { took: '1s', request: 'key:"/a"' }])],
    ['another member logged it', () => repeat([unknown[0], { 'local-member-id': 'def' }])],
  ])('is no finding if %s', async (_, createLog) => {
    expect((await createHost(createLog()).poll(makeRunningMember('c'))).checks).toEqual([]);
  });

  test('is a finding even if it is rare, if diagnose logs calls it critical', async () => {
    const log = [50, 35, 20, 5, 0].map((at) => makePodLine(at, 'warn', ...expired)).join('');
    expect((await createHost(log).poll(makeRunningMember('c'))).checks).toEqual(['log-warning']);
  });

  test('is no finding if the previous process logged it', async () => {
    expect((await createHost(repeat(expired)).poll(makeRunningMember('c', 5))).checks).toEqual([]);
  });

  test('is no finding while a peer is down or has just started, unless it has a known meaning', async () => {
    for (const b of [makeStoppedMember('b'), makeRunningMember('b', 10)]) {
      expect((await createHost(repeat(unknown)).poll(makeRunningMember('c'), { b })).checks).not.toContain(
        'log-warning',
      );
      expect((await createHost(repeat(expired)).poll(makeRunningMember('c'), { b })).checks).toContain('log-warning');
    }
  });

  test('is found when it begins later', async () => {
    const host = createHost(makePodLine(60, 'info', 'compact tree index'));
    expect((await host.poll(makeRunningMember('c'))).diagnostics).toEqual({ warnings: [] });
    appendFileSync(join(host.root, podDirectory, '0.log'), repeat(expired));
    expect((await host.poll(makeRunningMember('c'))).checks).toEqual(['log-warning']);
  });

  test('is found by the first read of a log with 500 lines per second', async () => {
    const second = (at: number) => makePodLine(at, 'warn', ...expired).repeat(500);
    const log = Array.from({ length: 60 }, (_, index) => second(59 - index)).join('');
    const { checks, view } = await createHost(log).poll(makeRunningMember('c'), { intervalSeconds: 1 });
    expect(checks).toEqual(['log-warning']);
    expect(view.findings[0]?.value).toBeLessThan(1500);
  });
});

test('a first sample that is late waits for the log, because a check can end with it', async () => {
  const time = { at: Date.now(), mono: performance.now() - 60_000, intervalSeconds: 5 };
  const sample = await createHost(repeat(unknown)).auto.add({ ...time, members: [], endpoints: [] });
  expect(sample.diagnostics?.warnings).toHaveLength(1);
});

test('the check has not passed without a log', async () => {
  const isUnmeasured = async (files: Record<string, string>) =>
    (await createPodHost(files).poll(makeRunningMember('c'))).view.unmeasured?.some(
      ({ check }) => check === 'log-warning',
    );
  expect([await isUnmeasured({}), await isUnmeasured({ [`${podDirectory}/0.log`]: '' })]).toEqual([true, false]);
});

test('the follower returns each whole line once, survives a rotation, and skips ahead in a flood', async () => {
  const root = makeTempDirectory({ 'etcd.log': 'one\ntw' });
  const path = join(root, 'etcd.log');
  const follower = await openLogFollower([{ files: '/etcd.log*' }], { root, clientPorts: [] }, 60_000);
  const read = async () => (await follower?.read(new AbortController().signal)) ?? expect.fail('not read');
  expect(await read()).toEqual([{ text: 'one\n', followsGap: false }]);
  appendFileSync(path, 'o\nthree\n');
  expect(await read()).toEqual([{ text: 'two\nthree\n', followsGap: false }]);
  expect(await read()).toEqual([]);
  renameSync(path, `${path}.1`);
  writeFileSync(path, 'a line in the new file\n');
  expect(await read()).toEqual([{ text: 'a line in the new file\n', followsGap: false }]);
  appendFileSync(path, 'a line of the flood\n'.repeat(100_000));
  const [flood, ...others] = await read();
  expect(others).toEqual([]);
  expect(flood).toEqual({ text: 'a line of the flood\n'.repeat(1638), followsGap: true });
});
