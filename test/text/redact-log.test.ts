import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { redactLogText } from '../../src/text/redact-log.ts';
import { measureCpuSeconds } from '../cpu-time.ts';
import { embedUnlabeled, labeledForms, unlabeledSecrets } from './planted-secrets.ts';

const escapeTimes = (text: string, times: number): string =>
  times === 0 ? text : escapeTimes(JSON.stringify(text), times - 1);

test.each(labeledForms.map((form) => [form('SECRET'), form] as const))(
  'removes the secret from %j',
  async (_, form) => {
    const secrets = fc.stringMatching(/^zq[a-zA-Z0-9_]{6,14}$/);
    const prefixes = fc.constantFrom('', 'panic: ', 'failed to apply "x": ', 'token="other" ');
    await fc.assert(
      fc.property(secrets, prefixes, fc.integer({ min: 0, max: 2 }), (secret, prefix, depth) => {
        expect(redactLogText(escapeTimes(prefix + form(secret), depth))).not.toContain(secret);
      }),
      { numRuns: 30 },
    );
  },
);

test.each(unlabeledSecrets)('removes %s without a label', (secret) => {
  expect(redactLogText(embedUnlabeled(secret))).toMatch(/^cannot decode (?:\[\]byte)?\[?\.\.\.(?:\]|: EOF)$/);
});

test('removes any line of a private key', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 48, maxLength: 48 }), (bytes) => {
      // The generator favors small numbers, but the bytes of a key are uniformly distributed.
      const line = createHash('sha384').update(bytes).digest('base64');
      expect(redactLogText(line)).toBe('...');
    }),
  );
});

test.each([
  'open /var/lib/rancher/k3s/server/token: no such file or directory',
  'failed to get token: context deadline exceeded',
  'auth: invalid auth token',
  'failed to pull etcd:3.5.16@sha256:0a1b',
  'PASS: Throughput is 150 writes/s',
  'simple token is not cryptographically signed',
  'authentication failed, invalid user ID or password',
  'Get "https://10.0.0.2:2380/version": dial tcp 10.0.0.2:2380: connect: connection refused',
  'Get "https://cp-2.controlplane0001.example:2380/raft/stream/message/8e9e05c52164694d": EOF',
  'initial cluster has a=https://10.0.0.1:2380,b=https://10.0.0.2:2380',
  'open /var/log/pods/kube-system_etcd-cp-1_0123456789abcdef0123456789abcdef/etcd/0.log: permission denied',
  'wal: 0000000000000001-000000000000000b.wal is corrupt',
  'applied ConfChangeAddLearnerNode for /etcdserverpb.Maintenance/MoveLeader',
  '8e9e05c52164694d [logterm: 2, index: 14] switched to configuration voters=(10276657743932975437)',
  'invalid value "abc" for flag -heartbeat-interval: parse error',
  'range key:"/registry/secrets/default/db" value_size:12',
])('keeps %j', (text) => expect(redactLogText(text)).toBe(text));

test.each(['token', 'token="', '://a:', '[1 ', 'A', '\\', 'invalid value "', 'value:"', '--a', 'a:', 'https://a'])(
  'is fast on a long run of %s',
  (piece) => {
    const text = piece.repeat(16_384 / piece.length);
    expect(measureCpuSeconds(() => redactLogText(text))).toBeLessThan(0.5);
  },
);
