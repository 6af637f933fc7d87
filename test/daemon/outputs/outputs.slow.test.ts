import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type HostileKind, startHostileHttp } from '../../../lab/fakes/hostile-http.ts';
import { pickRefusedUrl, startSilentTcp } from '../../../lab/fakes/hostile-tcp.ts';
import type { ListeningServer } from '../../../lab/fakes/listen.ts';
import { eventually } from '../../../lab/wait.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import type { AlertOutput } from '../../../src/daemon/outputs/delivery.ts';
import { type OutputsConfig, openOutputs, outputDefinitions } from '../../../src/daemon/outputs/outputs.ts';
import type { AlertNotification } from '../../../src/model/alerts/notification.ts';
import { UsageError } from '../../../src/text/errors.ts';
import { measureCpuSeconds } from '../../cpu-time.ts';
import { makeNotification, makeOutputContext } from './notifications.ts';

const servers: ListeningServer[] = [];
let outputs: readonly AlertOutput[] = [];
afterEach(async () => {
  await Promise.all(outputs.map((output) => output.close(0)));
  await Promise.all(servers.splice(0).map(({ close }) => close()));
});

const open = (config: OutputsConfig, firing?: () => readonly AlertNotification[]) => {
  outputs = openOutputs(config, makeOutputContext({}, firing));
  return outputs;
};

test('nothing is opened unless it is configured', () => {
  expect(open({})).toEqual([]);
  expect(open({ alertmanager: null, webhook: undefined, kubernetes_events: null })).toEqual([]);
});

test('each output uses its config key as its id', () => {
  const url = 'http://127.0.0.1:1';
  const ids = open({ alertmanager: { urls: [url] }, webhook: { url } }).map(({ id }) => id);
  expect(ids).toEqual(['alertmanager', 'webhook']);
  expect(Object.keys(outputDefinitions)).toEqual(expect.arrayContaining(ids));
});

test('closes all outputs if one fails to open', async () => {
  const url = await pickRefusedUrl();
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  try {
    const opened = open({ alertmanager: { urls: [url] } });
    expect(vi.getTimerCount()).toBe(1);
    await Promise.all(opened.map((output) => output.close(0)));
    const bad = { alertmanager: { urls: [url] }, webhook: { url, ca_file: '/nonexistent' } };
    expect(() => open(bad)).toThrow(UsageError);
    expect(vi.getTimerCount()).toBe(0);
  } finally {
    vi.useRealTimers();
  }
});

describe('output configuration', () => {
  const { alertmanager, webhook, kubernetes_events } = outputDefinitions;

  test('is parsed', () => {
    expect(alertmanager.schema.parse({ urls: 'https://am:9093/prefix' }).urls).toEqual(['https://am:9093/prefix']);
    expect(alertmanager.schema.parse({ urls: ['http://a:9093', 'http://b:9093'], resend_seconds: 30 })).toBeTruthy();
    expect(webhook.schema.parse({ url: 'https://hook/x', bearer_token_file: '/run/token' })).toBeTruthy();
    expect(kubernetes_events.schema.parse({})).toEqual({});
    expect(kubernetes_events.schema.parse({ object: 'pod' })).toEqual({ object: 'pod' });
  });

  test.each<[string, () => unknown]>([
    ['no URL', () => alertmanager.schema.parse({})],
    ['no URL at all', () => alertmanager.schema.parse({ urls: [] })],
    ['another scheme', () => webhook.schema.parse({ url: 'file:///etc/passwd' })],
    ['half an identity', () => webhook.schema.parse({ url: 'http://h', username: 'a' })],
    [
      'two identities',
      () => webhook.schema.parse({ url: 'http://h', username: 'a', password_file: 'b', bearer_token_file: 'c' }),
    ],
    ['a label that is none', () => alertmanager.schema.parse({ urls: 'http://a', labels: { 'a-b': 'c' } })],
    ['an unknown key', () => webhook.schema.parse({ url: 'http://h', method: 'PUT' })],
    ['an unknown object', () => kubernetes_events.schema.parse({ object: 'cluster' })],
    ['no time at all', () => webhook.schema.parse({ url: 'http://h', timeout_seconds: 0 })],
  ])('rejects %s', (_, parse) => expect(parse).toThrow());

  test.each([
    ['alertmanager: { url: "http://a" }', 'line 2 (serve.alertmanager.url): unknown key: did you mean urls?'],
    ['webhook: { bearer_token_file: /a }', '(serve.webhook.url): is missing'],
    ['webhook: { url: "http://a", timeout_seconds: 90 }', 'must be a number of seconds from 0.1 to 60'],
    ['alertmanager: { urls: [], resend_seconds: 9 }', 'line 2 (serve.alertmanager.urls): is missing'],
    ['alertmanager: { urls: "," }', 'line 2 (serve.alertmanager.urls): is empty'],
  ])('%s is explained', (text, message) => {
    expect(() => parseConfig(`serve:\n  ${text}\n`, 'etcdoc.yaml')).toThrow(message);
  });

  test('a URL error does not echo the URL', () => {
    const { error } = webhook.schema.safeParse({ url: 'https://user:secret@hook/x' });
    expect(error?.issues[0]?.message).toContain('contains a user name or password');
    expect(JSON.stringify(error?.issues)).not.toContain('secret');
  });
});

describe('receivers that misbehave', () => {
  const kinds: readonly (HostileKind | 'silent' | 'down')[] = [
    'never-answers',
    'server-error',
    'reset',
    'huge',
    'silent',
    'down',
  ];

  async function startReceiver(kind: (typeof kinds)[number]): Promise<string> {
    if (kind === 'down') return pickRefusedUrl();
    const server = kind === 'silent' ? await startSilentTcp() : await startHostileHttp(kind);
    servers.push(server);
    return server.url;
  }

  test.each(kinds)('%s: nothing blocks or grows, and the other output gets everything', async (kind) => {
    const good = await startHostileHttp('empty');
    servers.push(good);
    let firing: readonly AlertNotification[] = [];
    const alertmanager = { urls: [await startReceiver(kind)], timeout_seconds: 0.3 };
    const [bad, fine] = open({ alertmanager, webhook: { url: good.url } }, () => firing);
    const seconds = measureCpuSeconds(() => {
      firing = Array.from({ length: 2_000 }, (_, n) => makeNotification({ subject: `${n}`, name: `member ${n}` }));
      bad?.enqueue(firing);
    });
    expect(seconds).toBeLessThan(5);
    const { dropped = 0, sent = 0, failed = 0 } = bad?.getCounts() ?? {};
    expect(2_000 - dropped - sent - failed).toBeLessThanOrEqual(256);
    fine?.enqueue([makeNotification(), makeNotification({ occasion: 'cleared' })]);
    await eventually(() => fine?.getCounts().sent === 2);
    // An oversized response with status 200 counts as delivered.
    if (kind === 'huge') await eventually(() => (bad?.getCounts().sent ?? 0) > 0);
    else await eventually(() => bad?.problem() !== undefined);
    expect(fine?.problem()).toBeUndefined();
    await bad?.close(200);
    const after = bad?.getCounts() ?? { sent: 0, failed: 0, dropped: 0 };
    expect(after.sent + after.failed + after.dropped).toBe(2_000);
  });

  test('do not keep the process alive after close or use proxy variables', async () => {
    const proxy = await startHostileHttp('good');
    const silent = await startSilentTcp();
    servers.push(proxy, silent);
    const root = new URL('../../../', import.meta.url);
    const program = `
      import { openOutputs } from '${new URL('src/daemon/outputs/outputs.ts', root)}';
      import { makeOutputContext, makeNotification } from '${new URL('test/daemon/outputs/notifications.ts', root)}';
      const url = '${silent.url}';
      let firing = [];
      const outputs = openOutputs({ alertmanager: { urls: [url, url], timeout_seconds: 60 }, webhook: { url, timeout_seconds: 60 } }, makeOutputContext({}, () => firing));
      for (const output of outputs) output.enqueue((firing = [makeNotification()]));
      process.stdin.resume().on('end', async () => {
        await Promise.all(outputs.map((output) => output.close(50)));
        console.log(JSON.stringify(outputs.map((output) => output.getCounts())));
      });`;
    const environment = {
      ...process.env,
      NODE_USE_ENV_PROXY: '1',
      HTTP_PROXY: proxy.url,
      http_proxy: proxy.url,
      NO_PROXY: '',
      no_proxy: '',
    };
    const child = spawn(process.execPath, ['--input-type=module', '--eval', program], {
      env: environment,
      stdio: 'pipe',
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    let [said, complained] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text) => {
      said += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text) => {
      complained += text;
    });
    const closed = once(child, 'close');
    await eventually(() => silent.accepted() >= 3, { label: 'a connection of each output' });
    child.stdin.end();
    const [code] = await closed;
    expect(code, complained).toBe(0);
    expect(JSON.parse(said)).toEqual([
      { sent: 0, failed: 2, dropped: 0 },
      { sent: 0, failed: 1, dropped: 0 },
    ]);
    expect(silent.accepted()).toBe(3);
    expect(proxy.requests()).toBe(0);
  });
});
