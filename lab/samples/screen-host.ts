import { buildMetricPages } from '../../src/model/metrics/families.ts';
import type { Monitor } from '../../src/model/monitor.ts';
import type { Host } from '../../src/ui/host.ts';
import { viewTimeMs } from './views.ts';

/** A fake host, the calls that the screen made to it in order, and a function that notifies its subscribers. */
export type FakeHost = { readonly host: Host; readonly asked: string[]; readonly tick: () => void };

/** Builds a fake host for a monitor. */
export function makeFakeHost(monitor: Monitor, overrides: Partial<Host> = {}): FakeHost {
  const asked: string[] = [];
  const listeners = new Set<() => void>();
  const host: Host = {
    monitor,
    mode: 'live',
    endpoints: ['https://10.0.0.11:2379'],
    intervalSeconds: 2,
    now: () => viewTimeMs,
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    setInterval: (seconds) => asked.push(`interval ${seconds}`),
    sampleNow: () => asked.push('sample'),
    mark: (text) => asked.push(`mark ${text}`),
    writeSample: async (number) => `wrote sample ${number}`,
    writeReport: async () => 'wrote the report',
    copy: async (text) => `copied ${text.split('\n').length} lines`,
    toggleRecording: async () => 'recording',
    recording: undefined,
    diagnostics: [],
    async *runDiagnostic() {},
    watchMetricPages: () => () => undefined,
    metricPages: () => buildMetricPages([], new Map(), []),
    watchServerLog: () => () => undefined,
    serverLog: () => ({ status: 'reading', lines: 0, messages: [], notes: [] }),
    watchReaders: () => () => undefined,
    readers: () => [],
    actionsDisabledReason: 'no action is allowed here',
    async *runAction() {},
    ...overrides,
  };
  return {
    host,
    asked,
    tick() {
      for (const listener of listeners) listener();
    },
  };
}
