import { join } from 'node:path';
import xterm from '@xterm/headless';
import { sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { baseline, prepareExecutables } from './baseline.ts';
import { createScratchDirectory } from './bench-lab.ts';
import { hourMs, writeLongRecording } from './inputs/long-recording.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { openProbe } from './probe.ts';

const hours = 8;
const minuteMs = 60_000;
const timeoutSeconds = 300;

/** Measures how long `top --replay --at` takes to show a moment ten minutes before the end of a long recording. */
export async function* benchSeek(): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  const recording = join(createScratchDirectory(), 'night.ndjson.gz');
  const start = await writeLongRecording(recording, hours);
  // The target is in the middle of a minute, so that the samples around it show the same minute.
  const target = new Date((Math.floor((start + hours * hourMs) / minuteMs) - 9.5) * minuteMs);
  const current = await step('  seeking', () => timeSeek(files.current, recording, target));
  const old = await step(`  the same with ${baseline.version}`, () => timeSeek(files.old, recording, target));

  const label = `top --replay --at, late in ${hours} hours`;
  const toValues = (seconds: number | undefined) => (seconds === undefined ? [] : [seconds]);
  const values = toValues(current.frame);
  yield { label: `${label}, first frame`, unit: 's', values };
  yield toRatio(`${label}, first frame`, values, baseline.version, toValues(old.frame), { unit: 's' });
  const note = current.progress === undefined ? 'none was shown' : undefined;
  yield { label: `${label}, progress line`, unit: 's', values: toValues(current.progress), note };
  yield { label: `${label}, whole history loaded`, unit: 's', values: toValues(current.loaded) };
}

/** Seconds until the first progress line, the first frame of the target, and that frame without a progress line. */
type SeekTimes = { progress?: number; frame?: number; loaded?: number };

/** This needs a terminal emulator, because `top` redraws only the characters that change. */
async function timeSeek(file: string, recording: string, target: Date): Promise<SeekTimes> {
  const terminal = new xterm.Terminal({ cols: 120, rows: 40, allowProposedApi: true });
  const args = ['top', '--replay', recording, '--at', target.toISOString()];
  const start = performance.now();
  const elapsed = () => (performance.now() - start) / 1000;
  await using _probe = openProbe(args, { file, env: { TZ: 'UTC' }, onOutput: (data) => terminal.write(data) });
  const targetMinute = target.toISOString().slice(11, 17);
  const times: SeekTimes = {};
  while (times.loaded === undefined && elapsed() < timeoutSeconds) {
    await sleep(20);
    const lines = Array.from({ length: terminal.rows }, (_, row) => terminal.buffer.active.getLine(row));
    const texts = lines.map((line) => line?.translateToString() ?? '');
    const hasProgress = texts.some((text) => /seeking to|loading history/.test(text));
    const hasFrame = texts[0]?.includes(targetMinute) && texts.some((text) => text.includes('MEMBER'));
    if (hasProgress) times.progress ??= elapsed();
    if (hasFrame) times.frame ??= elapsed();
    if (hasFrame && !hasProgress) times.loaded = elapsed();
  }
  return times;
}
