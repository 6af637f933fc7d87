import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority, issueServerCert } from '../../../lab/cluster/certificates.ts';
import { listen } from '../../../lab/fakes/listen.ts';
import { createApiReadCounter, parseReadCounters } from '../../../src/etcd/kubernetes/api-reads.ts';
import { createApiServer } from '../../../src/etcd/kubernetes/api-server.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const makePage = (lists: number, start = 1000) => {
  const series = (family: string, labels: string, count: number, sum: number) =>
    `${family}_bucket{${labels},le="+Inf"} ${count}\n${family}_sum{${labels}} ${sum}\n${family}_count{${labels}} ${count}\n`;
  const list = 'resource="secrets",subresource="",verb="LIST"';
  return [
    series('apiserver_request_duration_seconds', list, lists, lists / 2),
    series('apiserver_response_sizes', list, lists, lists * 1000),
    series('apiserver_response_sizes', 'resource="pods",subresource="",verb="WATCH"', 1, 9e9),
    series('apiserver_response_sizes', 'resource="pods",subresource="log",verb="GET"', 1, 9e9),
    `process_start_time_seconds ${start}\n`,
  ].join('');
};

test('only lists and gets of resources count', () =>
  expect([...parseReadCounters(Buffer.from(makePage(4))).rows.values()]).toEqual([
    { resource: 'secrets', count: 4, bytes: 4000, seconds: 2 },
  ]));

async function startServer(names: readonly string[], getPage: () => string) {
  const authority = await createAuthority('kubernetes');
  const tokens: unknown[] = [];
  const server = createServer(await issueServerCert(authority, { names }), (request, response) => {
    tokens.push(request.headers.authorization);
    response.writeHead(request.url === '/metrics' ? 200 : 404).end(getPage());
  });
  const { url, close } = await listen(server, 'https');
  onTestFinished(close);
  const file = join(makeTempDirectory({}), 'kubeconfig');
  const cluster = { server: url, 'certificate-authority-data': Buffer.from(authority.pem).toString('base64') };
  const config = {
    'current-context': 'lab',
    contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'admin' } }],
    clusters: [{ name: 'lab', cluster }],
    users: [{ name: 'admin', user: { token: 'token-1' } }],
  };
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config }));
  return { url, tokens, access: { files: [file], isChosen: true, isOnlySource: false } };
}

test('the window compares only pages of the same process', async () => {
  const pages = [makePage(10), makePage(500, 2000), makePage(13)];
  let page = '';
  const { access } = await startServer([], () => page);
  const scrape = createApiReadCounter(access, new AbortController().signal);
  const counts = [];
  for (page of pages) counts.push((await scrape()).map(({ rows }) => rows[0]?.count));
  expect(counts).toEqual([
    [undefined, 10],
    [undefined, 510],
    [3, 513],
  ]);
});

test.each([
  [['kubernetes.default.svc'], ['Bearer token-1']],
  [['a-kubelet'], []],
])('another address gets the token only with the certificate of an API server: %j', async (names, expected) => {
  const { url, tokens, access } = await startServer(names, () => '');
  const api = createApiServer(access, 10_000, new AbortController().signal);
  await api.getPage({ path: '/metrics', permission: 'get /metrics', origin: url }).catch(() => undefined);
  expect(tokens).toEqual(expected);
});
