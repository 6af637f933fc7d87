import type { CheckId } from '../model/basics/check-id.ts';
import type { DistributionId } from '../model/commands/distributions.ts';
import type { ConnectionSettings } from '../model/commands/etcdctl.ts';
import type { FailOn } from '../model/summary/verdict.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { PrintableText } from '../text/clean.ts';
import type { ReportOrigin } from './report-origin.ts';

export type ReportOptions = {
  /** The severity that makes the exit code 1, for formats that contain it. */
  readonly failOn: FailOn;
  /** Whether the exit code is 1 where nothing could be measured, too. */
  readonly once?: boolean | undefined;
  /** For reports that are sent to others. */
  readonly from?: ReportOrigin | undefined;
  /** Whose commands remedies name; undefined is a plain host. */
  readonly distribution?: DistributionId | undefined;
  /** How the cluster is reached, for the same commands. */
  readonly reach?: ConnectionSettings | undefined;
  /** Checks that are switched off, and why. */
  readonly off?: ReadonlyMap<CheckId, string> | undefined;
  /** Everything, also what passed. */
  readonly verbose?: boolean | undefined;
};

/** One way to print a view, a final line break included; of several in a row only the first `isFirst`. */
export type Format = (view: ClusterView, options: ReportOptions, isFirst?: boolean) => PrintableText;
