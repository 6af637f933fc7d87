import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { issueClientCert, writePem } from '../../../lab/cluster/certificates.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { retryUntilPassing } from '../../cli/check/run-check.ts';
import { setUpDaemons } from '../../daemon/cluster/daemons.ts';

/** Who can call Status when authentication is enabled. */
type Audience = 'all' | 'users' | 'root';

/** Each caller, how etcd classifies it, and the reason that etcdoc reports if Status is denied. */
const callers: readonly { readonly who: string; readonly is: Audience | 'nobody'; readonly why: string }[] = [
  // A certificate without a common name counts as an unknown user.
  { who: 'nobody', is: 'users', why: 'authentication is required, but no user was given' },
  { who: 'root', is: 'root', why: '' },
  { who: 'a user without a role', is: 'users', why: 'Status requires the root role' },
  { who: 'a user with some keys', is: 'users', why: 'Status requires the root role' },
  { who: 'a wrong password', is: 'nobody', why: 'the user or password is wrong' },
  { who: 'a certificate of root', is: 'root', why: '' },
  { who: 'a certificate of a user with some keys', is: 'users', why: 'Status requires the root role' },
];

const flags: Readonly<Record<string, readonly string[]>> = {
  root: ['--user', 'root:secret'],
  'a user without a role': ['--user', 'guest:secret'],
  'a user with some keys': ['--user', 'app:secret'],
  'a wrong password': ['--user', 'root:wrong'],
};

/** A caller without access to a healthy cluster must see neither "down" nor "healthy". */
const falseClaims = /(?<!-)\bdown\b|unreachable|not respond|no response|no leader|HEALTHY|writes work|all is well/i;

/** By minor version, the first and the last patch release that restrict Status to the root role. */
const faultyReleases = new Map([
  [4, { first: 42, last: 45 }],
  [5, { first: 28, last: 31 }],
  [6, { first: 0, last: 11 }],
]);

/** Releases before the faulty ones serve Status to everyone, and later ones serve it to every user. */
function getAudience(version: string): Audience {
  const [, minor = 0, patch = 0] = version.split('.').map(Number);
  const { first, last } = faultyReleases.get(minor) ?? { first: 0, last: -1 };
  if (patch < first) return 'all';
  return patch <= last ? 'root' : 'users';
}

/** Expects `check` to report healthy, or why it cannot verify that. Covers `--quick` (no metrics) and a window. */
async function expectChecked(reach: readonly string[], why: string | undefined): Promise<void> {
  await retryUntilPassing(async () => {
    for (const look of [['--quick'], ['--window', '2']]) {
      const { code, stdout } = await runProgram(['check', ...look, ...reach]);
      const output = stdout.replaceAll(/\s+/g, ' ');
      expect({ code, word: /^\w+/.exec(output)?.[0] }).toEqual(
        why === undefined ? { code: 0, word: 'HEALTHY' } : { code: 3, word: 'UNKNOWN' },
      );
      if (why === undefined) continue;
      expect(output.toLowerCase()).toContain(`${why.toLowerCase()} (--user): `);
      expect(output).toMatch(/not(hing was)? measured/);
      expect(output).not.toMatch(falseClaims);
    }
  });
}

const order: readonly string[] = ['nobody', 'all', 'users', 'root'];
const daemon = setUpDaemons();

describe.each(filterTestable('3.4', '3.5', '3.6.11', '3.6', '3.7'))('etcd %s with users', (version) => {
  let cluster: LabCluster;
  let audience: Audience;
  let reach: Readonly<Record<string, readonly string[]>>;

  beforeAll(async () => {
    cluster = await startCluster({ version, tls: 'mtls', clientName: '', auth: { password: 'secret' } });
    const [member] = cluster.members;
    const { tls, authority } = cluster;
    if (member === undefined || tls === undefined || authority === undefined) throw new Error('a member with TLS');
    const { api } = member;
    for (const user of ['guest', 'app']) await api.userAdd(user, 'secret');
    await api.roleAdd('some');
    await api.grantKeys('some', '/app/');
    await api.grantRole('app', 'some');
    audience = getAudience((await api.status()).version);
    const makeCertFlags = async (commonName: string) => {
      const { cert, key } = writePem(cluster.directory, commonName, await issueClientCert(authority, { commonName }));
      return ['--cert', cert, '--key', key];
    };
    const unnamed = ['--cert', tls.cert, '--key', tls.key];
    const certificates: typeof reach = {
      'a certificate of root': await makeCertFlags('root'),
      'a certificate of a user with some keys': await makeCertFlags('app'),
    };
    const to = ['--endpoints', member.clientUrl, '--cacert', tls.ca];
    reach = Object.fromEntries(
      callers.map(({ who }) => [who, [...to, ...(certificates[who] ?? unnamed), ...(flags[who] ?? [])]]),
    );
  });
  afterAll(() => cluster?.stop());

  test.each(callers)('queried as $who', async ({ who, is, why }) => {
    const canReadStatus = order.indexOf(is) >= order.indexOf(audience);
    await expectChecked(reach[who] ?? [], canReadStatus ? undefined : why);
  });

  test.each([
    ['NOSPACE of a member', 'NOSPACE', (): string | undefined => cluster.members[0]?.id],
    ['CORRUPT without one', 'CORRUPT', (): string => '0'],
  ] as const)('never reports healthy while etcd rejects writes: alarm %s', async (_, kind, idOf) => {
    const [api, id] = [cluster.members[0]?.api, idOf()];
    if (api === undefined || id === undefined) throw new Error('a member');
    await api.raiseAlarm(id, kind);
    await expect(api.put('key', 'value')).rejects.toThrow(/etcdserver/);
    for (const { who, is } of callers) {
      const canReadStatus = order.indexOf(is) >= order.indexOf(audience);
      await retryUntilPassing(async () => {
        const { code, stdout } = await runProgram(['check', '--quick', ...(reach[who] ?? [])]);
        expect({ who, code, word: /^\w+/.exec(stdout)?.[0] }).toEqual(
          canReadStatus ? { who, code: 1, word: 'UNHEALTHY' } : { who, code: 3, word: 'UNKNOWN' },
        );
        expect(stdout).not.toMatch(/writes work/i);
        if (canReadStatus) expect(stdout).toContain(kind);
      });
    }
    // If Status is denied, `check` finds the alarm in the metrics, and the diagnostic finds it in the alarm list.
    for (const command of [
      ['check', '--window', '1'],
      ['diagnose', 'health'],
    ])
      await retryUntilPassing(async () => {
        const ran = await runProgram([...command, ...(reach['a user without a role'] ?? [])]);
        expect(ran).toMatchObject({ code: 1, stdout: expect.stringContaining(kind) });
      });
    await api.disarmAlarm(id, kind);
    await api.put('key', 'value');
  });

  test('queried anonymously, without TLS', async () => {
    const plain = await startCluster({ version, auth: { password: 'secret' } });
    try {
      const why = audience === 'all' ? undefined : 'authentication is required, but no user was given';
      await expectChecked(['--endpoints', plain.endpoints.join()], why);
    } finally {
      await plain.stop();
    }
  });

  test('a daemon without the root role reports no member down and claims only what it knows', async () => {
    const running = await daemon(['--interval', '1s', ...(reach['a user without a role'] ?? [])]);
    const expectedVerdict = audience === 'root' ? 'unknown' : 'healthy';
    await retryUntilPassing(async () => {
      const health = (await (await fetch(`${running.url}/health`)).json()) as {
        status: string;
        alerts: { check: string }[];
      };
      expect(health).toMatchObject({
        status: expectedVerdict,
        alerts: audience === 'root' ? [{ check: 'access-denied' }] : [],
      });
    });
    const alerts = running.lines.flatMap(({ check }) => check ?? []);
    expect(alerts.filter((check) => check !== 'access-denied')).toEqual([]);
  });
});
