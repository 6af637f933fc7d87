import { render } from 'ink-testing-library';
import { expect, onTestFinished, test, vi } from 'vitest';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { HeatmapRows } from '../../src/ui/charts/heatmap.tsx';
import { Plot } from '../../src/ui/charts/line-chart.tsx';
import { RatePlot } from '../../src/ui/charts/rate-chart.tsx';
import { TimeAxis } from '../../src/ui/charts/time-axis.tsx';
import { Dashboard } from '../../src/ui/dashboard.tsx';
import { buildFrame } from '../../src/ui/frame.ts';
import { Header } from '../../src/ui/header/header.tsx';
import { Members } from '../../src/ui/members/members.tsx';
import { Alerts } from '../../src/ui/panes/alerts.tsx';
import { Cluster } from '../../src/ui/panes/cluster.tsx';
import { Events } from '../../src/ui/panes/events.tsx';
import { Footer } from '../../src/ui/panes/footer.tsx';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { colorDisplay } from './render.ts';

const panes = { Header, Members, Alerts, HeatmapRows, RatePlot, Plot, Cluster, TimeAxis, Events, Footer };

const samples: ClusterSample[] = [];
for await (const sample of readSamples('test/fixtures/recordings/basics/healthy-3.ndjson.gz')) samples.push(sample);

/** Mounts the screen, and returns a function that draws the next frame and lists the panes that rendered. */
function mount() {
  const spies = Object.entries(panes).map(([name, pane]) => {
    const spy = vi.spyOn(pane as unknown as { type: () => unknown }, 'type');
    onTestFinished(() => spy.mockRestore());
    return { name, spy };
  });
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of samples.slice(0, -4)) monitor.push(sample);
  const { host } = makeFakeHost(monitor, { now: () => monitor.latest?.at ?? 0 });
  const tree = (state: Partial<UiState>) => (
    <Dashboard frame={buildFrame(host, { ...initialState, ...state }, colorDisplay, 100, 46)} />
  );
  const { rerender, unmount } = render(tree({}));
  onTestFinished(unmount);
  const rendered = () => spies.flatMap(({ name, spy }) => (spy.mock.calls.splice(0).length > 0 ? name : []));
  expect(rendered()).toEqual(Object.keys(panes));
  return (state: Partial<UiState>, sample?: ClusterSample) => {
    if (sample) monitor.push(sample);
    rerender(tree(state));
    return rendered();
  };
}

test('a key renders only the panes that it changes', () => {
  const next = mount();
  expect(next({})).toEqual([]);
  expect(next({ prompt: { purpose: 'mark', label: 'name: ', text: 'a' } })).toEqual(['Footer']);
  expect(next({ selectedId: samples[0]?.members[0]?.id })).toEqual(['Members', 'Footer']);
});

test('a quiet sample renders the charts only when a bucket closes, and never the alerts, events or footer', () => {
  const next = mount();
  const frames = samples.slice(-4).map((sample) => next({}, sample));
  const count = (name: string) => frames.filter((rendered) => rendered.includes(name)).length;
  expect(['Header', 'HeatmapRows', 'Alerts', 'Events', 'Footer', 'TimeAxis'].map(count)).toEqual([4, 1, 0, 0, 0, 0]);
  expect(['RatePlot', 'Plot'].map(count)).toEqual([1, 1]);
});
