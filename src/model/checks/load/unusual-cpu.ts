import { formatPerSecond, formatRatio } from '../../../util/format.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, type PageSpan, rankIncreases, sumIncrease } from '../../history/page-span.ts';
import { handledCallsFamily } from '../../sample/client-errors.ts';
import type { Facts } from '../../view/facts.ts';
import { outlierFactor } from '../../view/members/member-differences.ts';
import type { MemberView } from '../../view/view.ts';
import type { Check } from '../check.ts';
/** Reports high CPU use that a gRPC method explains. Reads and writes have their own checks. */
export const unusualCpuCheck: Check = {
  id: 'unusual-cpu',
  title: 'unusual CPU use',
  alertText: 'the member uses much more CPU than usual',
  alertRemedy: 'Run etcdoc diagnose clients on its host to look for expensive requests.',
  runbook: 'slow-requests',
  inputs:
    "cpuCores and grpc_server_handled_total by method, compared with the member's past and with the other members",
  metric: 'cpuCores',
  forSeconds: 60,
  clearSeconds: 10,
  evaluateMember: (member, { moment }, facts) => {
    const usage = explainCpuUsage(moment, member, facts);
    if (usage?.culprit === undefined) return undefined;
    return {
      severity: usage.culprit.name === 'Authenticate' ? 'warning' : 'info',
      value: usage.cores,
      unit: 'cores',
      text: `uses ${formatRatio(usage.cores)} of a CPU with ${describeCalls(usage.culprit)}`,
      remedy: 'Find the client (etcdoc diagnose clients), and make it call less often.',
      source: 'process_cpu_seconds_total and grpc_server_handled_total',
    };
  },
};

/** `baseline` is the rate on this member earlier, or on a member that uses far less CPU. */
export type MethodRate = { readonly name: string; readonly perSecond: number; readonly baseline?: number | undefined };

export type CpuUsage = {
  readonly cores: number;
  /** The methods that are called far more often than usual, the most frequent first. */
  readonly elevated: readonly MethodRate[];
  readonly culprit: MethodRate | undefined;
};

const windowSeconds = 20;
const minCores = { logins: 0.2, other: 0.5 };
/** The approximate CPU time of a password check at the default --bcrypt-cost. */
const loginSeconds = 0.08;
/** Kubernetes makes these calls in bursts, and K3s counts its own CPU time as etcd's. */
const routineMethods: readonly string[] = ['Range', 'Txn', 'Put', 'DeleteRange'];
/** These scan the database, so a few calls are enough. */
const scanningMethods: readonly string[] = ['Hash', 'HashKV', 'Snapshot', 'Defragment', 'Compact', 'LeaseLeases'];

export function explainCpuUsage(moment: Moment, member: MemberView, { members }: Facts): CpuUsage | undefined {
  if ((member.readings.cpuCores.value ?? 0) < minCores.logins / 2) return undefined;
  const span = getPageSpan(moment, member.id, windowSeconds);
  const cores = span ? measureCores(span) : 0;
  if (span === undefined || cores < minCores.logins) return undefined;
  const baseline = [
    ...[2, 6, 30, 90].map((windows) => getPageSpan(moment.since(windows * windowSeconds), member.id, windowSeconds)),
    ...members.map(({ id }) => getPageSpan(moment, id, windowSeconds)),
  ].find((other) => other !== undefined && outlierFactor * measureCores(other) <= cores);
  const rates = rankIncreases(span, handledCallsFamily, 'grpc_method').map(({ name, count }) => ({
    name,
    perSecond: count / span.seconds,
    baseline: baseline && sumIncrease(baseline, handledCallsFamily, { grpc_method: name }) / baseline.seconds,
  }));
  const elevated = rates.filter(
    (rate) => rate.baseline !== undefined && rate.perSecond >= Math.max(1, outlierFactor * rate.baseline),
  );
  const logins = rates.find(({ name }) => name === 'Authenticate');
  if (logins && logins.perSecond * loginSeconds >= Math.max(minCores.logins, cores / outlierFactor))
    return { cores, elevated, culprit: logins };
  const isCulprit = ({ name, perSecond }: MethodRate, rank: number) =>
    scanningMethods.includes(name) || (rank === 0 && perSecond >= 50 && !routineMethods.includes(name));
  return { cores, elevated, culprit: cores >= minCores.other ? elevated.find(isCulprit) : undefined };
}

const measureCores = (span: PageSpan): number => sumIncrease(span, 'process_cpu_seconds_total') / span.seconds;

/** "Authenticate calls at 15/s (usually 0/s)" */
export const describeCalls = ({ name, perSecond, baseline }: MethodRate): string =>
  `${name} calls at ${formatPerSecond(perSecond)}${baseline === undefined ? '' : ` (usually ${formatPerSecond(baseline)})`}`;
