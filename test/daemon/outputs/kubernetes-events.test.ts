import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Event } from 'kubernetes-types/events/v1.js';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { eventually } from '../../../lab/wait.ts';
import type { AlertOutput } from '../../../src/daemon/outputs/delivery.ts';
import {
  type KubernetesEventsConfig,
  openKubernetesEvents,
  toKubeEvent,
} from '../../../src/daemon/outputs/kubernetes-events.ts';
import { type KubernetesServer, startKubernetes } from './kubernetes-server.ts';
import { makeNotification, makeOutputContext, slowDiskCause } from './notifications.ts';

let server: KubernetesServer;
const opened: AlertOutput[] = [];

beforeEach(async () => {
  server = await startKubernetes();
});
afterEach(async () => {
  await Promise.all(opened.splice(0).map((output) => output.close(0)));
  await server.close();
});

function open(config: KubernetesEventsConfig = {}, environment: Readonly<Record<string, string>> = {}): AlertOutput {
  const { serviceAccount } = server;
  const output = openKubernetesEvents(
    config,
    makeOutputContext({ serviceAccountDir: serviceAccount, environment: { ...server.environment, ...environment } }),
  );
  opened.push(output);
  return output;
}

const pod = { POD_NAME: 'etcdoc-x7k2p', POD_NAMESPACE: 'monitoring', POD_UID: '6f6d2c60-0000-4000-8000-000000000000' };

describe('events', () => {
  test('on the node report an alert and its resolution', async () => {
    const output = open({}, { NODE_NAME: 'cp-1.example', ...pod });
    const at = Date.parse('2026-11-21T10:00:00.123Z');
    output.enqueue([makeNotification({ at, cause: slowDiskCause })]);
    output.enqueue([makeNotification({ at: at + 1_000, occasion: 'cleared' })]);
    await eventually(() => output.getCounts().sent === 2);
    const [warning, over] = server.events();
    expect(warning).toEqual({
      ...{ apiVersion: 'events.k8s.io/v1', kind: 'Event', type: 'Warning', reason: 'EtcdAlert', action: 'Alert' },
      metadata: { name: expect.stringMatching(/^etcdoc\.[0-9a-f]{24}$/), namespace: 'default' },
      eventTime: '2026-11-21T10:00:00.123000Z',
      reportingController: 'etcdoc',
      reportingInstance: 'etcdoc-x7k2p',
      regarding: { kind: 'Node', apiVersion: 'v1', name: 'cp-1.example', uid: 'cp-1.example' },
      note: 'warning wal-fsync-p99: cp-1: WAL fsync p99 38 ms > 10 ms; slow-disk: cp-1 has a slow disk',
    });
    expect(over).toMatchObject({ type: 'Normal', reason: 'EtcdAlertResolved', action: 'Resolve' });
    expect(server.refusals).toEqual([]);
    expect(output.problem()).toBeUndefined();
  });

  test('can be on the pod, in its namespace', async () => {
    const output = open({ object: 'pod' }, pod);
    output.enqueue([makeNotification()]);
    await eventually(() => output.getCounts().sent === 1);
    expect(server.events()[0]).toMatchObject({
      metadata: { namespace: 'monitoring' },
      regarding: { kind: 'Pod', apiVersion: 'v1', name: pod.POD_NAME, namespace: 'monitoring', uid: pod.POD_UID },
    });
  });

  test('are recreated before they expire, but not on every repeat', async () => {
    const output = open();
    const at = Date.now();
    const sentAfter = { 0: 1, 5: 1, 29: 1, 31: 2, 60: 2, 62: 3 };
    for (const [minute, sent] of Object.entries(sentAfter)) {
      output.enqueue([
        makeNotification({ at: at + Number(minute) * 60_000, occasion: minute === '0' ? 'raised' : 'repeated' }),
      ]);
      await eventually(() => output.getCounts().sent === sent);
    }
    output.enqueue([makeNotification({ at: at + 70 * 60_000, occasion: 'cleared' })]);
    await eventually(() => server.events().some(({ type }) => type === 'Normal'));
    const eventMinutes = server.events().map(({ eventTime }) => Math.round((Date.parse(eventTime) - at) / 60_000));
    expect(eventMinutes).toEqual([0, 31, 62, 70]);
  });

  test('are created once, even if the response is lost', async () => {
    server.failAfterStoring(1);
    const output = open();
    output.enqueue([makeNotification()]);
    await eventually(() => output.getCounts().sent === 1);
    expect(server.refusals.map((text) => text.slice(0, 3))).toEqual(['500', '409']);
    expect(server.events()).toHaveLength(1);
  });

  test('are created with the latest token', async () => {
    const output = open();
    output.enqueue([makeNotification()]);
    await eventually(() => output.getCounts().sent === 1);
    server.renewToken('second-token');
    output.enqueue([makeNotification({ occasion: 'cleared' })]);
    await eventually(() => output.getCounts().sent === 2);
    expect(server.refusals).toEqual([]);
  });

  test('with hostile names and very long texts are accepted by the API', async () => {
    const output = open({}, { POD_NAME: 'p'.repeat(300) });
    const text = `\u001b[2J\u202e${'ü'.repeat(4_000)} https://user:secret@host/`;
    output.enqueue([makeNotification({ name: '\n\u0007', text })]);
    await eventually(() => output.getCounts().sent + output.getCounts().failed === 1);
    expect(server.refusals).toEqual([]);
    const note = server.events()[0]?.note ?? '';
    expect(Buffer.byteLength(note)).toBeLessThanOrEqual(1024);
    expect(note).toMatch(/^warning wal-fsync-p99: \\x0a\\x07: \\x1b\[2J\\u202eü+\.\.\.$/);
  });

  test('are counted and not retried if the server rejects them', async () => {
    const output = open();
    // The mounted token is no longer valid, as happens when the service account is deleted.
    server.renewToken('second-token');
    writeFileSync(join(server.serviceAccount, 'token'), 'first-token');
    output.enqueue([makeNotification()]);
    await eventually(() => output.getCounts().failed === 1);
    expect(server.refusals).toEqual(['401 Unauthorized']);
    expect(output.problem()).toMatch(/returned 401: .*Unauthorized/);
  });

  test('are not sent to a server whose certificate is not signed by the cluster CA', async () => {
    const other = await startKubernetes();
    const { serviceAccount } = other;
    const output = openKubernetesEvents(
      {},
      makeOutputContext({ serviceAccountDir: serviceAccount, environment: server.environment }),
    );
    opened.push(output);
    output.enqueue([makeNotification()]);
    await eventually(() => /certificate/.test(output.problem() ?? ''));
    expect(server.events()).toEqual([]);
    await other.close();
  });
});

test('an Event matches the Kubernetes API type', () => {
  const regarding = { kind: 'Node', apiVersion: 'v1', name: 'a', uid: 'a' } as const;
  const typed: Event = toKubeEvent(makeNotification(), regarding, { node: 'a', instance: 'b' });
  expect(typed.kind).toBe('Event');
});

test('a long note is cut before the runbook link', () => {
  const regarding = { kind: 'Node', apiVersion: 'v1', name: 'a', uid: 'a' } as const;
  const runbook = 'http://10.0.0.11:8080/runbooks#slow-disk';
  const notification = { ...makeNotification({ text: 'x'.repeat(2000) }), runbook };
  const { note } = toKubeEvent(notification, regarding, { node: 'a', instance: 'b' });
  expect(note).toHaveLength(1024);
  expect(note.slice(note.indexOf('x...'))).toBe(`x...; runbook: ${runbook}`);
});

describe('rejects the configuration outside a cluster or with missing prerequisites', () => {
  test.each<[string, KubernetesEventsConfig, Readonly<Record<string, string>>, string]>([
    [
      'no API server',
      {},
      { KUBERNETES_SERVICE_HOST: '' },
      'serve.kubernetes_events: KUBERNETES_SERVICE_HOST is not set',
    ],
    ['no pod', { object: 'pod' }, {}, 'serve.kubernetes_events.object: POD_NAME and POD_NAMESPACE are not set'],
    ['no address', {}, { KUBERNETES_SERVICE_HOST: 'a b' }, 'serve.kubernetes_events: a b:'],
  ])('%s', (_, config, environment, message) => {
    expect(() => open(config, environment)).toThrow(message);
  });

  test('no service account', () => {
    const context = makeOutputContext({ serviceAccountDir: '/nonexistent', environment: server.environment });
    expect(() => openKubernetesEvents({}, context)).toThrow(
      'serve.kubernetes_events.bearer_token_file: cannot read /nonexistent/token: no such file',
    );
  });
});
