/** Renders the source file that pins the column order of `-o csv`. */
export const renderCsvColumnsFile = (columns: readonly string[]): string => `// Written by \`npm run generate\`.

/** The metric columns of the CSV output. Scripts select them by position, so new metrics go at the end. */
export const csvColumns: readonly string[] = [
${columns.map((id) => `  '${id}',\n`).join('')}];
`;
