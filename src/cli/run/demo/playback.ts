import { Readable } from 'node:stream';
import { brotliDecompressSync } from 'node:zlib';
import { type ReadRecording, readFileSamples } from '../../../collector/recording/read-samples.ts';
import type { Message } from '../../../model/core/message.ts';
import recording from './recording.json' with { type: 'json' };

// `npm run recordings -- demo` writes recording.json: the samples, and the times of those at which something happened.

type MomentName = keyof typeof recording.moments;

/** A step plays from its moment to that of the next step in `seconds`. A caption fits a terminal of 80 columns. */
type Step = readonly [from: MomentName, seconds: number, caption: string];

/** The text output shows the moment `reportAt`. */
type Scene = { readonly title: string; readonly reportAt: MomentName; readonly steps: readonly Step[] };

const slowDisk = 'Every fsync on cp-2 now takes 80 ms longer.';
const runawayWriter = 'A controller rewrites 50 ConfigMaps in a loop.';
const firstNode = 'Each node is drained and rebooted, starting with cp-2.';
const otherNode = 'Fast-forward: cp-3 goes through the same steps.';
const lastNode = 'The leader is last: it moves to cp-2, then cp-1 reboots.';

const scenes: readonly Scene[] = [
  {
    title: 'Healthy cluster',
    reportAt: 'healthy',
    steps: [['healthy', 9, 'This is not your cluster. All is well, for now.']],
  },
  {
    title: 'Slow disk',
    reportAt: 'diskRecovered',
    steps: [
      ['diskSlowed', 3, slowDisk],
      ['slowDisk', 18, slowDisk],
      ['diskRecovered', 5, 'Fast-forward: the disk is fast again.'],
    ],
  },
  {
    title: 'Runaway writer',
    reportAt: 'writerStopped',
    steps: [
      ['writerStarted', 4, runawayWriter],
      ['runawayWriter', 18, runawayWriter],
      ['writerStopped', 5, 'Fast-forward: the controller is stopped.'],
    ],
  },
  {
    title: 'Rolling reboot',
    reportAt: 'firstUncordoned',
    steps: [
      ['firstNext', 2, firstNode],
      ['firstDraining', 6, firstNode],
      ['firstDrained', 4, 'The drain has finished, so WAIT turns into YES.'],
      ['firstDown', 7, 'cp-2 reboots. It was drained, so this is no incident.'],
      ['firstBack', 9, 'cp-2 is back. The next node waits until that is safe.'],
      ['secondNext', 3, otherNode],
      ['secondDraining', 10, otherNode],
      ['thirdNext', 4, lastNode],
      ['thirdDraining', 10, lastNode],
      ['done', 2, 'All three nodes are rebooted.'],
    ],
  },
];

const { moments } = recording;

/** The samples before this time (epoch ms) only fill the charts. */
export const demoStartAt: number = moments.healthy;

export const demoReports: readonly { readonly heading: string; readonly at: number }[] = scenes.map(
  ({ title, reportAt }, index) => ({ heading: `${index + 1}/${scenes.length} ${title}`, at: moments[reportAt] }),
);

const steps = scenes.flatMap(({ title, steps }, index) =>
  steps.map(([from, seconds, caption]) => {
    const number = `${index + 1}/${scenes.length}`;
    const shorter = [`${number} ${caption}`, `${number} ${title}`];
    return { at: moments[from], seconds, caption: { text: `${number} ${title}. ${caption}`, shorter } };
  }),
);

const endCaption: Message = {
  text: 'The recording has ended. Press q to quit, or [ to rewind.',
  shorter: ['Ended. Press q to quit.', 'Ended.'],
};

export function getDemoCaption(at: number): Message | undefined {
  return at >= moments.end ? endCaption : (steps.findLast((step) => step.at <= at) ?? steps[0])?.caption;
}

/** Returns the speed after the sample at `at`, as a multiple of real time. */
export function getDemoPace(at: number): number {
  const index = steps.findLastIndex((step) => step.at <= at);
  const step = steps[index];
  return step === undefined ? 1 : ((steps[index + 1]?.at ?? moments.end) - step.at) / 1000 / step.seconds;
}

export const unpackDemoRecording = (): Buffer => brotliDecompressSync(Buffer.from(recording.brotli, 'base64'));

export const readDemoSamples: ReadRecording = (skip) => {
  const head = unpackDemoRecording();
  const origin = { name: 'the demo', entry: undefined, formats: [], mtimeMs: undefined, kind: undefined };
  return readFileSamples({ ...origin, head, bytes: Readable.from([head]) }, skip);
};
