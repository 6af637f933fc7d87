import { blankView } from '../model/view/view.ts';
import { cleanLines, formatJson, type PrintableText, redactUrls } from '../text/clean.ts';
import { formatRfc3339 } from '../util/time.ts';
import { buildCheckReport } from './check-json.ts';
import { formatReportOrigin, type ReportOrigin } from './report-options.ts';
import { wrapParagraph } from './text-layout.ts';

/** A check that never got a sample. */
type NoSample = {
  /** When the check gave up, in epoch ms. */
  readonly at: number;
  readonly windowSeconds: number;
  readonly from: ReportOrigin;
  readonly once?: boolean | undefined;
};

export function formatNoSampleJson({ at, windowSeconds, from, once }: NoSample): PrintableText {
  const report = buildCheckReport({ ...blankView, at, windowSeconds }, { failOn: 'critical', from, once });
  const diagnosis = { ...report.diagnosis, badge: 'UNKNOWN', headline: `${explainNoSample(from)}.`, effect: null };
  // Without a sample, listing every check as unmeasured would only be noise.
  return redactUrls(formatJson({ ...report, diagnosis, unmeasured: [] }, 2));
}

export function formatNoSample({ at, windowSeconds, from }: NoSample): PrintableText {
  const report = `${wrapParagraph(explainNoSample(from), 'UNKNOWN: ')}${formatRfc3339(at)}  ${formatReportOrigin(from, { windowSeconds })}`;
  return redactUrls(cleanLines(report));
}

function explainNoSample({ asked, recorded }: ReportOrigin): string {
  const names = asked.join(', ');
  return recorded ? `${names} contains no sample` : `timed out waiting for a sample from ${names}`;
}
