import { paneIds } from '../model/view/pane-ids.ts';
import {
  columnIds,
  defaultViewSettings,
  type SavedViewSettings,
  toPaneSetting,
  type ViewKey,
  type ViewSettings,
  viewKeys,
  viewOptions,
} from '../model/view/view-options.ts';
import type { Host } from './host.ts';
import { initialState, type UiState } from './state.ts';

/** Converts the config file's `view:` section to the initial state. */
export function restoreView(view: SavedViewSettings): UiState {
  const get = <Key extends ViewKey>(key: Key): ViewSettings[Key] => view[key] ?? defaultViewSettings[key];
  const [sort, chart, panes] = [get('sort'), get('chart'), get('panes')];
  const hidden = paneIds.filter((id) => panes[toPaneSetting(id)] === false);
  return {
    ...initialState,
    focus: hidden.includes('members') ? 'events' : 'members',
    hidden,
    sort: { column: sort, inverted: get('reverse') },
    columns: Object.fromEntries(
      Object.entries(get('columns')).flatMap(([id, shown]) => (shown === undefined ? [] : [[id, shown]])),
    ),
    windowSeconds: get('window'),
    ...(chart !== 'auto' && { chart }),
    autoScale: get('scale') === 'visible',
    density: get('layout'),
    hasFullHeader: get('header'),
    ongoingOnly: get('events') === 'ongoing',
  };
}

/** Returns the `view:` settings that reproduce the current screen. */
export function captureView(
  state: UiState,
  { intervalSeconds, config }: Pick<Host, 'intervalSeconds' | 'config'>,
): ViewSettings {
  const { sort, columns, hidden } = state;
  return {
    interval: intervalSeconds,
    window: state.windowSeconds,
    sort: sort.column,
    reverse: sort.inverted,
    columns: Object.fromEntries(
      [...new Set([...columnIds, ...Object.keys(columns)])].flatMap((id) =>
        columns[id] === undefined ? [] : [[id, columns[id]]],
      ),
    ),
    chart: state.chart ?? 'auto',
    scale: state.autoScale ? 'visible' : 'fixed',
    layout: state.density,
    panes: Object.fromEntries(paneIds.filter((id) => hidden.includes(id)).map((id) => [toPaneSetting(id), false])),
    header: state.hasFullHeader,
    events: state.ongoingOnly ? 'ongoing' : 'all',
    color: config?.color ?? 'auto',
    glyphs: config?.glyphs ?? 'auto',
  };
}

/** Returns config lines for only the settings that differ from the defaults. */
export function formatViewConfig(view: ViewSettings): readonly string[] {
  const lines = viewKeys.flatMap((key) => {
    const value = view[key];
    if (typeof value !== 'object') return value === defaultViewSettings[key] ? [] : [`  ${key}: ${value}`];
    const parts = Object.entries(value).map(([name, shown]) => `    ${name}: ${shown}`);
    return parts.length === 0 ? [] : [`  ${key}:`, ...parts];
  });
  return lines.length === 0 ? [] : ['view:', ...lines];
}

/** Returns every `view:` setting with its default and its help, as YAML comments. */
export function formatDefaultView(): readonly string[] {
  const texts = viewKeys.map(
    (key) => `${key}: ${typeof defaultViewSettings[key] === 'object' ? '{}' : defaultViewSettings[key]}`,
  );
  const maxLength = Math.max(...texts.map((text) => text.length));
  return [
    '#view:',
    ...viewKeys.map((key, index) => `#  ${texts[index]?.padEnd(maxLength)}  # ${viewOptions[key].help}`),
  ];
}
