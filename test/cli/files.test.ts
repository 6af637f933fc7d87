import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { makeSample } from '../../lab/samples/samples.ts';
import { buildClipboardSequence, copyToClipboard } from '../../src/cli/process/clipboard.ts';
import { buildOutputPath, shortenPath, writeNewFile } from '../../src/cli/process/output-file.ts';
import { createRecordingSwitch } from '../../src/cli/run/recording/recording-switch.ts';
import { createScreenHost } from '../../src/cli/run/top/screen-host.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createSession } from '../../src/loop/session.ts';
import { createMonitor } from '../../src/model/monitor.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-files-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('an output file', () => {
  test('is owner-only and never overwrites a file or follows a symlink', async () => {
    const path = join(directory, 'a.txt');
    expect(await writeNewFile(path, 'one')).toBe(path);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(await writeNewFile(path, 'two')).toBe(join(directory, 'a-2.txt'));
    expect(readFileSync(path, 'utf8')).toBe('one');
    symlinkSync('/nope/target', join(directory, 'b.txt'));
    expect(await writeNewFile(join(directory, 'b.txt'), 'x')).toBe(join(directory, 'b-2.txt'));
  });

  test('has a timestamp in its name', async () => {
    expect(await buildOutputPath(Date.UTC(2026, 10, 21, 14, 2, 11), '.txt')).toMatch(/\/etcdoc-20261121T140211Z\.txt$/);
  });
});

describe('the clipboard', () => {
  const decode = (sequence = '') =>
    Buffer.from(/52;c;([A-Za-z0-9+/=]*)/.exec(sequence)?.[1] ?? '', 'base64').toString();

  test('gets cleaned text by OSC 52', () => {
    const sequence = buildClipboardSequence('a\x1b[2J\nb', {});
    expect(sequence).toBe(`\x1b]52;c;${Buffer.from('a\\x1b[2J\nb').toString('base64')}\x07`);
    expect(decode(sequence)).toBe('a\\x1b[2J\nb');
  });

  test('is reached through tmux and screen', () => {
    expect(buildClipboardSequence('a', { TMUX: '/tmp/t,1,0' })).toBe(
      '\x1b]52;c;YQ==\x07\x1bPtmux;\x1b\x1b]52;c;YQ==\x07\x1b\\',
    );
    const parts = buildClipboardSequence('x'.repeat(200), { STY: '1.pts' }) ?? '';
    expect(parts.split('\x1b\\').filter(Boolean).length).toBeGreaterThan(2);
    expect(decode(parts.replaceAll('\x1bP', '').replaceAll('\x1b\\', ''))).toBe('x'.repeat(200));
  });

  test('falls back to the sequence if tmux cannot be run', async () => {
    const written: string[] = [];
    const message = await copyToClipboard('a', { TMUX: '/tmp/t,1,0', PATH: '/nonexistent' }, (text) =>
      written.push(text),
    );
    expect([message, written.length]).toEqual(['copied if the terminal allows it', 1]);
  });

  test('gets a sequence of at most 100,000 bytes', () => {
    expect(buildClipboardSequence('x'.repeat(74_994), {})).toHaveLength(100_000);
    expect(buildClipboardSequence('x'.repeat(74_995), {})).toBeUndefined();
  });
});

describe('recording', () => {
  const sample = makeSample({ seconds: 0, members: { a: {} } });

  test('reports how much it wrote when stopped', async () => {
    const path = join(directory, 'r.ndjson');
    const recording = await createRecordingSwitch(path);
    recording.write(sample);
    await recording.flush();
    const bytes = recording.current()?.bytes ?? 0;
    expect(bytes).toBeGreaterThan(100);
    expect(await recording.toggle()).toBe(`recording stopped: ${shortenPath(path)}, ${bytes} bytes`);
    expect(recording.current()).toBeUndefined();
  });

  test('to an existing file is a usage error', async () => {
    await expect(createRecordingSwitch(join(directory, 'a.txt'))).rejects.toThrow('--record: cannot record to');
  });
});

describe('the screen', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const session = createSession({
    monitor,
    open: () => Promise.reject(new Error('not opened here')),
    getRecorder: () => undefined,
  });
  const recording = { get: async () => createRecordingSwitch(undefined), current: undefined };
  const options = { session, monitor, endpoints: [], intervalSeconds: 2, recording, actionsDisabledReason: undefined };
  const host = createScreenHost({ ...options, connect: undefined, config: undefined });

  test('exports the sample as a recording, along with the screen contents', async () => {
    expect(await host.writeSample(0, 'screen')).toBe('there is no sample to write yet');
    monitor.push(makeSample({ seconds: 0, members: { a: {} } }));
    const notice = await host.writeSample(0, 'screen');
    const [, text = ''] = /^wrote (etcdoc-\S+\.txt) and a matching \.ndjson$/.exec(notice) ?? [];
    const samples = text.replace(/txt$/, 'ndjson');
    try {
      expect(readFileSync(text, 'utf8')).toBe('screen\n');
      const read = [];
      for await (const one of readSamples(samples)) read.push(one.at);
      expect(read).toEqual([monitor.sampleAt(0)?.at]);
    } finally {
      for (const path of [text, samples]) rmSync(path, { force: true });
    }
  });

  test('has no diagnostics without a live cluster', async () => {
    expect(host.diagnostics).toEqual([]);
    await expect(
      host
        .runDiagnostic('health', new AbortController().signal, async () => true)
        [Symbol.asyncIterator]()
        .next(),
    ).rejects.toThrow('no diagnostic');
  });

  test('keeps the configured interval', () => {
    host.setInterval(5);
    expect(host.intervalSeconds).toBe(5);
  });
});
