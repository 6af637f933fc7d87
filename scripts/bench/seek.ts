import { join } from 'node:path';
import xterm from '@xterm/headless';
import { sleep } from '../../test/lab/wait.ts';
import { step } from '../steps.ts';
import { baseline, executablesToCompare } from './baseline.ts';
import { createScratchDirectory } from './bench-lab.ts';
import { type Figure, ratio } from './figure.ts';
import { hourMs, writeLongRecording } from './long-recording.ts';
import { openProbe } from './probe.ts';

const hours = 8;
const minuteMs = 60_000;
const timeoutSeconds = 300;
/** The baseline takes minutes. It is stopped after this time, and the ratio is then an upper bound. */
const baselineTimeoutSeconds = 30;

/** Measures how long `top --replay --at` takes to show a moment ten minutes before the end of a long recording. */
export async function* seek(): AsyncGenerator<Figure> {
  const files = await executablesToCompare();
  const recording = join(createScratchDirectory(), 'night.ndjson.gz');
  const start = await writeLongRecording(recording, hours);
  const target = new Date(Math.floor((start + hours * hourMs) / minuteMs - 10) * minuteMs);
  const current = await step('  seeking', () => timeSeek(files.current, recording, target, timeoutSeconds));
  const old = await step(`  the same with ${baseline.version}`, () =>
    timeSeek(files.old, recording, target, baselineTimeoutSeconds),
  );

  const what = `top --replay --at, late in ${hours} hours`;
  const values = current.seconds === undefined ? [] : [current.seconds];
  const note = current.seconds === undefined ? `stopped after ${timeoutSeconds} s` : undefined;
  yield { what: `${what}, first frame`, unit: 's', values, budget: 3, note };
  const name = old.seconds === undefined ? `${baseline.version}, stopped early, so an upper bound` : baseline.version;
  yield ratio(`${what}, first frame`, values, name, [old.seconds ?? baselineTimeoutSeconds], { unit: 's' });
  yield { what: `${what}, time without a progress line`, unit: 's', values: [current.silentSeconds], budget: 1 };
}

/**
 * Returns the time until the header shows the target, and the time until the first progress line (or the whole time, if
 * there is none). It needs a terminal emulator, because `top` redraws only the characters that change.
 */
async function timeSeek(file: string, recording: string, target: Date, limitSeconds: number) {
  const terminal = new xterm.Terminal({ cols: 120, rows: 40, allowProposedApi: true });
  const args = ['top', '--replay', recording, '--at', target.toISOString()];
  const start = performance.now();
  const elapsed = () => (performance.now() - start) / 1000;
  await using _probe = openProbe(args, { file, env: { TZ: 'UTC' }, onOutput: (data) => terminal.write(data) });
  const targetMinute = target.toISOString().slice(11, 17);
  let progressSeconds: number | undefined;
  while (elapsed() < limitSeconds) {
    await sleep(20);
    const lines = Array.from({ length: terminal.rows }, (_, row) => terminal.buffer.active.getLine(row));
    const texts = lines.map((line) => line?.translateToString() ?? '');
    if (texts.some((text) => /seeking to/.test(text))) progressSeconds ??= elapsed();
    else if (texts[0]?.includes(targetMinute) && texts.some((text) => text.includes('MEMBER')))
      return { seconds: elapsed(), silentSeconds: progressSeconds ?? elapsed() };
  }
  return { seconds: undefined, silentSeconds: progressSeconds ?? limitSeconds };
}
