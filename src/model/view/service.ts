import { joinLabels, plural } from '../../util/format.ts';
import { areAlarmsHidden, areMembersKnown, seesLeader } from '../sample/access.ts';
import type { ErrorCode, SampleError } from '../sample/sample.ts';
import type { Facts } from './facts.ts';
import { hasCompletedRead } from './members/member-reads.ts';
import { hasIssue } from './members/member-state.ts';
import { countsTowardsQuorum, getBestCaseMargin } from './quorum.ts';

/**
 * What the evidence says about clients' reads and writes. Only `works` allows the claim that both work.
 * `writes`: a linearizable read is missing. `no-connection`: every API fails the TLS handshake on the server's side.
 */
export type ServiceState = 'works' | 'writes' | 'no-connection' | 'alarms-hidden' | 'unknown';

export function assessService(facts: Facts): ServiceState {
  const { members, quorum, alarms, commitsStalledSince } = facts;
  if (isServerRejectedEverywhere(facts)) return 'no-connection';
  // The put rate cannot replace the alarms: it stays above zero for a while after one is raised.
  if (areAlarmsHidden(members.map(({ sample }) => sample))) return 'alarms-hidden';
  const hasQuorum = quorum.state === 'ok' && getBestCaseMargin(quorum) >= 0;
  if (!hasQuorum || alarms.length > 0 || commitsStalledSince !== undefined || !facts.isLeaderWorking) return 'unknown';
  const hasApi = members.some(
    (member) => member.sample.status !== undefined && seesLeader(member.sample) && !hasIssue(member, 'not-serving'),
  );
  const reads = assessReads(facts);
  if (reads === 'fail' || !hasApi) return 'unknown';
  return reads === 'work' ? 'works' : 'writes';
}

/** Reads work if a member has served one, however slowly, and no other voter's read is still waiting. */
export function assessReads({ members, leader }: Pick<Facts, 'members' | 'leader'>): 'work' | 'fail' | 'unknown' {
  const readers = members.filter((member) => !hasIssue(member, 'defragmenting') && !hasIssue(member, 'not-serving'));
  const served = readers.filter(({ sample }) => hasCompletedRead(sample, leader.since));
  const isInDoubt = readers.some(
    (member) => member.reads === 'late' && countsTowardsQuorum(member) && !served.includes(member),
  );
  if (served.length === 0) return isInDoubt ? 'fail' : 'unknown';
  return isInDoubt ? 'unknown' : 'work';
}

/** The state in one sentence. */
export function describeService(facts: Facts): string {
  const stuck = facts.members.filter((member) => hasIssue(member, 'not-serving'));
  const exception = stuck.length === 0 ? '' : `, but not through ${joinLabels(stuck, 'or')}`;
  switch (assessService(facts)) {
    case 'works':
      return `Reads and writes work${exception}.`;
    case 'writes':
      return `Writes work${exception}.`;
    case 'no-connection': {
      const scope = areMembersKnown(facts) ? '' : ` to ${plural(facts.endpoints, 'this endpoint', 'these endpoints')}`;
      return `Clients cannot connect${scope}.${isStoringWrites(facts) ? ' Open connections still work.' : ''}`;
    }
    case 'alarms-hidden':
      return 'Whether writes work is unknown: this user cannot read alarms.';
    case 'unknown':
      if (hasOnlyMetrics(facts) && facts.isLeaderWorking && isStoringWrites(facts))
        return 'Writes were stored in the last few seconds.';
      return 'Whether writes work is unknown.';
  }
}

/** Metrics show no alarms, so they prove that some writes were stored, but not that all writes worked. */
export const hasOnlyMetrics = ({ clusterId }: Pick<Facts, 'clusterId'>): boolean => clusterId === undefined;

/** These fail for every client. Other TLS errors can be due to etcdoc's own certificate, CA file or address. */
const serverFaults: ReadonlySet<ErrorCode | undefined> = new Set([
  'server-cert-expired',
  'server-cert-not-yet-valid',
  'server-internal-error',
] as const);

export const isServerFault = (error: SampleError): boolean => serverFaults.has(error.code);

function isServerRejectedEverywhere({ members, endpoints }: Facts): boolean {
  const errors = [...members.map(({ sample }) => sample.statusError), ...endpoints.map(({ error }) => error)];
  const isRejected = (code: ErrorCode | undefined) => serverFaults.has(code) || code === 'port-closed';
  return errors.some((error) => serverFaults.has(error?.code)) && errors.every((error) => isRejected(error?.code));
}

const isStoringWrites = ({ members }: Facts): boolean =>
  members.some(({ readings }) => (readings.putsPerSecond.value ?? 0) > 0);
