import { type AddressInfo, createServer } from 'node:net';
import { sleep } from '../../lab/wait.ts';
import { type BenchLab, buildTopFlags } from './bench-lab.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { openProbe } from './probe.ts';
import { measureNodeStartup } from './program.ts';

const runs = 15;

/** Measures the time to the first frame with an unresponsive endpoint, and also to the first data with a cluster. */
export async function* benchFirstFrame(lab: BenchLab): AsyncGenerator<Measurement> {
  const silent = createServer((socket) => socket.on('error', () => undefined));
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const { port } = silent.address() as AddressInfo;
  const endpoints = ['--endpoints', `http://127.0.0.1:${port}`];
  // The first run fills the page cache.
  await timeFirstFrame(endpoints, /etcdoc/);
  const unanswered = [];
  for (let run = 0; run < runs; run += 1) unanswered.push(await timeFirstFrame(endpoints, /etcdoc/));
  silent.close();
  yield { label: 'first frame, nobody answers', unit: 'ms', values: unanswered.map(({ frame }) => frame) };

  const flags = buildTopFlags(await lab.cluster(3));
  const answered = [];
  for (let run = 0; run < runs; run += 1) answered.push(await timeFirstFrame(flags, /3\/3 members up/));
  yield { label: 'first frame, 3 members, mTLS', unit: 'ms', values: answered.map(({ frame }) => frame) };
  const data = answered.map((run) => run.data);
  yield toRatio(
    'first sample on the screen, 3 members, mTLS',
    data,
    'an empty Node.js program',
    await measureNodeStartup(),
  );
}

async function timeFirstFrame(flags: readonly string[], dataPattern: RegExp): Promise<{ frame: number; data: number }> {
  const probe = openProbe(['top', ...flags]);
  try {
    const [frame, data] = await Promise.all([probe.waitFor(/etcdoc/), probe.waitFor(dataPattern)]);
    return { frame, data };
  } finally {
    await probe.close();
    await sleep(50);
  }
}
