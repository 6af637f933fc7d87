import type { OpenEnricher } from '../../loop/feed.ts';

/** Adds the automatic diagnostics to a live feed. See `createAutoDiagnostics` for `waitMs`. */
export const autoDiagnose =
  (waitMs = 0): OpenEnricher =>
  async (connection) =>
    (await import('../../diagnostics/auto/auto-diagnostics.ts')).createAutoDiagnostics(connection, waitMs);
