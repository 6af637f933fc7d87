import type { ExitCode } from '../model/summary/verdict.ts';
import type { ReportOptions } from './format.ts';

/** Scripts that were written for `--once` know 0 and 1 only: with 3 they would miss an etcd that is gone. */
export const exitCodeFor = <Code extends ExitCode>(code: Code, { once }: Pick<ReportOptions, 'once'>): Code | 1 =>
  once === true && code === 3 ? 1 : code;
