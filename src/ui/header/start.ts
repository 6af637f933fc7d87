import { type Frame, paneProps } from '../frame.ts';
import type { Line } from '../pane.ts';
import { foreign, row } from '../widgets/row.ts';
import { adviceLines, adviceRows } from './advice.ts';
import { askedLines, endpointLines } from './asked.ts';
import { headerLines } from './header.ts';

/** The screen while no member is known: what that comes from and what to do, where it is known and there is room, above the endpoints. */
export function startLines(frame: Frame, rows: number): Line[] {
  const { host, view, look, columns, diagnosis } = frame;
  if (view === undefined || view.causes.length === 0) return askedLines(host, view, look, columns, rows);
  const errors = view.endpoints.flatMap(({ endpoint, error }) =>
    endpointLines(foreign(endpoint, look), foreign(error.text, look), columns),
  );
  // The headline, what works, a title for the endpoints, and blank lines between them.
  const room = Math.min(adviceRows(diagnosis, look, columns).advice, rows - errors.length - 6);
  if (room < 2) return askedLines(host, view, look, columns, rows);
  const blank = row(columns, []);
  const advice = adviceLines(paneProps(frame, view, columns, room));
  const above = [...headerLines(frame, view, 2), blank, ...advice, blank];
  return [...above, ...askedLines(host, view, look, columns, rows - above.length, '')];
}
