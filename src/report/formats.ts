import { formatStatusLine } from '../model/summary/status-line.ts';
import { shortenViewNames } from '../model/view/short-names.ts';
import { clean, cleanLines } from '../text/clean.ts';
import { formatCheckJson, formatCheckNdjson } from './check-json.ts';
import { formatCsv } from './csv.ts';
import type { FormatId } from './format-id.ts';
import type { ViewFormatter } from './report-options.ts';
import { formatViewTable } from './table.ts';

const formatOneLine: ViewFormatter = (view) => cleanLines(`${clean(formatStatusLine(shortenViewNames(view)))}\n`);

/** The formats of `top -b -o`. `line` is the screen's one-line summary, for status bars. */
export const batchFormatters: Readonly<Record<FormatId, ViewFormatter>> = {
  table: formatViewTable,
  line: formatOneLine,
  json: formatCheckJson,
  ndjson: formatCheckNdjson,
  csv: formatCsv,
};
