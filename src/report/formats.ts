import { formatReadableStatus } from '../model/summary/readable-status.ts';
import { getBadge } from '../model/summary/states.ts';
import { formatStatusLine } from '../model/summary/status-line.ts';
import { shortenViewNames } from '../model/view/short-names.ts';
import { clean, cleanLines } from '../text/clean.ts';
import { formatCheckJson, formatCheckNdjson } from './check-json.ts';
import { colorizeReport } from './colorize.ts';
import { formatCsv } from './csv.ts';
import type { FormatId } from './format-id.ts';
import type { ViewFormatter } from './report-options.ts';
import { formatViewTable } from './table.ts';

const formatOneLine: ViewFormatter = (view) => cleanLines(`${clean(formatStatusLine(shortenViewNames(view)))}\n`);

const formatStatus: ViewFormatter = (view) => cleanLines(`${clean(formatReadableStatus(shortenViewNames(view)))}\n`);

export const formatColoredStatus: ViewFormatter = (view, options) =>
  colorizeReport(formatStatus(view, options), getBadge(view).color);

/** The formats of `top -b -o`. `status` is one line for people, and `line` is one line for scripts. */
export const batchFormatters: Readonly<Record<FormatId, ViewFormatter>> = {
  table: formatViewTable,
  status: formatStatus,
  line: formatOneLine,
  json: formatCheckJson,
  ndjson: formatCheckNdjson,
  csv: formatCsv,
};
