// @module-tag safety

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { encodeMessage } from '../../lab/clients/protobuf.ts';
import { type FakeGrpc, startFakeGrpc } from '../../lab/fakes/hostile-grpc.ts';
import { type ListeningServer, listen } from '../../lab/fakes/listen.ts';
import { runProgram } from '../../lab/program/program.ts';
import { startDaemon } from '../../lab/program/start-daemon.ts';
import { openProgram } from '../../lab/terminal/program.ts';
import { normalizeEndpoint, normalizeMetricsUrl } from '../../src/cli/options/parsers.ts';
import { createPoller } from '../../src/collector/poll/poller.ts';
import { formatIds } from '../../src/report/format-id.ts';

const secret = 'SECRET';
const path = `/metrics?token=${secret}`;

/** Possible responses of the metrics page to a request with the token. */
const answers = {
  'is read': (response) => response.end('etcd_server_id{server_id="a1"} 1\netcd_server_has_leader 1\n'),
  'is of no member': (response) => response.end('up 1\n'),
  'all writes are rejected': (response) => response.writeHead(403).end(),
  'is elsewhere': (response) => response.writeHead(302, { location: `/login?next=${path}` }).end(),
  'is cut off': (response) => response.destroy(),
} as const satisfies Record<string, (response: ServerResponse) => void>;

let answer: (response: ServerResponse) => void = answers['is read'];
let page: ListeningServer;
let member: FakeGrpc;

beforeAll(async () => {
  const server = createServer(({ url }, response) => (url === path ? answer(response) : response.writeHead(401).end()));
  page = await listen(server);
  const id = 0xa1;
  const header = encodeMessage([
    [1, 9],
    [2, id],
  ]);
  const listed = encodeMessage([
    [1, id],
    [2, 'm1'],
  ]);
  const status = encodeMessage([
    [1, header],
    [2, '3.5.30'],
    [4, id],
  ]);
  const list = encodeMessage([
    [1, header],
    [2, listed],
  ]);
  member = await startFakeGrpc({ 'Maintenance/Status': { message: status }, 'Cluster/MemberList': { message: list } });
});
afterAll(() => Promise.all([page?.close(), member?.close()]));

test.each(Object.entries(answers))('samples omit the query string of a metrics URL whose page %s', async (_, how) => {
  answer = how;
  for (const endpoints of [[member.url], []]) {
    const metricsUrls = [`${page.url}${path}`, `${page.url}/metrics?other=${secret}`];
    const tls = { insecureSkipVerify: false };
    const times = { dialTimeoutMs: 10_000, commandTimeoutMs: 20_000 };
    const poller = createPoller({ endpoints, tls, ...times, metricsUrls, expand: true }, { intervalSeconds: 20 });
    for await (const sample of poller) {
      const text = JSON.stringify(sample, (_key, value) => (typeof value === 'bigint' ? String(value) : value));
      expect(text).toContain(`${page.url}/metrics`);
      expect(text).not.toContain(secret);
      break;
    }
    poller.close();
  }
});

describe.each([
  ['beside a member', 'is read', (): string => `${member.url}/?token=${secret}`],
  ['alone', 'all writes are rejected', (): string => ''],
] as const)('never reveals the query of a metrics URL, %s, whose page %s', (_, how, endpoint) => {
  let flags: readonly string[] = [];
  beforeAll(() => {
    answer = answers[how];
    flags = ['--metrics-urls', `${page.url}${path}`, '--endpoints', endpoint()];
  });

  test('in reports, batches and recordings', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-secret-'));
    const file = join(directory, 'recording.ndjson');
    const runs = [
      ['check', '--window', '0.5', '-v'],
      ['check', '--window', '0.5', '-o', 'json'],
      ['diagnose', 'health', '--window', '0.5'],
      ['record', file, '-n', '1', '-d', '20', '--command-timeout', '20s'],
      ...formatIds.map((id) => ['top', '-d', '0.5', '-n', '1', '-o', id]),
    ];
    const results = await Promise.all(runs.map((words) => runProgram([...words, ...flags])));
    const recorded = readFileSync(file, 'utf8');
    rmSync(directory, { recursive: true });
    expect(recorded).toContain(`${page.url}/metrics`);
    expect(recorded).not.toContain(secret);
    const leakingRuns = runs.filter((_words, index) => JSON.stringify(results[index]).includes(secret));
    expect(leakingRuns).toEqual([]);
  });

  test('in daemon logs and pages', async () => {
    const daemon = await startDaemon(['--interval', '0.5', ...flags]);
    try {
      await daemon.until('a notice', ({ msg }) => msg !== 'ETCD_START');
      const fetchPage = async (name: string) => (await fetch(`${daemon.url}${name}`)).text();
      const pages = await Promise.all(['/', '/health', '/metrics', '/member'].map(fetchPage));
      expect(JSON.stringify([pages, daemon.lines, daemon.stderr()])).not.toContain(secret);
    } finally {
      await daemon.stop();
    }
  });

  test('on the screen', async () => {
    const size = { columns: 200, rows: 50 };
    const words = ['top', '-d', '0.5', ...flags];
    const terminal = await openProgram(words, size);
    try {
      await terminal.until((screen) => screen.includes('m1') || screen.includes(page.url), 'whom it asks');
      // Without a selected member, Enter would open the list of problems as soon as there is one.
      terminal.send('j');
      terminal.send('\r');
      await terminal.until((screen) => screen.includes(page.url), 'where the metrics are');
      expect(terminal.takeOutput()).not.toContain(secret);
    } finally {
      await terminal.close();
    }
  });
});

test.each([
  [normalizeMetricsUrl, `host:2381${path}`],
  [normalizeMetricsUrl, `ftp://host${path}`],
  [normalizeMetricsUrl, `http://user:${secret}@host/metrics`],
  [normalizeEndpoint, `http://host:99999/?token=${secret}`],
  [normalizeEndpoint, `ftp://host:2379/?token=${secret}`],
  [normalizeEndpoint, `unix:///run/etcd?token=${secret}`],
  [normalizeEndpoint, `http://user:${secret}@host:99999`],
  [normalizeEndpoint, `user:${secret}@host:99999`],
  [normalizeEndpoint, `unix://user:${secret}@host`],
])('%o reports the problem with %s without leaking its secret', (normalise, url) => {
  const read = () =>
    normalise === normalizeEndpoint ? normalizeEndpoint(url, true, 'here') : normalizeMetricsUrl(url, 'here');
  expect(read).toThrow(new RegExp(`^here: (?!.*${secret})`));
});
