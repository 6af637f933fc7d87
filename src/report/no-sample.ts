import { blankView } from '../model/view/blank-view.ts';
import { cleanLines, jsonText, type PrintableText, withoutSecrets } from '../text/clean.ts';
import { checkReport } from './check-report.ts';
import { paragraph } from './paragraph.ts';
import { originText, type ReportOrigin } from './report-origin.ts';
import { stamp } from './table.ts';

/** A check that never got a sample. */
type NoSample = {
  /** When it gave up, wall ms. */
  readonly at: number;
  readonly windowSeconds: number;
  readonly from: ReportOrigin;
  readonly once?: boolean | undefined;
};

/** The check schema of it. */
export function noSampleJson({ at, windowSeconds, from, once }: NoSample): PrintableText {
  const report = checkReport({ ...blankView, at, windowSeconds }, { failOn: 'critical', from, once });
  const diagnosis = { ...report.diagnosis, badge: 'UNKNOWN', headline: `${reasonOf(from)}.`, effect: null };
  // Of checks that had nothing to look at none is worth a word.
  return withoutSecrets(jsonText({ ...report, diagnosis, unmeasured: [] }, 2));
}

/** The same for people. */
export function noSampleText({ at, windowSeconds, from }: NoSample): PrintableText {
  const report = `${paragraph(reasonOf(from), 'UNKNOWN: ')}${stamp(at)}  ${originText(from, { windowSeconds })}`;
  return withoutSecrets(cleanLines(report));
}

function reasonOf({ asked, recorded }: ReportOrigin): string {
  const names = asked.join(', ');
  return recorded ? `${names} contains no sample` : `timed out waiting for a sample from ${names}`;
}
