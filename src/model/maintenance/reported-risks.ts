import { type Caveat, closesGate, gateResults, type Refusal } from '../core/gate-result.ts';
import { isPresent } from '../core/step.ts';
import { reportedRisks } from '../sample/field-values.ts';
import type { ReportedRisk } from '../sample/host-sample.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import { markUnchecked } from './condition.ts';
import { listHostObjections } from './restart-risks.ts';
import { listChanges } from './start-conditions.ts';

// A daemon without TLS cannot prove what it says about its host. Its claims are therefore reduced to their kinds, which
// can withhold a yes, but raise no finding and carry none of the daemon's text.

const { unknown, pending } = gateResults;

/** Applies the gate's own rules to a daemon's sample of its member. `at` is wall ms. */
export function listReportedRisks(sample: MemberSample, at: number): readonly ReportedRisk[] {
  const { host } = sample;
  if (host === undefined) return [];
  // A daemon in a pod usually cannot read the token, which says nothing about the member.
  const startFaults = host.startFaults?.filter(({ fact }) => fact.kind !== 'token-unread');
  const objections = listHostObjections({ ...sample, host: { ...host, startFaults } }, at);
  const found: Readonly<Record<ReportedRisk, boolean>> = {
    storage: objections.storage.some(closesGate),
    'volatile-storage': objections['volatile-storage'].some(closesGate),
    files: objections.files.some(closesGate),
    unit: objections.unit.some(closesGate),
    'peer-certificates': objections['peer-certificates'].some(closesGate),
    'force-new-cluster': host.nextStart?.forced !== undefined,
    caveat: [...Object.values(objections).flat(), ...listChanges({ sample })].some((one) => !closesGate(one)),
    pending: host.isStartPending === true,
  };
  return reportedRisks.filter((risk) => found[risk]);
}

export const reportsRisk = ({ sample }: MemberView, risk: string): boolean =>
  sample.host?.reportedRisks?.some((reported) => reported === risk) === true;

/** What the member's daemon reports against one condition of the next start. */
export function checkReportedRisks(member: MemberView, condition: string): readonly (Caveat | Refusal)[] {
  const { label } = member;
  const reports = (risk: ReportedRisk) => condition === 'files' && reportsRisk(member, risk);
  const isPending = reports('pending') || (condition === 'files' && member.sample.isDaemonPending);
  return [
    reportsRisk(member, condition) && refuseReportedRisk('reported-risk', label),
    isPending && pending('start-pending', `the next start of ${label} has not been checked yet`),
    reports('caveat') &&
      markUnchecked(`${label}'s daemon reports a changed file or a possible fault (ask on ${label})`, 'next start'),
  ].filter(isPresent);
}

export function refuseReportedRisk<Id extends string>(id: Id, label: string): Refusal<Id> {
  const reason = `${label}'s daemon reports a restart risk: ask on ${label}`;
  return unknown(id, reason, `run this command on ${label}, which shows the risk`);
}
