import { describe, expect, test } from 'vitest';
import { makeSample } from '../../lab/samples/samples.ts';
import type { Feed } from '../../src/loop/feed.ts';
import { runLoop } from '../../src/loop/loop.ts';
import { createSession } from '../../src/loop/session.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample, Source } from '../../src/model/sample/sample.ts';
import { UsageError } from '../../src/text/errors.ts';

const makeSampleAt = (seconds: number) => makeSample({ seconds, members: { a: {} } });

async function* yieldThreeSamples(): AsyncGenerator<ClusterSample> {
  for (const seconds of [0, 2, 4]) yield makeSampleAt(seconds);
}
const repeatableSource: Source = { [Symbol.asyncIterator]: yieldThreeSamples };
const neverAborted = new AbortController().signal;

describe('the loop', () => {
  test('continues when a step throws and reports which one', async () => {
    const failures: string[] = [];
    let drawn = 0;
    await runLoop(repeatableSource, {
      steps: [
        { name: 'recording', run: () => Promise.reject(new Error('disk full')) },
        { name: 'drawing', run: () => void drawn++ },
      ],
      onError: (what, error) => failures.push(`${what}: ${(error as Error).message}`),
      signal: neverAborted,
    });
    expect(drawn).toBe(3);
    expect(failures).toEqual(Array(3).fill('recording: disk full'));
  });

  test('restarts a failed source', async () => {
    let rounds = 0;
    const breaking: Source = {
      async *[Symbol.asyncIterator]() {
        rounds += 1;
        yield makeSampleAt(rounds);
        if (rounds < 3) throw new Error('socket');
      },
    };
    const taken: number[] = [];
    const failures: unknown[] = [];
    const steps = [{ name: 'take', run: ({ at }: ClusterSample) => void taken.push(at) }];
    await runLoop(breaking, { steps, onError: (what) => failures.push(what), signal: neverAborted, retryMs: 1 });
    expect(taken).toHaveLength(3);
    expect(failures).toEqual(['polling', 'polling']);
  });

  test('does not retry after a usage error', async () => {
    const wrong: Source = {
      // biome-ignore lint/correctness/useYield: a source that fails before its first sample
      async *[Symbol.asyncIterator]() {
        throw new UsageError('--replay', ', not a recording');
      },
    };
    await expect(runLoop(wrong, { steps: [], onError: () => {}, signal: neverAborted, retryMs: 1 })).rejects.toThrow(
      ', not a recording',
    );
  });

  test('stops between samples when aborted', async () => {
    const stop = new AbortController();
    let taken = 0;
    const steps = [
      {
        name: 'stop',
        run: () => {
          taken += 1;
          if (taken === 2) stop.abort();
        },
      },
    ];
    await runLoop(repeatableSource, { steps, onError: () => {}, signal: stop.signal });
    expect(taken).toBe(2);
  });
});

describe('a session', () => {
  const makeFeed = (source: Source, steered: string[] = []): Feed => ({
    source,
    setInterval: (seconds) => steered.push(`interval ${seconds}`),
    sampleNow: () => steered.push('now'),
    close: () => steered.push('close'),
  });

  test('records raw samples with user marks before deriving the view', async () => {
    const written: ClusterSample[] = [];
    const monitor = createMonitor({ windowSeconds: 60 });
    const session = createSession({
      monitor,
      open: async () => makeFeed(repeatableSource),
      getRecorder: () => ({ write: (one) => written.push(one) }),
    });
    session.mark({ at: 1, text: 'here' });
    let notifications = 0;
    session.subscribe(() => void notifications++);
    await session.run();
    expect(written.map(({ marks }) => marks?.length ?? 0)).toEqual([1, 0, 0]);
    expect(monitor.sampleAt(0)?.marks).toEqual([{ at: 1, text: 'here' }]);
    // One notification for each of the three samples.
    expect([notifications, monitor.newest]).toEqual([3, 2]);
  });

  test('continues when recording fails and reports the error', async () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const getRecorder = () => ({
      write: () => {
        throw new Error('no space');
      },
    });
    const session = createSession({ monitor, open: async () => makeFeed(repeatableSource), getRecorder });
    await session.run();
    expect(session.problem()).toBe('recording failed: no space');
    expect(monitor.newest).toBe(2);
  });

  test('forgets a failure at the next sample', async () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const write = () => {
      if (monitor.latest === undefined) throw new Error('no space');
    };
    const session = createSession({
      monitor,
      open: async () => makeFeed(repeatableSource),
      getRecorder: () => ({ write }),
    });
    const problems = new Set();
    session.subscribe(() => void problems.add(session.problem()));
    await session.run();
    expect([...problems]).toEqual(['recording failed: no space', undefined]);
  });

  test('controls a feed that opens later, and closes it', async () => {
    const steered: string[] = [];
    const monitor = createMonitor({ windowSeconds: 60 });
    const session = createSession({
      monitor,
      open: async () => makeFeed(repeatableSource, steered),
      getRecorder: () => undefined,
    });
    session.control((one) => one.setInterval(5));
    await session.run();
    session.control((one) => one.sampleNow());
    session.stop();
    expect(steered).toEqual(['interval 5', 'now', 'close']);
  });

  test('takes no sample if stopped before its feed opens', async () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const steered: string[] = [];
    const session = createSession({
      monitor,
      open: async () => makeFeed(repeatableSource, steered),
      getRecorder: () => undefined,
    });
    session.stop();
    await session.run();
    expect([monitor.newest, steered]).toEqual([-1, ['close']]);
  });
});
