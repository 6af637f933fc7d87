import { watchActionRuns } from './overlays/action-run.ts';
import type { ScreenWatcher, WatchTools } from './records.ts';
import { getOpenOverlay, panes } from './registry.ts';
import type { UiState } from './state.ts';

/** Starts and stops the background work of the screen to match each change of its state. */
export function watchScreen(tools: WatchTools): Required<ScreenWatcher> {
  // A cluster action continues after its overlay has closed.
  const actions = watchActionRuns(tools);
  let owner: string | undefined;
  let watcher: ScreenWatcher | undefined;
  return {
    onChange(before, after) {
      actions.onChange(before, after);
      const shown = findShownWatch(after, tools);
      if (shown?.owner === owner) {
        watcher?.onChange?.(before, after);
        return;
      }
      // Stopping or starting a watcher can change the state again.
      const previous = watcher;
      owner = shown?.owner;
      watcher = undefined;
      previous?.stop();
      watcher = shown?.start();
    },
    stop() {
      watcher?.stop();
      actions.stop();
    },
  };
}

type ShownWatch = { readonly owner: string; readonly start: () => ScreenWatcher | undefined };

function findShownWatch(state: UiState, tools: WatchTools): ShownWatch | undefined {
  const open = getOpenOverlay(state);
  if (open) return { owner: `overlay ${open.overlay.kind}`, start: () => open.record.watch?.(tools, open.overlay) };
  if (!state.zoomed) return undefined;
  return { owner: `pane ${state.focus}`, start: () => panes[state.focus].watchZoomed?.(tools) };
}
