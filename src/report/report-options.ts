import type { DistributionId } from '../model/commands/distributions.ts';
import type { ConnectionSettings } from '../model/commands/etcdctl.ts';
import type { CheckId } from '../model/core/check-id.ts';
import type { ExitCode, FailOn } from '../model/summary/verdict.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { PrintableText } from '../text/clean.ts';
import { plural } from '../util/format.ts';
import { wrapParagraph } from './text-layout.ts';

export type ReportOptions = {
  /** The severity that makes the exit code 1, for formats that contain it. */
  readonly failOn: FailOn;
  /** Exit with 1 instead of 3 if nothing could be measured. */
  readonly once?: boolean | undefined;
  readonly from?: ReportOrigin | undefined;
  /** Selects the commands in remedies. Undefined means a plain host. */
  readonly distribution?: DistributionId | undefined;
  /** The connection settings for those commands. */
  readonly connection?: ConnectionSettings | undefined;
  /** Disabled checks, with the reason. */
  readonly disabled?: ReadonlyMap<CheckId, string> | undefined;
  /** The view is from a single Status call, so it has no latencies or rates. */
  readonly quick?: boolean | undefined;
  /** Includes the checks that passed. */
  readonly verbose?: boolean | undefined;
  /** The caller has already printed the verdict and the headline. */
  readonly omitHeadline?: boolean | undefined;
};

/** Formats a view, with a trailing newline. `isFirst` is false for the later views of a series. */
export type ViewFormatter = (view: ClusterView, options: ReportOptions, isFirst?: boolean) => PrintableText;

/** Scripts written for `--once` only expect 0 and 1, so they would miss an unreachable etcd (3). */
export const adjustExitCode = <Code extends ExitCode>(code: Code, { once }: Pick<ReportOptions, 'once'>): Code | 1 =>
  once === true && code === 3 ? 1 : code;

/** The provenance of a report, for readers who did not run it. */
export type ReportOrigin = {
  /** The etcdoc version. */
  readonly etcdoc: string;
  /** The host that etcdoc ran on. */
  readonly host: string;
  /** The queried endpoints and metrics URLs, or the recording. */
  readonly asked: readonly string[];
  readonly recorded: boolean;
  /** The source of the endpoints, if they were discovered. */
  readonly origin?: string | undefined;
  /** The number of samples used. */
  readonly samples: number;
  /** The alert rule set. */
  readonly rules: string;
};

/** Formats the last line of a text report. */
export function formatReportOrigin(from: ReportOrigin, { windowSeconds }: { readonly windowSeconds: number }): string {
  const source = `${from.recorded ? 'recording' : 'asked'} ${from.asked.join(', ')}`;
  const origin = from.origin === undefined ? '' : ` (${from.origin})`;
  const samples = plural(from.samples, '# sample');
  const rules = from.rules === 'etcdoc' ? '' : `, rules ${from.rules}`;
  return wrapParagraph(
    `etcdoc ${from.etcdoc} on ${from.host}: ${source}${origin}, ${samples}, window ${windowSeconds} s${rules}`,
  );
}
