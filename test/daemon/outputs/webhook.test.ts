import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { removeAtExit } from '../../../lab/children.ts';
import { type ListeningServer, listen } from '../../../lab/fakes/listen.ts';
import { eventually } from '../../../lab/wait.ts';
import { formatLogLine, toDaemonLogEntry } from '../../../src/daemon/log/daemon-log.ts';
import type { AlertOutput } from '../../../src/daemon/outputs/delivery.ts';
import { openWebhook, type WebhookConfig } from '../../../src/daemon/outputs/webhook.ts';
import { makeNotification, makeOutputContext, slowDiskCause } from './notifications.ts';

let directory: string;
let listening: ListeningServer;
let bodies: string[];
let headers: NodeJS.Dict<string | string[]>[];
let statuses: number[];
const opened: AlertOutput[] = [];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-webhook-'));
  removeAtExit(directory);
  [bodies, headers, statuses] = [[], [], []];
  const server = createServer(async (request, response) => {
    let text = '';
    for await (const chunk of request.setEncoding('utf8')) text += chunk;
    bodies.push(text);
    headers.push(request.headers);
    response.writeHead(statuses.shift() ?? 204).end();
  });
  listening = await listen(server);
});
afterEach(async () => {
  await Promise.all(opened.splice(0).map((output) => output.close(0)));
  await listening.close();
  rmSync(directory, { recursive: true, force: true });
});

function open(config: Partial<WebhookConfig> = {}): AlertOutput {
  const output = openWebhook({ url: `${listening.url}/hook`, ...config }, makeOutputContext());
  opened.push(output);
  return output;
}

describe('a webhook', () => {
  test("gets one POST per notification, with the alert line's object", async () => {
    const notices = [
      makeNotification({
        cause: slowDiskCause,
        name: 'cp-1\u001b[2J',
        text: 'asked https://user:secret@host/?key=hidden',
      }),
      makeNotification({ check: 'no-leader', subject: 'cluster' }),
      makeNotification({ occasion: 'cleared' }),
    ];
    const output = open();
    output.enqueue(notices);
    await eventually(() => output.getCounts().sent === 3);
    expect(bodies.map((body) => `${body}\n`)).toEqual(
      notices.map((notice) => formatLogLine(toDaemonLogEntry(notice, 'node-a'), 'json')),
    );
    expect(JSON.parse(bodies[0] ?? '')).toMatchObject({
      msg: 'ETCD_ALERT',
      check: 'wal-fsync-p99',
      state: 'firing',
      node: 'node-a',
    });
    expect(JSON.parse(bodies[2] ?? '')).toMatchObject({ state: 'resolved' });
    for (const forbidden of ['secret', 'hidden', '\u001b']) expect(bodies.join()).not.toContain(forbidden);
    expect(headers[0]).toMatchObject({ 'content-type': 'application/json', 'user-agent': 'etcdoc/0.0.0' });
    expect(headers[0]).not.toHaveProperty('authorization');
  });

  test('gets the latest token from the file', async () => {
    const bearer_token_file = join(directory, 'token');
    writeFileSync(bearer_token_file, 'first\n');
    const output = open({ bearer_token_file });
    output.enqueue([makeNotification()]);
    await eventually(() => output.getCounts().sent === 1);
    writeFileSync(bearer_token_file, 'second\n');
    output.enqueue([makeNotification({ occasion: 'cleared' })]);
    await eventually(() => output.getCounts().sent === 2);
    expect(headers.map(({ authorization }) => authorization)).toEqual(['Bearer first', 'Bearer second']);
  });

  test('gets every notification in order after a brief failure', async () => {
    statuses.push(503, 429);
    const output = open();
    output.enqueue([makeNotification(), makeNotification({ occasion: 'cleared' })]);
    await eventually(() => output.getCounts().sent === 2);
    expect(bodies.map((body) => JSON.parse(body).state)).toEqual(['firing', 'firing', 'firing', 'resolved']);
  });

  test('gets its notifications once a missing or bad token file is fixed, and the bad token is never logged', async () => {
    const bearer_token_file = join(directory, 'token');
    writeFileSync(bearer_token_file, 'good');
    const output = open({ bearer_token_file });
    writeFileSync(bearer_token_file, 'line one\nsecret two');
    output.enqueue([makeNotification()]);
    await eventually(() => output.problem() !== undefined);
    expect(output.problem()).not.toMatch(/secret|line one/);
    rmSync(bearer_token_file);
    await eventually(() => output.problem()?.includes('no such file'));
    writeFileSync(bearer_token_file, 'better');
    await eventually(() => output.getCounts().sent === 1);
    expect(headers.map(({ authorization }) => authorization)).toEqual(['Bearer better']);
  });
});

test.each<[string, Partial<WebhookConfig>, string]>([
  [
    'missing',
    { bearer_token_file: '/nonexistent/token' },
    'serve.webhook.bearer_token_file: cannot read /nonexistent/token',
  ],
  ['a folder', { ca_file: '/' }, 'serve.webhook.ca_file: cannot read /: it is a directory'],
  [
    'empty',
    { username: 'a', password_file: '/dev/null' },
    'serve.webhook.password_file: /dev/null contains no password: it is empty',
  ],
])('a file that is %s is a configuration error', (_, config, message) => {
  expect(() => open(config)).toThrow(message);
});
