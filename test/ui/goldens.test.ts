import { describe, expect, test } from 'vitest';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { renderScreenText } from '../../src/ui/dashboard.tsx';
import { buildFrame } from '../../src/ui/frame.ts';
import { initialState } from '../../src/ui/state.ts';
import { makeFakeMonitor } from './fake-monitor.ts';
import { scenarios } from './scenarios.ts';

const sizes = [
  [40, 5],
  [60, 12],
  [80, 24],
  [120, 40],
  [200, 50],
] as const;

const cases = Object.entries(scenarios).flatMap(([name, view]) =>
  sizes.map(([columns, rows]) => ({ name, view, columns, rows })),
);

describe('frames match the golden files (update with npm run goldens)', () => {
  test.each(cases)('$name $columns x $rows', async ({ name, view, columns, rows }) => {
    const { host } = makeFakeHost(makeFakeMonitor([view]));
    const frame = buildFrame(host, initialState, { glyphs: 'ascii', colors: 'none' }, columns, rows);
    const drawn = `${renderScreenText(frame)}\n`;
    await expect(drawn).toMatchFileSnapshot(`goldens/${name}-${columns}x${rows}.txt`);
  });
});
