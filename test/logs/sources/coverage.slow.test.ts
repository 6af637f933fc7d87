import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readFileSamples } from '../../../src/collector/recording/read-samples.ts';
import { recordingFormat } from '../../../src/collector/recording/recording-format.ts';
import { ownServerName } from '../../../src/etcd/transport/server-name.ts';
import { readServerLog } from '../../../src/logs/read.ts';
import { readLogSources } from '../../../src/logs/sources/log-source.ts';
import { runToEnd } from '../../../src/system/progress.ts';
import {
  diagnoseLogs,
  makeLogLine,
  makeRoutineLine,
  makeTempDirectory,
  toLogTime,
} from '../../tools/diagnostics/log-files.ts';

const { signal } = new AbortController();
const zeros = '\0'.repeat(4096);

/** Reads the text as this host's log, from second 100 on. */
async function readLocalLog(text: string) {
  const logs = [{ files: join(makeTempDirectory({ 'etcd.log': text }), 'etcd.log') }];
  const log = { since: { at: Date.parse(toLogTime(100)) } };
  const options = { location: { root: '/', clientPorts: [], logs }, log, signal };
  return (await runToEnd(readServerLog(options, { onLine: () => {}, onTrace: () => {} }))) ?? expect.fail();
}

test.each([
  ['at its start', [zeros, 110, 120], 0],
  ['before the period', [10, zeros, 20, 120], 0],
  ['across the start of the period', [10, zeros, 120], 1],
  ['in the period', [110, zeros, 120], 1],
  ['at its end', [110, zeros], 1],
])('a local log with zeros %s', async (_, parts, failures) => {
  const text = parts.map((part) => (typeof part === 'number' ? makeRoutineLine(part) : part)).join('');
  expect((await readLocalLog(text)).failures).toHaveLength(failures);
});

test("etcdoc's own lines show how far a log reaches, and report no problem", async () => {
  const probe = makeLogLine(2000, 'rejected connection', { 'server-name': ownServerName }, 'warn');
  expect(await readLocalLog(makeRoutineLine(110) + probe)).toMatchObject({ lines: 2, to: Date.parse(toLogTime(2000)) });
  expect((await diagnoseLogs(probe)).verdict).toBe('ok');
});

test('the first line after any number of zeros from copytruncate is read', async () => {
  const fatal = makeLogLine(1, 'failed to save Raft hard state and entries', {}, 'fatal');
  const { verdict, summary, notes } = await diagnoseLogs(zeros.repeat(1300) + fatal);
  expect(verdict, [summary, ...notes].join('\n')).toBe('critical');
});

async function* generateEndlessLine(start: string): AsyncGenerator<Buffer, void> {
  yield Buffer.from(start);
  const chunk = Buffer.alloc(2 ** 20, 'x');
  for (let count = 0; count < 80; count += 1) yield chunk;
  expect.fail('the reader went on');
}

test.each(['text', '[{"log":"'])('a log ends at an endless line that starts with %s', async (start) => {
  const open = () => [{ name: 'log', bytes: generateEndlessLine(makeRoutineLine(1) + start) }];
  const { failures } = await runToEnd(
    readLogSources([{ name: 'log', isLocal: false, open }], { signal }, () => () => {}),
  );
  expect(failures).toEqual(['log: it has a line longer than 64 MiB']);
});

test('a recording ends at an endless line', async () => {
  const head = `{"etcdoc":"${recordingFormat}","startedAt":1}\n`;
  const origin = { name: 'file', entry: undefined, formats: [], mtimeMs: undefined, kind: undefined };
  const samples = readFileSamples({ ...origin, head: Buffer.from(head), bytes: generateEndlessLine(head) });
  await expect(samples.next()).rejects.toThrow('a line longer than 64 MiB');
});
