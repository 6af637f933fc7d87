import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { colorChoices, glyphChoices } from '../../src/model/core/option-values.ts';
import { chartIds } from '../../src/model/core/traits.ts';
import { paneIds } from '../../src/model/view/pane-ids.ts';
import { columnIds, defaultViewSettings } from '../../src/model/view/view-options.ts';
import type { Host } from '../../src/ui/host.ts';
import { optionalColumns } from '../../src/ui/members/columns.ts';
import { captureView, formatDefaultView, formatViewConfig, restoreView } from '../../src/ui/saved-view.ts';
import { initialState, type SortColumn, type UiState } from '../../src/ui/state.ts';

type SavedState = Pick<
  UiState,
  'hidden' | 'sort' | 'columns' | 'windowSeconds' | 'chart' | 'autoScale' | 'density' | 'hasFullHeader' | 'ongoingOnly'
>;

const sortColumns: readonly SortColumn[] = ['name', 'health', 'role', ...columnIds];

/** Every saved state that key presses can produce. */
const savedStates: fc.Arbitrary<SavedState> = fc.record({
  hidden: fc.subarray([...paneIds]),
  sort: fc.record({ column: fc.constantFrom(...sortColumns), inverted: fc.boolean() }),
  columns: fc.dictionary(fc.constantFrom(...columnIds), fc.boolean(), { noNullPrototype: true }),
  windowSeconds: fc.constantFrom(1, 30, 60, 300, 900, 0.1 * 33),
  chart: fc.option(fc.constantFrom(...chartIds), { nil: undefined }),
  autoScale: fc.boolean(),
  density: fc.constantFrom('compact', 'normal', 'wide'),
  hasFullHeader: fc.boolean(),
  ongoingOnly: fc.boolean(),
});

const hostSettings: fc.Arbitrary<Pick<Host, 'intervalSeconds' | 'config'>> = fc.record({
  intervalSeconds: fc.double({ min: 0.5, max: 3600, noNaN: true }),
  config: fc.record({
    file: fc.constant('config.yaml'),
    hasView: fc.boolean(),
    color: fc.constantFrom(...colorChoices),
    glyphs: fc.constantFrom(...glyphChoices),
  }),
});

test('a view saved in the config file is restored at startup', async () => {
  await fc.assert(
    fc.property(savedStates, hostSettings, (changes, host) => {
      const left: UiState = { ...initialState, ...changes, filter: 'cp', zoomed: true };
      const text = formatViewConfig(captureView(left, host)).join('\n');
      const view = parseConfig(text, 'config.yaml').view ?? {};
      expect(restoreView(view)).toEqual({ ...initialState, ...changes, focus: expect.any(String) });
      expect({ ...defaultViewSettings, ...view }).toMatchObject({
        interval: host.intervalSeconds,
        color: host.config?.color,
        glyphs: host.config?.glyphs,
      });
    }),
  );
});

describe('the lines for the config file', () => {
  const host = { intervalSeconds: 2 };

  test('contain only the changed settings', () => {
    const changed: UiState = {
      ...initialState,
      hidden: ['leaders'],
      sort: { column: 'walFsyncP99', inverted: false },
      columns: { version: false, cpuCores: true },
    };
    expect(formatViewConfig(captureView(changed, { intervalSeconds: 5 }))).toEqual([
      'view:',
      '  interval: 5',
      '  sort: walFsyncP99',
      '  columns:',
      '    cpuCores: true',
      '    version: false',
      '  panes:',
      '    leaders: false',
    ]);
  });

  test('are empty if nothing changed', () => expect(formatViewConfig(captureView(initialState, host))).toEqual([]));

  test('with defaults are commented out, and yield the defaults when uncommented', () => {
    const lines = formatDefaultView();
    expect(lines.filter((line) => !line.startsWith('#'))).toEqual([]);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(parseConfig(lines.map((line) => line.slice(1)).join('\n'), 'config.yaml').view).toEqual(defaultViewSettings);
  });
});

describe('the names in the config file', () => {
  test('call the maintenance pane may', () =>
    expect(restoreView({ panes: { may: false } }).hidden).toEqual(['maintenance']));
  test('match the columns', () => expect(optionalColumns.map(({ key }) => key)).toEqual(columnIds));
  test('leave an unconfigured screen unchanged', () => expect(restoreView({})).toEqual(initialState));
});
