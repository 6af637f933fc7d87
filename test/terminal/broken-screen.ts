import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { buildMetricPages } from '../../src/model/metrics/families.ts';
import { createMonitor, type Monitor } from '../../src/model/monitor.ts';
import { formatErrorLine } from '../../src/text/errors.ts';
import type { Host } from '../../src/ui/host.ts';
import { runScreen } from '../../src/ui/run.tsx';

// Runs the real screen on a fake host. After the key `r`, the host fails in the way that the first argument names.
const [failure = '', recording = ''] = process.argv.slice(2);
const inner = createMonitor({ windowSeconds: 60 });
for await (const sample of readSamples(recording)) inner.push(sample);
let isBroken = false;
const listeners = new Set<() => void>();

const monitor: Monitor = {
  ...inner,
  get latest() {
    if (isBroken && failure === 'render') throw new Error('broken while drawing');
    return inner.latest;
  },
  get newest() {
    return inner.newest;
  },
  get oldest() {
    return inner.oldest;
  },
  trend(request, number) {
    if (isBroken && failure === 'pane') throw new Error('broken \u001b[31mpane');
    return inner.trend(request, number);
  },
};

const host: Host = {
  monitor,
  mode: 'live',
  endpoints: ['https://10.0.0.11:2379'],
  intervalSeconds: 3600,
  recording: undefined,
  diagnostics: [],
  now: () => inner.latest?.at ?? 0,
  subscribe(listener) {
    listeners.add(listener);
    return () => listeners.delete(listener);
  },
  setInterval() {},
  sampleNow() {
    isBroken = true;
    if (failure === 'rejection') void Promise.reject(new Error('broken promise'));
    if (failure === 'throw')
      setTimeout(() => {
        throw new Error('broken timer');
      });
    for (const listener of listeners) listener();
  },
  mark() {},
  writeSample: () => Promise.reject(new Error('the disk is full')),
  writeReport: () => Promise.reject(new Error('the disk is full')),
  copy: () => Promise.reject(new Error('the disk is full')),
  toggleRecording: () => Promise.reject(new Error('the disk is full')),
  async *runDiagnostic() {},
  watchServerLog: () => () => undefined,
  serverLog: () => ({ status: 'reading', lines: 0, messages: [], notes: [] }),
  watchReaders: () => () => undefined,
  readers: () => [],
  watchMetricPages: () => () => undefined,
  metricPages: () => buildMetricPages([], new Map(), []),
  actionsDisabledReason: 'no action is allowed here',
  async *runAction() {},
};

try {
  await runScreen(host, { display: { glyphs: 'block', colors: '16' }, readsKeys: true, alternateScreen: true });
} catch (error) {
  process.stderr.write(formatErrorLine(error));
  process.exitCode = 3;
}
process.exit();
