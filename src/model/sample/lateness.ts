import type { MemberSample } from './sample.ts';

/** Whether a member was late with an answer, or gave none in time. */
export const isLate = (member: MemberSample): boolean => hasLateStatus(member) || hasLatePage(member);

export const hasLateStatus = ({ status, statusError }: MemberSample): boolean =>
  status === undefined ? statusError?.kind === 'timeout' : status.rttSeconds >= lateStatusSeconds;

export const hasLatePage = ({ metrics, metricsError }: MemberSample): boolean =>
  metrics === undefined ? metricsError?.kind === 'timeout' : !metrics.relay && metrics.seconds >= latePageSeconds;

const lateStatusSeconds = 0.1;
const latePageSeconds = 0.3;
