import { blankView } from '../model/view/blank-view.ts';
import { cleanLines, jsonText, type PrintableText, withoutSecrets } from '../text/clean.ts';
import { checkReport } from './check-report.ts';
import { paragraph } from './paragraph.ts';
import { originText, type ReportOrigin } from './report-origin.ts';
import { stamp } from './table.ts';

/** A check that never got a sample. */
type NoSample = {
  /** When the check gave up, in epoch ms. */
  readonly at: number;
  readonly windowSeconds: number;
  readonly from: ReportOrigin;
  readonly once?: boolean | undefined;
};

export function noSampleJson({ at, windowSeconds, from, once }: NoSample): PrintableText {
  const report = checkReport({ ...blankView, at, windowSeconds }, { failOn: 'critical', from, once });
  const diagnosis = { ...report.diagnosis, badge: 'UNKNOWN', headline: `${explainNoSample(from)}.`, effect: null };
  // Without a sample, listing every check as unmeasured would only be noise.
  return withoutSecrets(jsonText({ ...report, diagnosis, unmeasured: [] }, 2));
}

export function noSampleText({ at, windowSeconds, from }: NoSample): PrintableText {
  const report = `${paragraph(explainNoSample(from), 'UNKNOWN: ')}${stamp(at)}  ${originText(from, { windowSeconds })}`;
  return withoutSecrets(cleanLines(report));
}

function explainNoSample({ asked, recorded }: ReportOrigin): string {
  const names = asked.join(', ');
  return recorded ? `${names} contains no sample` : `timed out waiting for a sample from ${names}`;
}
