import type { PaneId } from '../model/view/view-options.ts';
import type { ChartPaneId } from './charts/charts.ts';
import type { KeyContext, LocalKey } from './keys/key.ts';
import { buildKeymap, type Keymap, type OpenerBinding, paneDigits } from './keys/keymap.ts';
import { createHelpOverlay } from './overlays/help.ts';
import * as overlayRecords from './overlays/records.ts';
import * as paneRecords from './panes/records.ts';
import type { OverlayRecord, PaneRecord, StackedPaneRecord } from './records.ts';
import { closeOverlay, type OverlayKind, type OverlayState, type UiState } from './state.ts';

/** The layout has a place of its own for each of these. Any other pane must say where it goes. */
type FixedPaneId = 'members' | 'advice' | ChartPaneId;

export const panes: { readonly [Id in PaneId]: Id extends FixedPaneId ? PaneRecord : StackedPaneRecord } = paneRecords;

export type ListedPane = (PaneRecord | StackedPaneRecord) & { readonly id: PaneId };

const rankDigit = ({ digit }: ListedPane): number =>
  digit === undefined ? paneDigits.length : paneDigits.indexOf(digit);

/** In the order of their digits. */
export const paneList: readonly ListedPane[] = (Object.keys(panes) as PaneId[])
  .map((id) => ({ ...panes[id], id }))
  .sort((a, b) => rankDigit(a) - rankDigit(b));

/** From top to bottom. */
export const stackedPanes: readonly (StackedPaneRecord & ListedPane)[] = paneList
  .filter((pane) => 'position' in pane)
  .sort((a, b) => a.position - b.position);

export const overlays: { readonly [Kind in OverlayKind]: OverlayRecord<Kind> } = {
  ...overlayRecords,
  // The help describes the other records.
  help: createHelpOverlay(() => ({ keymap, panes: paneList })),
};

export const keymap: Keymap = buildKeymap([...listPaneOpeners(), ...listOverlayOpeners()]);

type OpenOverlay = { readonly record: OverlayRecord<OverlayKind>; readonly overlay: OverlayState<OverlayKind> };

/** Returns the record of the open overlay with its state, or undefined if none is open. */
export function getOpenOverlay({ overlay }: UiState): OpenOverlay | undefined {
  if (overlay.kind === 'none') return undefined;
  // TypeScript cannot correlate the overlay's kind with its record.
  return { record: overlays[overlay.kind] as OverlayRecord<OverlayKind>, overlay };
}

/** Returns the keys of the open overlay, or undefined if none is open. */
export function listOverlayKeys(context: KeyContext): readonly LocalKey[] | undefined {
  const open = getOpenOverlay(context.state);
  return open?.record.keys(context, open.overlay);
}

/** Returns the keys of the focused pane. */
export function listPaneKeys(context: KeyContext): readonly LocalKey[] {
  return panes[context.state.focus].keys?.(context) ?? [];
}

function listPaneOpeners(): OpenerBinding[] {
  return paneList.flatMap(({ id, opener }) => (opener ? { ...opener, action: { kind: 'zoomPane', pane: id } } : []));
}

function listOverlayOpeners(): OpenerBinding[] {
  return Object.entries(overlays).flatMap(([kind, { opener }]) => {
    if (opener === undefined) return [];
    const toggle = (context: KeyContext) =>
      context.state.overlay.kind === kind ? closeOverlay(context.state) : opener.open(context);
    return { ...opener, action: { kind: 'update', update: toggle } };
  });
}
