import type { Severity } from '../../model/basics/severity.ts';

/** All words of a report. They are not yet cleaned or escaped: each printer does that to all of them. */
export type Content = {
  readonly title: string;
  readonly answer: string;
  readonly severity: Severity;
  readonly sections: readonly Section[];
};

/** A table, where it has rows, and sentences below it. */
export type Section = { readonly title: string; readonly table?: Table; readonly sentences: readonly string[] };

/** Only the last column has long texts. */
export type Table = { readonly columns: readonly string[]; readonly rows: readonly Row[] };

export type Row = { readonly cells: readonly string[]; readonly severity?: Severity | undefined };
