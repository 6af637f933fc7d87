import { statusLine } from '../model/summary/status-line.ts';
import { withShortNames } from '../model/view/short-view.ts';
import { clean, cleanLines } from '../text/clean.ts';
import { json, ndjson } from './check-report.ts';
import { csv } from './csv.ts';
import type { Format } from './format.ts';
import type { FormatId } from './format-id.ts';
import { table } from './table.ts';

const formatOneLine: Format = (view) => cleanLines(`${clean(statusLine(withShortNames(view)))}\n`);

/** The formats of `top -b -o`. `line` is the screen's one-line summary, for status bars. */
export const formats: Readonly<Record<FormatId, Format>> = { table, line: formatOneLine, json, ndjson, csv };
