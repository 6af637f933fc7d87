import { expect, test } from 'vitest';
import { makePage, makeSample } from '../../lab/samples/samples.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import { simulateView } from '../model/causes/views.ts';
import { renderPlainScreen } from './render.ts';

const falseClaims = /\bdown\b|unreachable|not respond|no response|HEALTHY/i;
const denied = { status: false, page: false, error: 'auth' } as const;
const metricsOnly = (at: number) => ({ ...denied, page: makePage(at) });

test.each([60, 80, 120])('a user denied Status sees why, and no member is shown as down: %i columns', (columns) => {
  const nothing = simulateView(30, () => ({ a: denied, b: denied, c: denied }));
  const pages = simulateView(30, (at) => ({ a: metricsOnly(at), b: metricsOnly(at), c: metricsOnly(at) }));
  for (const view of [nothing, pages]) {
    const text = renderPlainScreen(view, { columns, rows: 40, host: { now: () => view.at } });
    expect(text).toContain('UNKNOWN');
    expect(text.replaceAll(/\s+/g, ' ')).toContain('Status requires the root');
    expect(text).not.toMatch(falseClaims);
  }
});

test('reports the missing user and its flag before any member is known', () => {
  const error = { kind: 'auth', code: 'user-required', text: 'etcdserver: user name is empty' } as const;
  const endpoint = 'http://10.0.0.1:2379';
  const sample = { ...makeSample({ seconds: 0, members: {} }), clusterId: undefined, endpoints: [{ endpoint, error }] };
  const view = createMonitor({ windowSeconds: 60 }).push(sample);
  const text = renderPlainScreen(view, { columns: 100, host: { endpoints: [endpoint], now: () => view.at } });
  expect(text).toContain('authentication is required, but no user was given');
  expect(text).toContain('--user root');
  expect(text).not.toMatch(falseClaims);
});
