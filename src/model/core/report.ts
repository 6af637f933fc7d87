import type { Level } from './severity.ts';
import type { Step } from './step.ts';

/** What a tool concludes. Logic reads only `level` and `isIncomplete`. */
export type Verdict = {
  readonly level: Level;
  /** A member, file or other part of the question was not read, which rules out exit code 0. */
  readonly isIncomplete?: boolean | undefined;
  readonly headline: string;
};

/** The result of a diagnostic, or of a reader of `inspect`. */
export type Report = Verdict & {
  /** Advice and further evidence. A command stays a `CommandStep`, so that each output can keep it pasteable. */
  readonly steps: readonly Step[];
  readonly table?: ReportTable | undefined;
};

export type ReportTable = { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] };
