import { clamp } from '../util/math.ts';

const [minColumns, maxColumns] = [40, 80];

let columns = maxColumns;

/** The width at which text reports wrap. */
export const getReportWidth = (): number => columns;

/** Narrows all reports of this process to the terminal. Wider terminals keep 80 columns, which is easier to read. */
export function limitReportWidth(terminalColumns: number): void {
  columns = clamp(terminalColumns, minColumns, maxColumns);
}
