import type { Cause } from '../view/cause.ts';
import type { Alert, Finding } from '../view/finding.ts';
import type { CauseRow } from './cause-row.ts';
import { causes } from './causes.ts';

/** The cause that explains an alert or a finding. */
export function causeOf({ check, subject }: Pick<Alert, 'check' | 'subject'>, of: readonly Cause[]): Cause | undefined {
  return of.find(({ explains }) => explains.some((finding) => finding.check === check && finding.subject === subject));
}

/**
 * A short text on the cause, to print behind a finding: "slow disk", or "cp-3: slow disk" when another member is the
 * cause. Empty for information, and when the finding names the cause itself.
 */
export function causeNote({ check, subject, severity }: Finding, of: readonly Cause[]): string {
  const cause = causeOf({ check, subject }, of);
  if (!cause || severity === 'info' || findCauseRow(cause)?.namedBy?.includes(check)) return '';
  const whose = cause.subject === subject || cause.subject === 'cluster' ? '' : `${cause.subjectName}: `;
  return `${whose}${causeTitle(cause)}`;
}

/** "slow disk", with a question mark when the confidence is low. */
export function causeTitle(cause: Cause): string {
  const title = findCauseRow(cause)?.title ?? cause.cause;
  return cause.confidence === 'low' ? `${title}?` : title;
}

export const findCauseRow = ({ cause }: Pick<Cause, 'cause'>): CauseRow | undefined =>
  causes.find(({ id }) => id === cause);
