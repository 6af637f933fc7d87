import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView } from '../../lab/samples/views.ts';
import type { MetricId } from '../../src/model/metrics/registry.ts';
import type { Monitor } from '../../src/model/monitor.ts';
import type { UiState } from '../../src/ui/state.ts';
import { makeFakeMonitor } from './fake-monitor.ts';
import { renderPlainScreen } from './render.ts';

const view = makeClusterView([
  makeMemberView('cp-1'),
  makeMemberView('cp-2', { role: 'leader' }),
  makeMemberView('cp-3'),
]);

/** Renders the screen while the trend of one metric throws. */
function renderWithFailingTrend(metric: MetricId | undefined, state: Partial<UiState>): readonly string[] {
  const whole = makeFakeMonitor([view]);
  const trend: Monitor['trend'] = (request, number) => {
    if (request.metric === metric) throw new Error('bad\u001b[2J number');
    return whole.trend(request, number);
  };
  return renderPlainScreen(view, { state, host: { monitor: { ...whole, trend } } }).split('\n');
}

test.each([
  ['main chart', 'writesPerSecond', {}],
  ['members', 'walFsyncP99', {}],
  ['main chart', 'rangesPerSecond', { zoomed: true, focus: 'chart' }],
] as const)('%s shows its error in its own area while other panes keep working', (name, metric, state) => {
  const [broken, well] = [renderWithFailingTrend(metric, state), renderWithFailingTrend(undefined, state)];
  const at = broken.indexOf(`${name} cannot be shown: bad\\x1b[2J number`);
  expect(at).toBeGreaterThan(1);
  expect(broken).toHaveLength(24);
  const end = broken.findIndex((line, index) => index > at && line !== '');
  expect(broken.slice(0, at)).toEqual(well.slice(0, at));
  expect(broken.slice(end)).toEqual(well.slice(end));
});
