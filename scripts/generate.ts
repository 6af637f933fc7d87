import { writeFileSync } from 'node:fs';
import { metricColumns } from '../src/report/csv.ts';
import { checkV1JsonSchema } from '../src/report/schema/check-v1.ts';
import { csvColumnsFile } from './csv-columns-file.ts';
import { generatedFiles } from './manifests/files.ts';
import { pagesWithTables } from './page-tables.ts';
import { say } from './steps.ts';
import { filesWithVersion } from './version-in-files.ts';

// Generates the tables in README.md and docs/, the report schema, the CSV column order and files in manifests/.

const write = (path: string, text: string) => {
  writeFileSync(new URL(`../${path}`, import.meta.url), text);
  say(`wrote ${path}`);
};

// Version numbers are updated first, because other files are generated from these files.
for (const { path, text, generated } of filesWithVersion()) if (generated !== text) write(path, generated);
for (const { path, generated } of pagesWithTables()) write(path, generated);
write('src/report/csv-columns.ts', csvColumnsFile(metricColumns));
write('schema/check-v1.schema.json', `${JSON.stringify(checkV1JsonSchema(), null, 2)}\n`);
for (const [path, text] of Object.entries(generatedFiles())) write(`manifests/${path}`, text);
