/** The formats of `top -b -o`, in help order. Separate from formats.ts, so that help does not load the formatters. */
export const formatIds = ['table', 'status', 'line', 'json', 'ndjson', 'csv'] as const;

export type FormatId = (typeof formatIds)[number];
