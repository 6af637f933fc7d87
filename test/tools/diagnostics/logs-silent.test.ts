import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeClusterView, makeDownMember, makeMemberView } from '../../../lab/samples/views.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';
import {
  diagnoseLogs,
  makeLogLine,
  makeRoutineLine,
  makeSlowFsyncLine,
  makeTempDirectory,
  toLogTime,
} from './log-files.ts';

// These logs contain a problem, in formats that were once reported as clean.

const makeJournalLine = (program: string, text: string) => `${toLogTime(1)} cp-1 ${program}[9]: ${text.trimEnd()}\n`;
const makeKillLine = (unit: string) =>
  makeJournalLine('systemd', `${unit}.service: Main process exited, code=killed, status=9/KILL`);

test.each<[string, string, RegExp]>([
  ['zeros of a loss of power', makeRoutineLine(0) + '\0'.repeat(4000) + makeSlowFsyncLine(1), /^slow fdatasync once/],
  ['a zero behind a line', makeRoutineLine(0).replace('\n', '\0\n') + makeSlowFsyncLine(1), /^slow fdatasync once/],
  [
    'a line that mail has wrapped',
    makeRoutineLine(0) + makeSlowFsyncLine(1).replace('slow ', 'slow\n'),
    /^slow fdatasync once/,
  ],
  [
    'a line behind much else, under a key that is not known',
    `${makeRoutineLine(0)}${JSON.stringify({ labels: 'x'.repeat(3000), result: { raw: makeSlowFsyncLine(1) } })}\n`,
    /^1 line could not be read/,
  ],
  [
    'a unit with a word before etcd',
    makeJournalLine('etcd', makeRoutineLine(0)) + makeKillLine('patroni-etcd'),
    /^killed once; the log ends with etcd down/,
  ],
  [
    'a container of docker compose',
    `etcd-1  | ${makeRoutineLine(0)}etcd-1 exited with code 137\n`,
    /^killed once; the log ends with etcd down;/,
  ],
  [
    'the last words of K3s',
    makeJournalLine('k3s', makeRoutineLine(0)) +
      makeJournalLine('k3s', `time="${toLogTime(1)}" level=fatal msg="etcd cluster join failed"`),
    /^failed to join: K3s exited once \(.*join failed\); the log ends with etcd down/,
  ],
  ['nothing at all', '', /^a is not a log: it is empty$/],
])('%s', async (_, a, summary) => {
  const result = await diagnoseLogs({ a });
  expect(result.summary).toMatch(summary);
  expect(result.verdict).not.toBe('ok');
});

test.each([
  makeJournalLine('etcd', makeRoutineLine(0)) + makeKillLine('backup-etcd'),
  `etcd-1  | ${makeRoutineLine(0)}shop-1 exited with code 137\n`,
  makeJournalLine('etcd', makeRoutineLine(0)) +
    makeJournalLine('dockerd', `time="${toLogTime(1)}" level=fatal msg="no"`),
])('the same line from another program is not a problem: %#', async (a) =>
  expect((await diagnoseLogs({ a })).verdict).toBe('ok'),
);

test('a log that stops abruptly is not problem-free while its member is down', async () => {
  const [up, down] = [makeMemberView('a', { id: 'a1' }), { ...makeDownMember('b'), id: 'b2' }];
  const getVerdict = async (id: string, given: object, pid?: number) => {
    const root = makeTempDirectory({ 'etcd.log': makeLogLine(0, 'compact tree index', { 'local-member-id': id }) });
    const context = { ...makeFakeContext(makeClusterView([up, down])), ...given };
    const location = { root, clientPorts: [], logs: [{ files: '/etcd.log' }], pid };
    const log = 'view' in given ? { since: { at: 0 } } : { files: [join(root, 'etcd.log')] };
    return (await runToCompletion(logsDiagnostic, { ...context, location, log })).result?.verdict;
  };
  expect([await getVerdict('a1', {}), await getVerdict('b2', {})]).toEqual(['ok', 'unknown']);
  // If no member responds, only a local process proves that etcd is running.
  const nobody = { view: undefined };
  expect([await getVerdict('a1', nobody, 7), await getVerdict('a1', nobody)]).toEqual(['ok', 'unknown']);
});
