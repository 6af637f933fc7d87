import {
  columnIds,
  paneIds,
  type SavedView,
  usualView,
  type ViewKey,
  viewKeys,
  viewOptions,
  type WholeView,
} from '../model/view/view-options.ts';
import type { Host } from './host.ts';
import { initialState, type UiState } from './state.ts';

/** The state that a screen starts with when the config file says this under `view:`. */
export function stateOfView(view: SavedView): UiState {
  const of = <Key extends ViewKey>(key: Key): WholeView[Key] => view[key] ?? usualView[key];
  const [sort, chart, panes] = [of('sort'), of('chart'), of('panes')];
  const hidden = paneIds.filter((id) => panes[id] === false);
  return {
    ...initialState,
    focus: hidden.includes('members') ? 'events' : 'members',
    hidden,
    sort: { column: sort === 'name' ? 'given' : sort, inverted: of('reverse') },
    columns: Object.fromEntries(
      Object.entries(of('columns')).flatMap(([id, shown]) => (shown === undefined ? [] : [[id, shown]])),
    ),
    windowSeconds: of('window'),
    ...(chart !== 'auto' && { chart }),
    autoScale: of('scale') === 'visible',
    density: of('layout'),
    header: of('header'),
    ongoingOnly: of('events') === 'ongoing',
  };
}

/** What `view:` has to say for a screen to start as this one is now. */
export function viewOf(
  state: UiState,
  { intervalSeconds, config }: Pick<Host, 'intervalSeconds' | 'config'>,
): WholeView {
  const { sort, columns, hidden } = state;
  return {
    interval: intervalSeconds,
    window: state.windowSeconds,
    sort: sort.column === 'given' ? 'name' : sort.column,
    reverse: sort.inverted,
    columns: Object.fromEntries(
      [...new Set([...columnIds, ...Object.keys(columns)])].flatMap((id) =>
        columns[id] === undefined ? [] : [[id, columns[id]]],
      ),
    ),
    chart: state.chart ?? 'auto',
    scale: state.autoScale ? 'visible' : 'fixed',
    layout: state.density,
    panes: Object.fromEntries(paneIds.filter((id) => hidden.includes(id)).map((id) => [id, false])),
    header: state.header,
    events: state.ongoingOnly ? 'ongoing' : 'all',
    color: config?.color ?? 'auto',
    glyphs: config?.glyphs ?? 'auto',
  };
}

/** What differs from the usual view, as the lines of the config file that say it; none when nothing does. */
export function viewLines(view: WholeView): readonly string[] {
  const lines = viewKeys.flatMap((key) => {
    const value = view[key];
    if (typeof value !== 'object') return value === usualView[key] ? [] : [`  ${key}: ${value}`];
    const parts = Object.entries(value).map(([name, shown]) => `    ${name}: ${shown}`);
    return parts.length === 0 ? [] : [`  ${key}:`, ...parts];
  });
  return lines.length === 0 ? [] : ['view:', ...lines];
}

/** All that `view:` may say, with its usual value and what it means, as comments of the config file. */
export function usualLines(): readonly string[] {
  const texts = viewKeys.map((key) => `${key}: ${typeof usualView[key] === 'object' ? '{}' : usualView[key]}`);
  const longest = Math.max(...texts.map((text) => text.length));
  return ['#view:', ...viewKeys.map((key, at) => `#  ${texts[at]?.padEnd(longest)}  # ${viewOptions[key].help}`)];
}
