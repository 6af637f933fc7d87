/** Renders the source file that pins the column order of `-o csv`. */
export const csvColumnsFile = (columns: readonly string[]): string => `// Written by \`npm run generate\`.

/** The metrics of \`-o csv\` in the order of their columns, which scripts take by number: the order stays, and new metrics come at the end. */
export const csvColumns: readonly string[] = [
${columns.map((id) => `  '${id}',\n`).join('')}];
`;
