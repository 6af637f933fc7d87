import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readBody } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { listen } from '../../lab/fakes/listen.ts';
import { startDaemon } from '../../lab/program/start-daemon.ts';
import { eventually } from '../../lab/wait.ts';
import { asRunbookUrl } from '../../src/cli/options/parsers.ts';
import { formatLogLine, toDaemonLogEntry } from '../../src/daemon/log/daemon-log.ts';
import { buildOwnRunbookUrl } from '../../src/daemon/state/runbook-url.ts';
import { makeNotification } from './outputs/notifications.ts';

test("every output links to the daemon's public page, and to the configured one after a reload", async () => {
  const bodies = new Map<string | undefined, string>();
  const receiver = await listen(
    createServer(async (request, response) => {
      bodies.set(request.url, await readBody(request));
      response.end();
    }),
  );
  onTestFinished(() => receiver.close());
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-runbook-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [config, token] = [join(directory, 'config.yaml'), join(directory, 'token')];
  const serve = { repeat: '1s', webhook: { url: `${receiver.url}/hook` }, alertmanager: { urls: receiver.url } };
  writeFileSync(config, JSON.stringify({ serve }));
  writeFileSync(token, 'a-token\n');
  // The receiver is not etcd, so the daemon reports an unreachable cluster.
  const args = ['--endpoints', receiver.url, '--interval', '0.5', '--config', config, '--token-file', token];
  const daemon = await startDaemon(args);
  onTestFinished(async () => void (await daemon.stop('SIGKILL')));
  const get = async (path: string) =>
    (await fetch(`${daemon.url}${path}`, { headers: { authorization: 'Bearer a-token' } })).text();

  async function expectLinksTo(url: string, source: string): Promise<string> {
    const link = `${url}#etcdoc-cannot-see-the-cluster`;
    await daemon.until('the link', ({ runbook }) => runbook === link);
    await eventually(() => bodies.get('/hook')?.includes(`"runbook":"${link}"`));
    await eventually(() => bodies.get('/api/v2/alerts')?.includes(`"runbook_url":"${link}"`));
    expect(JSON.parse(await get('/health')).alerts[0].runbook).toBe(link);
    expect(await get('/metrics')).toContain(`etcdoc_runbook_info{url="${url}",source="${source}"} 1`);
    return link;
  }

  const response = await fetch(await expectLinksTo(`${daemon.url}/runbooks`, 'daemon'));
  const html = await response.text();
  expect(html).toContain('<h2 id="etcdoc-cannot-see-the-cluster">');
  const style = /<style>(.*)<\/style>/.exec(html)?.[1] ?? '';
  const hash = createHash('sha256').update(style).digest('base64');
  expect(response.headers.get('content-security-policy')).toBe(
    `default-src 'none'; style-src 'sha256-${hash}'; frame-ancestors 'none'`,
  );

  writeFileSync(config, JSON.stringify({ serve: { ...serve, runbook_url: 'https://wiki.example/etcd' } }));
  await daemon.until('the reload', ({ message }) => message.endsWith('applied: runbook_url'));
  await expectLinksTo('https://wiki.example/etcd', 'setting');
});

test.each([
  ['logfmt', ' runbook=http://a/runbooks#slow-disk\n'],
  ['text', ' | runbook: http://a/runbooks#slow-disk\n'],
] as const)('a %s line ends with the link', (format, ending) => {
  const entry = toDaemonLogEntry({ ...makeNotification(), runbook: 'http://a/runbooks#slow-disk' }, 'node');
  expect(formatLogLine(entry, format).slice(-ending.length)).toBe(ending);
});

test.each([
  ['10.0.0.12', ['10.0.0.11'], '10.0.0.12'],
  ['fe80::1%eth0', [], '[fe80::1]'],
  ['0.0.0.0', ['169.254.20.10', 'fd00::11', '10.0.0.11', '172.17.0.1'], '10.0.0.11'],
  ['::', ['fd00::11', '10.0.0.11'], '10.0.0.11'],
  ['::', ['fe80::1', 'fd00::11', '127.0.0.1'], '[fd00::11]'],
  ['0.0.0.0', ['fd00::11', '127.0.0.1'], 'cp-1'],
])('a daemon on %s with the addresses %j links to %s', (host, addresses, expected) => {
  const build = (isSecure: boolean) => buildOwnRunbookUrl({ host, port: 81 }, isSecure, { name: 'cp-1', addresses });
  expect([build(false), build(true)]).toEqual([`http://${expected}:81/runbooks`, `https://${expected}:81/runbooks`]);
});

test.each([
  ['wiki.example/s3cret', 'not an http or https URL'],
  ['javascript:s3cret', 'not an http or https URL'],
  ['https://me:s3cret@wiki.example/', 'user name or password'],
  ['https://wiki.example/?token=s3cret', 'has a query'],
  ['https://wiki.example/#s3cret', 'has a fragment'],
  [`https://wiki.example/${'s3cret'.repeat(90)}`, 'longer than 500'],
])('--runbook-url rejects invalid value %# without repeating it', (text, problem) => {
  const parse = () => asRunbookUrl('--runbook-url')(text);
  expect(parse).toThrow(problem);
  expect(parse).not.toThrow('s3cret');
});
