import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { makeHealthyView } from '../../../../lab/samples/views.ts';
import type { EtcdLocation } from '../../../../src/etcd/discovery/etcd-location.ts';
import { type LogFileCopy, logCopier } from '../../../../src/tools/diagnostics/bundle/copy-log.ts';
import { readHostFacts } from '../../../../src/tools/diagnostics/bundle/host-facts.ts';
import type { Diagnostic } from '../../../../src/tools/diagnostics/diagnostic.ts';
import { logsDiagnostic } from '../../../../src/tools/diagnostics/logs.ts';
import { embedUnlabeled, labeledForms, unlabeledSecrets } from '../../../text/planted-secrets.ts';
import { type DiagnosticJson, makeFakeContext, runToCompletion } from '../fake-context.ts';
import {
  diagnoseLogs,
  makeLogLine,
  makeRoutineLine,
  makeStartupLines,
  makeTempDirectory,
  toLogTime,
} from '../log-files.ts';
import { makePodLine, podDirectory, procOfOldBoot } from '../pod-host.ts';

const inFile = { logs: [{ files: '/etcd.log' }] };

/** Runs on a host with these files, whatever their age. */
async function runOnHost(diagnostic: Diagnostic, files: Record<string, string | Buffer>, where: Partial<EtcdLocation>) {
  const location = { root: makeTempDirectory(files), clientPorts: [], ...where };
  const context = { ...makeFakeContext(makeHealthyView()), location, log: { since: { at: 0 } } };
  return (await runToCompletion(diagnostic, context)).result ?? expect.fail('no result');
}

async function copyLogs(files: Record<string, string | Buffer>, where: Partial<EtcdLocation> = inFile) {
  const { data } = await runOnHost(logCopier, files, where);
  return Object.fromEntries(((data ?? []) as LogFileCopy[]).map(({ name, text }) => [name, text]));
}

function summarize({ verdict, data }: DiagnosticJson) {
  const { kinds, from, to, endsDown } = data as { kinds: Record<string, unknown>[] } & Record<string, unknown>;
  const rows = kinds.map(({ id, severity, count, first, last }) => ({ id, severity, count, first, last }));
  return { verdict, from, to, endsDown, rows: rows.toSorted((a, b) => String(a.id).localeCompare(String(b.id))) };
}

const fixtures = ['log-verdicts', 'server-logs', 'journal-forms', 'files'].flatMap((folder) =>
  readdirSync(join('test/fixtures', folder))
    .filter((name) => folder !== 'files' || /^0[1-69].*\.log$/.test(name))
    .map((name) => join('test/fixtures', folder, name)),
);

test.each(fixtures)('the copy of %s is judged like the original', async (path) => {
  const log = readFileSync(path);
  const name = /k3s/.test(path) ? 'k3s' : undefined;
  const copied = await copyLogs({ 'etcd.log': log }, { ...inFile, distribution: name });
  for (const line of copied['etcd.log']?.trimEnd().split('\n') ?? []) JSON.parse(line);
  expect(summarize(await diagnoseLogs(copied))).toEqual(summarize(await diagnoseLogs({ 'etcd.log': log })));
});

describe('secrets', () => {
  const secret = 'zqplanted';
  const texts = [...labeledForms.map((form) => form(secret)), ...unlabeledSecrets.map(embedUnlabeled)];
  const expectClean = (text = '') => {
    expect(text).not.toBe('');
    for (const planted of [secret, ...unlabeledSecrets]) expect(text).not.toContain(planted);
  };
  const journal = (program: string, text: string) => `${toLogTime(1)} cp-1 ${program}[7]: ${text}\n`;
  const forms: Record<string, (text: string) => string> = {
    'a message': (text) => makeLogLine(1, text),
    'an error': (text) => makeLogLine(1, 'failed to apply', { error: text }, 'warn'),
    'a logged panic': (text) => makeLogLine(1, 'execute job failed', { panic: text }, 'panic'),
    'a printed panic': (text) => `panic: ${text}\n${makeRoutineLine(2)}`,
    'the legacy format': (text) => `2025-03-04 10:00:01.000000 W | etcdserver: ${text}\n`,
    'the output of the unit': (text) => journal('etcd', `failed: ${text}`),
    'what K3s says about etcd': (text) => journal('k3s', `level=error msg=${JSON.stringify(`etcd failed: ${text}`)}`),
    'an exit of K3s': (text) => journal('k3s', `time="${toLogTime(1)}" level=fatal msg=${JSON.stringify(text)}`),
    'partial lines of a container': (text) => {
      const line = makeLogLine(1, 'failed to apply', { error: text }, 'warn');
      const middle = line.length - 12;
      return `${toLogTime(1)} stderr P ${line.slice(0, middle)}\n${toLogTime(1)} stderr F ${line.slice(middle)}`;
    },
  };

  test.each(Object.entries(forms))('in %s are neither copied nor quoted', async (_, form) => {
    expectClean((await copyLogs({ 'etcd.log': texts.map(form).join('') }))['etcd.log']);
    for (const text of texts) expectClean(JSON.stringify(await diagnoseLogs(form(text))));
  });

  test('without a label are not copied from unknown fields, requests, debug lines or other programs', async () => {
    const log = [
      makeLogLine(0, 'starting an etcd server', {
        name: 'cp-1',
        args: [secret],
        'initial-cluster-token': 1234567,
        x: secret,
      }),
      makeLogLine(0, 'recognized and used environment variable', {
        'variable-name': 'ETCD_X',
        'variable-value': secret,
      }),
      makeLogLine(0, 'unrecognized environment variable', { 'environment-variable': `ETCD_Y=${secret}` }),
      makeLogLine(
        1,
        'failed to apply request',
        { request: `put:<key:"/a" other:"${secret}" lease:7 > ${secret}` },
        'warn',
      ),
      makeLogLine(1, `got ${secret}`, {}, 'debug'),
      journal('k3s', `I0304 10:00:01.000000 7 kubelet.go:1] ${secret}`),
      journal('k3s', `time="${toLogTime(1)}" level=info msg="Running kube-apiserver --etcd-servers=a ${secret}"`),
      journal('systemd', `Started etcd.service - /bin/start ${secret}`),
      journal('etcd', `+ echo ${secret}`),
      `{"level":"warn","caller":"etcdserver/util.go:1","${secret}\n`,
    ].join('');
    const { 'etcd.log': text } = await copyLogs({ 'etcd.log': log });
    expectClean(text);
    expect(text).not.toContain('1234567');
    for (const kept of ['cp-1', 'ETCD_X', 'ETCD_Y', 'put:< key:\\"/a\\" other:... lease:7 >'])
      expect(text).toContain(kept);
  });
});

test.each(['Error', 'OOMKilled', 'Unknown'])(
  'the logs of a container keep its restart count, and its exit as %s',
  async (reason) => {
    const id = 'a'.repeat(64);
    const run = (secondsAgo: number) =>
      makePodLine(secondsAgo, 'info', 'starting an etcd server') +
      makePodLine(secondsAgo - 1, 'info', 'ready to serve client requests');
    const files = {
      ...procOfOldBoot,
      [`${podDirectory}/3.log`]: run(100),
      [`${podDirectory}/4.log`]: run(20),
      [`var/log/containers/etcd-c_kube-system_etcd-${id}.log`]: '',
      [`var/lib/containerd/io.containerd.grpc.v1.cri/containers/${id}/status`]: JSON.stringify({
        FinishedAt: (Date.now() - 50_000) * 1e6,
        ExitCode: reason === 'Unknown' ? 255 : 137,
        Reason: reason,
      }),
    };
    const copied = await copyLogs(files, { distribution: 'kubeadm' });
    expect(Object.keys(copied)).toEqual(['etcd/3.log', 'etcd/4.log']);
    const onNode = await runOnHost(logsDiagnostic, files, { distribution: 'kubeadm' });
    if (reason === 'Error') expect(onNode.summary).toContain('restart count 4');
    expect(await diagnoseLogs(copied)).toMatchObject({ verdict: onNode.verdict, summary: onNode.summary });
  },
);

test('the lines of RKE2 and systemd keep their program and PID, and the host details get the release', async () => {
  const log = [
    'rke2[811]: level=info msg="Starting rke2 v1.34.1+rke2r1 (0a1b)"',
    'systemd[1]: rke2-server.service: Main process exited, code=killed, status=9/KILL',
  ].map((line) => `${toLogTime(1)} cp-1 ${line}\n`);
  const { 'etcd.log': text = '' } = await copyLogs({ 'etcd.log': log.join('') });
  expect(text).toMatch(/"app":"rke2","pid":"811","message".*\n.*"app":"systemd","pid":"1","message"/);
  expect((await diagnoseLogs(text)).summary).toMatch(/^RKE2 exited once/);
  const root = makeTempDirectory({ 'etc/os-release': 'PRETTY_NAME="Example Linux 9"\n' });
  const { lines } = await readHostFacts({ root, distribution: 'rke2', clientPorts: [] }, [], text);
  expect(lines.join('\n')).toMatch(/^OS: Example Linux 9, .*\nDistribution: rke2, v1.34.1\+rke2r1\nFree space: \d/);
});

test('a long log is cut to its end', async () => {
  const fields = Object.fromEntries([...'abcdefghij'].map((name) => [`${name}-path`, 'x '.repeat(900)]));
  const filler = Array.from({ length: 500 }, (_, index) => makeLogLine(index + 1, 'compact tree index', fields));
  const { data, notes } = await runOnHost(logCopier, { 'etcd.log': makeStartupLines(0) + filler.join('') }, inFile);
  const [{ text } = expect.fail('no file')] = data as LogFileCopy[];
  expect(notes).toEqual(['Only the newest 8.0M are included.']);
  expect([text.length <= 8 * 2 ** 20, text.includes(toLogTime(500)), text.includes(toLogTime(0))]).toEqual([
    true,
    true,
    false,
  ]);
});

test('a hole in the period makes the copy incomplete', async () => {
  const line = `${JSON.stringify({ level: 'warn', ts: new Date().toISOString(), caller: 'a/b.go:1', msg: 'slow fdatasync' })}\n`;
  const result = await runOnHost(logCopier, { 'etcd.log': line + '\0'.repeat(4096) + line }, inFile);
  expect(result).toMatchObject({ isIncomplete: true, notes: [expect.stringContaining('zeroed')] });
});

test('a missing log is explained', async () => {
  const { verdict, summary } = await runOnHost(logCopier, {}, inFile);
  expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('Searched /etcd.log')]);
});

test('the reports of a bundle are not read as logs', async () => {
  const { verdict } = await diagnoseLogs({
    'etcd.log': makeStartupLines(0),
    'etcdoc-diagnose.txt': makeLogLine(1, 'lost', {}, 'fatal'),
  });
  expect(verdict).toBe('ok');
});
