// Each export is an overlay, and its name is the overlay's kind.

export { actionRunOverlay as actionRun } from './action-run.ts';
export { actionsMenu as actions } from './actions-menu.ts';
export { adviceOverlay as advice } from './advice.ts';
export { columnsMenu as columns } from './columns-menu.ts';
export { detailOverlay as detail } from './detail.ts';
export { diagnosticRunOverlay as diagnostic } from './diagnostic-run.ts';
export { diagnosticsMenu as diagnostics } from './diagnostics-menu.ts';
export { eventLogOverlay as log } from './event-log.ts';
export { metricsOverlay as metrics } from './metrics-browser.ts';
export { serverLogOverlay as serverLog } from './server-log.ts';
export { settingsOverlay as view } from './settings.ts';
export { writerOverlay as writer } from './writer.ts';
